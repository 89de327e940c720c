package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.service.maglev.xdp.internal.Lan.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests both data planes in the kernel, on two servers that are balancers and backends. A static neighbour entry on the
 * client stands in for the owner's ARP replies.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("long")
class TwoServersTest {
    /** So many that each backend gets one, except once in eight million runs. */
    private static final String FLOWS = "24";

    private static final String CONFIGURED_PORTS = "fragments/7 tcp/7 udp/7 udp/9";

    private static Lan lan;
    private static Program a;
    private static Program b;
    private static Program client;

    @BeforeAll
    static void start() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can make network namespaces");
        for (String file :
                List.of("/usr/bin/unshare", "/usr/sbin/ip", "/usr/sbin/nft", "/usr/bin/python3", "/dev/net/tun")) {
            assumeTrue(Files.exists(Path.of(file)), file + " is missing");
        }
        Kernel.with(States.usual().build()); // skips the test where nothing can be loaded
        lan = new Lan();
        lan.startScript("a", "serve");
        lan.startScript("b", "serve");
        client = lan.startScript("client", "client");
        a = lan.startPlanes("a");
        b = lan.startPlanes("b");
    }

    @AfterAll
    static void end() {
        if (lan != null) {
            lan.close();
        }
    }

    @BeforeEach
    void reset() throws Exception {
        client.kill();
        client = lan.startScript("client", "client");
        if (!a.process().isAlive()) {
            a = lan.startPlanes("a");
        }
        install(b, "none", "UP UP");
        setOwner(1);
    }

    private static void setOwner(int number) throws Exception {
        for (String address : List.of(PlaneHost.V4, PlaneHost.V6)) {
            lan.run("client", "ip neighbour replace " + address + " dev eth0 lladdr 02:00:00:00:00:0" + number);
        }
    }

    private static String healthy(String link) {
        return "[carousel-test" + (link.equals("none") ? "" : ", " + link) + "] 2 []";
    }

    private static void install(Program host, String link, String rest) throws IOException {
        assertEquals(healthy(link), host.ask("install " + link + " " + rest));
    }

    private static void open(String address, String backends) throws IOException {
        assertEquals(backends, client.ask("open " + address + " " + FLOWS));
    }

    private static void assertFlowsContinue(String when) throws IOException {
        assertEquals("done", client.ask("write 5000"), when);
        assertEquals(FLOWS, client.ask("read"), when);
    }

    private static long count(String plane) throws IOException {
        return Long.parseLong(a.ask("count " + plane));
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    @ParameterizedTest
    @CsvSource({"none, 10.77.0.100", "none, 2001:db8:77::100", "eth0, 10.77.0.100", "eth0, 2001:db8:77::100"})
    void balancesBetweenBothServersWithoutLoops(String link, String address) throws Exception {
        install(a, link, "UP UP");
        long before = count("xdp");
        open(address, "a b");
        assertFlowsContinue("the first server owns the address");
        assertEquals(link.equals("eth0"), count("xdp") > before);
        assertEquals("3000", client.ask("datagram " + address));

        install(b, link, "UP UP");
        setOwner(2);
        assertFlowsContinue("the address has moved");

        install(a, link, "DOWN UP");
        install(b, link, "UP DOWN");
        open(address, "a");
        setOwner(1);
        open(address, "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {PlaneHost.V4, PlaneHost.V6})
    void connectionsSurviveTheOwnersEnd(String address) throws Exception {
        install(a, "none", "UP UP");
        open(address, "a b");
        if (address.equals(PlaneHost.V4)) {
            a.kill();
        } else {
            assertEquals("stopped", a.ask("stop"));
        }
        client.ask("write 10"); // the former owner must not reset the other server's connections
        setOwner(2);
        assertEquals(FLOWS, client.ask("read"));
        open(address, "a b");
    }

    @ParameterizedTest
    @CsvSource({"none, 10.77.0.100", "none, 2001:db8:77::100", "eth0, 10.77.0.100", "eth0, 2001:db8:77::100"})
    void markedPacketsReachOnlyConfiguredPorts(String link, String address) throws Exception {
        install(a, link, "UP UP narrow");
        install(b, link, "UP UP narrow");
        open(address, "a b");
        assertFlowsContinue("the balancers' own marked packets pass");
        assertEquals("3000", client.ask("datagram " + address));
        assertEquals(CONFIGURED_PORTS, client.ask("marked " + address + " 0x1c"));
        assertEquals(CONFIGURED_PORTS, client.ask("marked " + address + " 0xfc"));
    }

    @ParameterizedTest
    @ValueSource(strings = {PlaneHost.V4, PlaneHost.V6})
    void filterOfMarkedPacketsIsRestoredAndOutlivesTheNode(String address) throws Exception {
        install(a, "none", "UP UP narrow");
        lan.run("a", "nft flush ruleset");
        assertEquals(healthy("none"), a.ask("reconcile"));
        assertEquals(CONFIGURED_PORTS, client.ask("marked " + address + " 0x1c"));
        a.kill();
        lan.run("a", "saved=$(nft list ruleset); nft flush ruleset; echo \"$saved\" | nft -f -");
        assertEquals(CONFIGURED_PORTS, client.ask("marked " + address + " 0x1c"));
    }

    @ParameterizedTest
    @ValueSource(strings = {PlaneHost.V4, PlaneHost.V6})
    void backendLearnsPathMtuFromMarkedIcmpError(String address) throws Exception {
        install(a, "none", "UP UP narrow");
        String self = address.replace("100", "5");
        // The kernel computes the checksum of ICMPv6 only. The error quotes a response from UDP port 7.
        String send = """
                import socket, struct
                vip, own = "%s", "%s"
                v6 = ":" in vip
                family = socket.AF_INET6 if v6 else socket.AF_INET
                quote = socket.inet_pton(family, vip) + socket.inet_pton(family, own) + struct.pack("!4H", 7, 999, 1400, 0)
                if v6:
                    error = struct.pack("!BBHIIHBB", 2, 0, 0, 1300, 6 << 28, 1400, 17, 64) + quote
                else:
                    error = struct.pack("!BBHIBBHIBBH", 3, 4, 0, 1300, 0x45, 0, 1420, 0x4000, 64, 17, 0) + quote
                    checksum = -int.from_bytes(error, "big") %% 0xffff
                    error = error[:2] + struct.pack("!H", checksum) + error[4:]
                raw = socket.socket(family, socket.SOCK_RAW, 58 if v6 else 1)
                raw.setsockopt(*((41, socket.IPV6_TCLASS) if v6 else (0, socket.IP_TOS)), 0x1c)
                raw.sendto(error, (vip, 0))
                """.formatted(address, self);
        try {
            lan.run("client", "python3 -S -c '" + send + "'");
            await(() ->
                    lan.run("a", "ip route get " + self + " from " + address).contains("mtu 1300"));
        } finally {
            lan.run("a", "ip route flush cache; ip -6 route flush cache");
        }
    }

    @Test
    void serversNeitherAnswerNorAnnounceArpForTheAddress() throws Exception {
        install(a, "none", "UP UP");
        lan.run("a", "ip neighbour flush all");
        lan.run("b", "ip neighbour flush all");
        lan.run("client", "ip neighbour replace 10.77.0.100 dev eth0 lladdr 02:00:00:00:00:01 nud stale");
        open(PlaneHost.V4, "a b");
        assertTrue(lan.run("client", "ip neighbour show 10.77.0.100").contains("02:00:00:00:00:01"));
        lan.run("client", "echo 50 > /proc/sys/net/ipv4/neigh/eth0/retrans_time_ms");
        lan.run("client", "ip neighbour del 10.77.0.100 dev eth0; ip neighbour replace 10.77.0.100 dev eth0 use");
        await(() -> !lan.run("client", "ip neighbour show 10.77.0.100").contains("INCOMPLETE"));
        assertFalse(lan.run("client", "ip neighbour show 10.77.0.100").contains("lladdr"));
    }

    @Test
    void drainingFlowsSurviveHandoversAndPlaneChanges() throws Exception {
        install(a, "eth0", "UP UP");
        open(PlaneHost.V4, "a b");
        assertEquals("0", a.ask("untracked"), "only a tracked flow can stay on a draining backend");
        install(a, "eth0", "UP DRAINING");
        lan.run("a", "ip neighbour flush all");
        long before = count("tun");
        await(() -> {
            lan.run("a", "ip neighbour flush all");
            assertFlowsContinue("the neighbour is unknown");
            return count("tun") > before;
        });
        for (String link : List.of("none", "eth0")) {
            install(a, link, "UP DRAINING");
            assertFlowsContinue("the interface is " + link);
        }
        assertEquals(
                "[carousel-test] 2 [Network interface ens3 does not exist. Correct maglev.interfaces.]",
                a.ask("install ens3 UP DRAINING"));
        assertFalse(lan.run("a", "ip link show eth0").contains("xdp"), "the program is detached");
        assertFlowsContinue("the program cannot follow");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ip link del carousel-test",
                "ip link set carousel-test down mtu 1280",
                "ip link set carousel-test down name other",
                "ip route del 10.77.0.100",
                "ip route flush table all dev carousel-test; ip -6 route flush table all dev carousel-test",
                "ip address del 10.77.0.100/32 dev lo; ip address del 2001:db8:77::100/128 dev lo",
                "ip rule del iif eth0; ip -6 rule del tos 0x1c",
                "cd /proc/sys/net/ipv4; echo 0 > ip_forward; echo 1 > conf/eth0/forwarding; echo 1 > ip_early_demux"
            })
    void repairsTheHost(String disturbance) throws Exception {
        install(a, "none", "UP UP");
        open(PlaneHost.V4, "a b");
        String settings = "(ip route show table all; ip -6 route show table all; ip rule; ip -6 rule)"
                + " | grep -v 'fe80\\|ff00' | sort; cat /proc/sys/net/ipv4/conf/carousel-test/forwarding";
        String before = lan.run("a", settings);
        lan.run("a", disturbance);
        assertEquals(healthy("none"), a.ask("reconcile"));
        await(() -> before.equals(lan.run("a", settings))); // IPv6 adds the route of an address a little later
        assertFlowsContinue(disturbance);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            echo 0 > ipv4/ip_forward | echo 1 > ipv4/ip_forward | IPv4 forwarding is off on eth0. Run
            echo 0 > ipv6/conf/all/forwarding | echo 1 > ipv6/conf/all/forwarding | IPv6 forwarding is off. Run
            ip addr add 10.77.0.100/32 dev eth0 | ip addr del 10.77.0.100/32 dev eth0 | an address of this host, on eth0
            ip route add unreachable 10.77.0.2 | ip route del 10.77.0.2 | no working route to the backend 10.77.0.2
            ip route add 10.77.0.2 via 10.77.0.5 | ip route del 10.77.0.2 | it is not on a network of this node
            """)
    void reportsWhyAnAddressCannotBeForwarded(String disturbance, String remedy, String message) throws Exception {
        install(a, "none", "DOWN UP");
        lan.run("a", "cd /proc/sys/net; " + disturbance);
        String status = a.ask("reconcile");
        lan.run("a", "cd /proc/sys/net; " + remedy);
        assertTrue(status.startsWith("[carousel-test] 1 [") && status.contains(message), status);
        assertEquals(healthy("none"), a.ask("reconcile"));
    }

    @Test
    void followsRenamedInterface() throws Exception {
        install(a, "eth0", "UP UP");
        String rename =
                "ip link set %s down name %s; ip link set %2$s up; ip address add 2001:db8:77::1/64 dev %2$s nodad";
        lan.run("a", rename.formatted("eth0", "eth1"));
        assertTrue(a.ask("reconcile").contains("Network interface eth0 does not exist"));
        assertFalse(lan.run("a", "ip link show eth1").contains("xdp"), "the program is detached");
        open(PlaneHost.V4, "a b");
        lan.run("a", rename.formatted("eth1", "eth0"));
        assertEquals(healthy("eth0"), a.ask("reconcile"));
        assertFlowsContinue("the interface is back");
    }

    @Test
    void verifiesStaleNeighbours() throws Exception {
        install(a, "eth0", "DOWN UP");
        lan.run("a", "cd /proc/sys/net/ipv4/neigh/eth0; echo 0 > delay_first_probe_time; echo 100 > retrans_time_ms");
        lan.run("a", "ip neighbour replace 10.77.0.2 dev eth0 lladdr 02:00:00:00:00:42 nud stale");
        await(() -> {
            a.ask("reconcile");
            return lan.run("a", "ip neighbour show 10.77.0.2").contains("02:00:00:00:00:02");
        });
        lan.run("a", "echo 1000 > /proc/sys/net/ipv4/neigh/eth0/retrans_time_ms");
        open(PlaneHost.V4, "b");
    }

    @Test
    void ignoresFloodedFrames() throws Exception {
        install(a, "eth0", "DOWN UP");
        String send = "python3 -S -c \"import socket; socket.socket(2, 2).sendto(b'x', ('10.77.0.100', 7))\"";
        long before = count("xdp");
        await(() -> {
            lan.run("client", send);
            return count("xdp") > before;
        });
        long forwarded = count("xdp");
        setOwner(9); // the bridge does not know this address, and sends the frame to both servers
        lan.run("client", send);
        assertEquals(forwarded, count("xdp"));
    }

    @ParameterizedTest
    @ValueSource(strings = {PlaneHost.V4, PlaneHost.V6})
    void pinnedProgramContinuesWithoutTheNode(String address) throws Exception {
        lan.run(
                "a",
                "ip route add 10.77.0.2 dev eth0 mtu lock 1400; ip route add 2001:db8:77::2 dev eth0 mtu lock 1400");
        try {
            install(a, "eth0", "UP UP persistent");
            await(() -> lan.run("a", "ip neighbour show " + address.replace("100", "2"))
                    .contains("lladdr"));
            open(address, "a b");
            a.kill();
            lan.run("a", "ip neighbour flush all");
            assertFlowsContinue("the packets are too big, and the neighbour is unknown");
            assertTrue(lan.run("client", "ip route get " + address).contains("mtu 1400"));
        } finally {
            lan.run("a", "ip route del 10.77.0.2; ip route del 2001:db8:77::2");
            lan.run("client", "ip route flush cache; ip -6 route flush cache");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {PlaneHost.V4, PlaneHost.V6})
    void repliesToOversizedPacketsWhileTunHasFailed(String address) throws Exception {
        String backend = address.replace("100", "2");
        install(a, "none", "DOWN UP"); // takes over a persistent device of an earlier test, so that "clear" removes it
        a.ask("clear");
        lan.run("a", "ip link add carousel-test type bridge"); // takes the name of the TUN device
        lan.run("a", "ip route add " + backend + " dev eth0 mtu lock 1400");
        try {
            lan.run("a", "ip neighbour replace " + backend + " dev eth0 lladdr 02:00:00:00:00:02 nud stale");
            String status = a.ask("install eth0 DOWN UP");
            assertTrue(status.startsWith("[eth0] 2 [") && status.contains("carousel-test"), status);
            assertEquals("b", client.ask("open " + address + " 1"));
            assertEquals("done", client.ask("write 5000"));
            assertEquals("1", client.ask("read"), "the upload arrives");
            assertTrue(lan.run("client", "ip route get " + address).contains("mtu 1400"));
        } finally {
            lan.run("a", "ip link del carousel-test; ip route del " + backend);
            lan.run("client", "ip route flush cache; ip -6 route flush cache");
        }
        assertEquals(healthy("eth0"), a.ask("reconcile"));
    }

    @Test
    void removesAddressesAndRulesWithTheConfiguration() throws Exception {
        install(a, "none", "UP UP narrow");
        assertEquals("[] 0 []", a.ask("clear"));
        assertEquals("", lan.run("a", "nft list ruleset"));
        String left = lan.run("a", "ip address; ip rule; ip -6 rule; ip route show table all");
        assertFalse(left.matches("(?s).*(\\.100|::100|iif|tos|blackhole).*"), left);
        assertEquals("0:\tfrom all lookup local", lan.run("a", "ip rule show pref 0"));
    }
}
