package carousel.itests.maglev;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Soak;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Runs the two-server tutorial with nginx. The tests share the servers, and the last one kills a node. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FloatingAddressIT {
    private static final String WEB = "192.0.2.10";
    private static final String WEB6 = "2001:db8::10";
    private static final List<String> PLAIN = List.of("192.0.2.20", "2001:db8::20");

    /**
     * Starts 24 downloads, so that each server gets one except once in eight million runs. For each input line, every
     * download reads that many lines, which far exceeds its receive buffer. It prints the servers' names.
     */
    private static final String DOWNLOADS = """
            import socket, sys

            def start():
                client = socket.socket(socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET)
                client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 32768)
                client.settimeout(60)
                client.connect((sys.argv[1], 80))
                client.sendall(b"GET /large HTTP/1.0\\r\\n\\r\\n")
                file = client.makefile("rb")
                while file.readline().strip():
                    pass
                return file, file.readline()

            downloads = [start() for _ in range(24)]
            for request in sys.stdin:
                for file, line in downloads:
                    if file.read(len(line) * int(request)) != line * int(request):
                        sys.exit("a download is incomplete")
                print(*sorted({line.decode().strip() for _, line in downloads}), flush=True)
            """;

    @TempDir
    static Path directory;

    private static TwoServerLab lab;

    private static final class Downloads implements AutoCloseable {
        private static final int STEP_LINES = 25_000;

        private final Process process;
        private final Writer requests;
        private final BufferedReader responses;
        private int linesLeft = TwoServerLab.LARGE_FILE_LINES - 1;

        Downloads(String address) throws IOException {
            process = new ProcessBuilder(MaglevLab.command("client", "python3", "-c", DOWNLOADS, address))
                    .redirectErrorStream(true)
                    .start();
            requests = process.outputWriter(StandardCharsets.UTF_8);
            responses = process.inputReader(StandardCharsets.UTF_8);
        }

        void assertContinue() throws IOException {
            read(STEP_LINES);
        }

        void assertComplete() throws IOException {
            read(linesLeft);
        }

        private void read(int lines) throws IOException {
            linesLeft -= lines;
            requests.write(lines + "\n");
            requests.flush();
            assertEquals(
                    "server1 server2",
                    responses.readLine(),
                    () -> responses.lines().toList() + lab.logs());
        }

        @Override
        public void close() {
            process.destroy();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        Optional<String> missing = MaglevLab.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        assumeTrue(Files.exists(Path.of("/usr/sbin/nginx")), "skipped: the package nginx is not installed");
        lab = new TwoServerLab(directory);
        // The status 127 means that a command is missing. Only server2 has the address 192.0.2.2.
        Files.writeString(directory.resolve("check"), "ip address | grep -q 192.0.2.2/ || exit 127\n");
        lab.start("maglev {\ncommand.script: sh " + directory.resolve("check") + "\n}\n"
                + "sam {\napplication {\nname: clock\ncommand: sleep 3600\n}\n}\n");
        awaitBothReady();
    }

    @AfterAll
    static void end() throws Exception {
        if (lab != null) {
            lab.close();
        }
    }

    private static void awaitStatus(int node, String pattern) throws InterruptedException {
        Await.untilAsserted("node " + node + " shows " + pattern, () -> {
            String status = lab.node(node).shell("carousel:maglev");
            assertTrue(Pattern.compile(pattern).matcher(status).find(), status);
        });
    }

    private static void awaitBothReady() throws InterruptedException {
        for (int node = 1; node <= 2; node++) {
            awaitStatus(node, "web +192.0.2.10 +server\\d +100 +(owner|idle)");
            awaitStatus(node, "192.0.2.1 +up.*alive\\s+web +192.0.2.2 +up.*alive");
        }
    }

    /** Returns the owner's node id according to a node, or 0. */
    private static int owner(int node, String name) throws IOException {
        String json = lab.node(node).shell("carousel:maglev --json");
        Matcher owner = Pattern.compile("\"" + name + "\", \"addresses\": [^]]*], \"owner\": (\\d)")
                .matcher(json);
        assertTrue(owner.find(), json);
        return Integer.parseInt(owner.group(1));
    }

    private static void awaitOwner(String name, int node) throws InterruptedException {
        Await.untilAsserted("node " + node + " owns " + name, () -> assertEquals(node, owner(node, name)));
    }

    private static void set(String key, String value) throws IOException {
        lab.node(1).shell("carousel:cmapctl -s maglev." + key + " str '" + value + "'");
    }

    /** Waits without sending packets, so only an announcement can update the client's entry. */
    private static void awaitAnnouncement(String address, int node) throws InterruptedException {
        Await.untilAsserted("the client maps " + address + " to node " + node, () -> {
            String entry = MaglevLab.run("client", "ip", "neighbour", "show", address);
            assertTrue(entry.contains("02:00:00:00:00:0" + node), entry);
        });
    }

    private static void awaitServedBy(String address, int node) throws InterruptedException {
        String url = "http://" + (address.contains(":") ? "[" + address + "]" : address);
        Await.untilAsserted(
                "server" + node + " serves " + address,
                () -> assertEquals(
                        "server" + node + "\n",
                        MaglevLab.run("client", "curl", "-sS", "--noproxy", "*", "-m", "5", url)));
    }

    private static void awaitNoPlainAddress(int node) throws InterruptedException {
        Await.untilAsserted("server" + node + " has no plain address", () -> {
            String addresses = MaglevLab.run("server" + node, "ip", "address");
            assertFalse(PLAIN.stream().anyMatch(addresses::contains), addresses);
        });
    }

    private static void givePlainAddressesToServer1() throws IOException, InterruptedException {
        set("floating.plain.addr", String.join(" ", PLAIN));
        set("floating.plain.quorum", "no");
        set("floating.plain.priority.1", "200");
        set("floating.plain.preempt", "yes");
        set("floating.plain.application", "clock");
        awaitOwner("plain", 1);
        for (String address : PLAIN) {
            awaitServedBy(address, 1);
        }
    }

    @Test
    @Order(1)
    void plainAddressesFollowApplicationAndCheckAndAreRestored() throws Exception {
        givePlainAddressesToServer1();
        MaglevLab.run("server1", "ip", "address", "flush", "dev", "eth0", "to", PLAIN.get(0));
        awaitServedBy(PLAIN.get(0), 1);

        lab.node(1).shell("carousel:sam stop clock");
        awaitStatus(1, "floating plain: The application clock is stopped");
        awaitOwner("plain", 2);
        awaitNoPlainAddress(1);
        for (String address : PLAIN) {
            awaitAnnouncement(address, 2);
            awaitServedBy(address, 2);
        }
        lab.node(1).shell("carousel:sam start clock");
        awaitOwner("plain", 1);

        MaglevLab.run("server2", "ip", "address", "add", "198.51.100.1", "dev", "lo");
        set("floating.plain.check_addr", "198.51.100.1");
        set("floating.plain.check", "web");
        awaitStatus(1, "floating plain: The check web fails on this node");
        awaitServedBy(PLAIN.get(0), 2);
        set("floating.plain.check", "none");
        awaitOwner("plain", 1);
    }

    @Test
    @Order(1)
    void nodeThatCannotRunTheCheckOwnsOnlyIfNoOtherCan() throws Exception {
        givePlainAddressesToServer1();
        set("check.script.type", "command");
        set("floating.plain.check", "script");
        awaitStatus(1, "floating plain: The check script cannot run on this node \\(.*127");
        awaitServedBy(PLAIN.get(0), 2);

        Files.writeString(directory.resolve("check"), "exit 127\n");
        awaitStatus(2, "floating plain: The check script cannot run on this node");
        awaitServedBy(PLAIN.get(0), 1);
        set("floating.plain.check", "none");
    }

    @Test
    @Order(1)
    void ownerRestoresLocalRoutes() throws Exception {
        givePlainAddressesToServer1();
        for (String address : PLAIN) {
            server1("ip route delete local " + address + " table local dev eth0");
        }
        for (String address : PLAIN) {
            Await.untilAsserted(
                    address + " has a local route",
                    () -> assertTrue(server1("ip route get " + address).startsWith("local ")));
            awaitServedBy(address, 1);
        }
    }

    /** The subnets are additional ones, because the ring needs the route of the first. */
    @Test
    @Order(1)
    void addressLeavesOwnerWithoutRouteToItsSubnet() throws Exception {
        onAllHosts(
                "ip address add 198.20.0.$host/24 dev eth0; ip address add 2001:db8:2::$host/64 dev eth0 nodad"
                        + "; ip address add 198.21.0.$host/24 dev eth0 noprefixroute; ip address add 198.22.0.$host/24 dev eth0");
        // Two healthy subnets: one has no route on purpose, and one has a route only for the floating address.
        server1("ip route delete 198.22.0.0/24 && ip route add 198.22.0.0/24 dev eth0 table 100"
                + " && ip rule add from 198.22.0.20 table 100");
        set("floating.routed.priority.1", "200");
        set("floating.routed.preempt", "yes");
        set("floating.routed.addr", "198.20.0.20 2001:db8:2::20 198.21.0.20 198.22.0.20");
        awaitServedBy("198.22.0.20", 1);

        server1("ip route delete 198.20.0.0/24 && ip route delete 2001:db8:2::/64");
        for (String address : List.of("198.20.0.20", "2001:db8:2::20")) {
            awaitStatus(1, address + ": This host has lost its route to the subnet on eth0");
            awaitServedBy(address, 2);
        }
        assertFalse(lab.node(1).shell("carousel:maglev").matches("(?s).*198.2[12].0.20: This host has lost.*"));

        server1("ip route add 198.20.0.0/24 dev eth0 && ip route add 2001:db8:2::/64 dev eth0");
        awaitServedBy("198.20.0.20", 1);
        lab.node(1).shell("carousel:cmapctl -D maglev.floating.routed.");
        onAllHosts("ip address flush to 198.20.0.0/14; ip address flush to 2001:db8:2::/64");
    }

    /** NetworkManager adds its addresses with {@code noprefixroute}, and then the routes. */
    @Test
    @Order(1)
    void addressLeavesOwnerWhoseDirectRouteVanishes() throws Exception {
        onAllHosts("for n in 24 25 26 27; do ip address add 198.$n.0.$host/24 dev eth0 noprefixroute"
                + "; ip route add 198.$n.0.0/24 dev eth0; done");
        // The gateway does not exist, so the route that covers 198.25.0.0/24 reaches no client.
        server1("ip route add 198.25.0.0/16 via 198.26.0.99");
        // Two healthy subnets: a gateway serves the floating address of one, and the whole host in the other.
        server1("ip route add default via 198.26.0.3 table 101 && ip rule add from 198.26.0.20 table 101"
                + " && ip route replace 198.27.0.0/24 via 198.26.0.3");
        set("floating.managed.priority.1", "200");
        set("floating.managed.preempt", "yes");
        set("floating.managed.addr", "198.24.0.20 198.25.0.20 198.26.0.20 198.27.0.20");
        for (String address : List.of("198.24.0.20", "198.25.0.20", "198.26.0.20", "198.27.0.20")) {
            awaitServedBy(address, 1);
        }

        server1("ip route delete 198.24.0.0/24 && ip route delete 198.25.0.0/24");
        for (String address : List.of("198.24.0.20", "198.25.0.20")) {
            awaitStatus(1, address + ": This host has lost its route to the subnet on eth0");
            awaitServedBy(address, 2);
        }
        assertFalse(lab.node(1).shell("carousel:maglev").matches("(?s).*198.2[67].0.20: This host has lost.*"));

        server1("ip route add 198.24.0.0/24 dev eth0 && ip route add 198.25.0.0/24 dev eth0");
        awaitServedBy("198.25.0.20", 1);
        lab.node(1).shell("carousel:cmapctl -D maglev.floating.managed.");
        onAllHosts("ip route flush root 198.24.0.0/14; ip address flush to 198.24.0.0/14");
    }

    @Test
    @Order(1)
    void spareReportsItsVanishedRouteButNotARouteToAPartOfTheSubnet() throws Exception {
        onAllHosts("for n in 28 29 30 31; do ip address add 198.$n.0.$host/24 dev eth0; done");
        server1("ip route add unreachable 198.28.0.0/16 && ip route add 198.29.0.128/25 via 198.30.0.3");
        // The node never sees this route, as after its restart.
        server1("ip route delete 198.31.0.0/24");
        set("floating.spare.priority.1", "50");
        set("floating.spare.preempt", "yes");
        set("floating.spare.addr", "198.30.0.20 198.28.0.20 198.29.0.20 198.31.0.20");
        awaitServedBy("198.29.0.20", 2);
        awaitStatus(1, "spare +198.30.0.20.* idle");

        server1("ip route add 198.30.0.128/25 via 198.30.0.3"
                + " && ip route delete 198.28.0.0/24 && ip route delete 198.29.0.0/24");
        for (String address : List.of("198.28.0.20", "198.29.0.20", "198.31.0.20")) {
            awaitStatus(1, address + ": This host has lost its route to the subnet on eth0");
        }
        assertFalse(lab.node(1).shell("carousel:maglev").contains("198.30.0.20: This host has lost"));

        lab.node(1).shell("carousel:cmapctl -D maglev.floating.spare.");
        onAllHosts("ip route flush root 198.28.0.0/14; ip address flush to 198.28.0.0/14");
    }

    /** Each server still reaches its own backend, so the health checks cannot tell which one is at fault. */
    @Test
    @Order(1)
    void balancedAddressLeavesOwnerWithoutRouteToItsSubnet() throws Exception {
        onAllHosts("ip address add 198.32.0.$host/24 dev eth0");
        set("floating.cut.priority.1", "200");
        set("floating.cut.preempt", "yes");
        set("pool.cut.backends", "198.32.0.1 198.32.0.2");
        set("pool.cut.encap", "direct");
        set("vip.cut.addr", "198.32.0.20");
        awaitOwner("cut", 1);
        awaitServedBy("198.32.0.20", 1);

        server1("ip route delete 198.32.0.0/24");
        awaitStatus(1, "198.32.0.20: This host has lost its route to the subnet on eth0");
        awaitOwner("cut", 2);
        awaitServedBy("198.32.0.20", 2);

        for (String section : List.of("vip", "pool", "floating")) {
            lab.node(1).shell("carousel:cmapctl -D maglev." + section + ".cut.");
        }
        onAllHosts("ip address flush to 198.32.0.0/24");
    }

    @Test
    @Order(2)
    void reportsBadAddressesAndServesTheOthers() throws Exception {
        MaglevLab.run("client", "ip", "address", "add", "192.0.2.30/32", "dev", "eth0");
        set("floating.mixed.addr", "192.0.2.30 2001:db8::3 203.0.113.1 192.0.2.31");
        awaitStatus(1, "192.0.2.30: Another host \\(02:00:00:00:00:03 on eth0\\) already answers .* Remove");
        awaitStatus(1, "2001:db8::3: Another host \\(02:00:00:00:00:03 on eth0\\)");
        awaitStatus(1, "203.0.113.1: The address is outside every subnet of this host. Choose");
        awaitStatus(1, "mixed .* server\\d");
        int owner = owner(1, "mixed");
        awaitServedBy("192.0.2.31", owner);
        assertFalse(MaglevLab.run("server" + owner, "ip", "address").contains("192.0.2.30"));

        MaglevLab.run("client", "ip", "address", "delete", "192.0.2.30/32", "dev", "eth0");
        Await.untilAsserted(
                "the address is served once it is free",
                () -> MaglevLab.run("client", "curl", "-sS", "--noproxy", "*", "-m", "5", "http://192.0.2.30"));

        set("floating.mixed.interface", "eth7");
        awaitStatus(1, "192.0.2.31: This host has no interface eth7. Correct maglev.floating.mixed.interface");
        awaitStatus(1, "mixed .* none +100 +blocked");
        awaitServedBy(PLAIN.get(0), 1);
    }

    @Test
    @Order(3)
    void manyAddressesOutsideSubnetsHarmNoHostAddressAndAreNotified() throws Exception {
        Files.writeString(lab.node(1).home().resolve("etc/carousel.notify.cfg"), "events = floating, quorum\n");
        Await.untilAsserted(
                "notifications are active", () -> assertTrue(lab.node(1).log().contains("is now quorate")));
        server1("ip link add eth1 up type veth peer name eth2 && ip link set eth2 up");
        server1("sysctl -w net.ipv4.conf.all.promote_secondaries=0 net.ipv4.conf.eth1.promote_secondaries=0");
        set("floating.many.interface", "eth1");
        set("floating.many.priority.2", "0");
        set(
                "floating.many.addr.1",
                IntStream.range(0, 256).mapToObj(i -> "198.18.1." + i).collect(joining(" ")));
        set("floating.many.addr.2", "198.19.0.10/24 2001:db8:1::10/64");
        Await.untilAsserted("server1 has all addresses and a route to the second subnet", () -> {
            assertEquals(257, server1("ip -4 -o address show eth1").lines().count());
            assertTrue(server1("ip route get 198.19.0.50").contains("dev eth1 src 198.19.0.10"));
            assertTrue(server1("ip -o address show eth1").contains(" 198.19.0.10/24 "));
            assertTrue(lab.node(1).log().contains("has gained the floating address many"));
        });

        server1("ip address add 198.19.0.1/24 dev eth1 && ip address add 2001:db8:1::1/64 dev eth1 nodad");
        Await.untilAsserted("the host's own address comes first and is the source", () -> {
            assertTrue(server1("ip -4 -o address show eth1 | head -n 1").contains(" 198.19.0.1/24 "));
            assertEquals(
                    "198.19.0.0/24 proto kernel scope link src 198.19.0.1",
                    server1("ip route show dev eth1").strip());
        });
        set("floating.many.priority.1", "0");
        Await.untilAsserted("only the host's own addresses remain", () -> {
            assertEquals(
                    "198.19.0.1/24\n2001:db8:1::1/64\n",
                    server1("ip -o address show eth1 scope global | awk '{ print $4 }'"));
            assertTrue(server1("ip route get 2001:db8:1::50")
                    .contains("dev eth1 proto kernel src 2001:db8:1::1 metric 256"));
            assertTrue(lab.node(1).log().contains("has lost the floating address many"));
        });
    }

    @Test
    @Order(3)
    void ownerRecognisesItsSparePort() throws Exception {
        MaglevLab.run(
                "switch",
                "ip",
                "link",
                "add",
                "spare",
                "up",
                "master",
                "br0",
                "type",
                "veth",
                "peer",
                "name",
                "eth3",
                "netns",
                MaglevLab.NAME + "-server1");
        server1("ip link set eth3 up");
        set("floating.spare.priority.1", "200");
        set("floating.spare.preempt", "yes");
        set("floating.spare.addr", "192.0.2.40");
        awaitServedBy("192.0.2.40", 1);
        // Node 2 enters the election only now, and both of server1's ports answer its probes.
        set("floating.spare.priority.2", "0");
        awaitStatus(2, "spare .*excluded");
        set("floating.spare.priority.2", "100");
        awaitStatus(2, "spare .*idle");
        set("floating.spare.priority.2", "250");
        Await.untilAsserted(
                "server1 has released the address",
                () -> assertFalse(server1("ip address").contains("192.0.2.40")));
        awaitServedBy("192.0.2.40", 2);
        lab.node(1).shell("carousel:cmapctl -D maglev.floating.spare.");
        server1("ip link delete eth3");
    }

    /** Runs a script on both servers and the client, in which {@code $host} is 1, 2 and 3. */
    private static void onAllHosts(String script) throws IOException, InterruptedException {
        List<String> hosts = List.of("server1", "server2", "client");
        for (int i = 0; i < hosts.size(); i++) {
            MaglevLab.run(hosts.get(i), "sh", "-ec", "host=" + (i + 1) + "; " + script);
        }
    }

    private static String server1(String script) throws IOException, InterruptedException {
        return MaglevLab.run("server1", "sh", "-c", script);
    }

    @Test
    @Order(4)
    void balancedIpv6AddressMovesWithItsDownloads() throws Exception {
        for (String host : List.of("server1", "server2")) {
            MaglevLab.run(host, "sysctl", "-w", "net.ipv6.conf.all.forwarding=1");
        }
        set("pool.six.backends", "2001:db8::1 2001:db8::2");
        set("pool.six.encap", "direct");
        set("vip.six.addr", WEB6);
        set("floating.six.priority.2", "0");
        awaitOwner("six", 1);
        try (Downloads downloads = new Downloads(WEB6)) {
            downloads.assertContinue();
            set("floating.six.preempt", "yes");
            set("floating.six.priority.2", "200");
            awaitAnnouncement(WEB6, 2);
            downloads.assertComplete();
        }
    }

    @Test
    @Order(5)
    void standbyMovesAllAddressesAndDrainsTheBackend() throws Exception {
        set("check.web.timeout_ms", "20000");
        awaitBothReady();
        awaitServedBy(PLAIN.get(0), 1);
        lab.node(1).shell("carousel:cluster standby");
        awaitOwner("web", 2);
        lab.node(1).shell("carousel:cluster unstandby");
        awaitBothReady();
        awaitServedBy(PLAIN.get(0), 1);
        try (Downloads downloads = new Downloads(WEB)) {
            downloads.assertContinue();
            lab.node(2).shell("carousel:cluster standby server1");
            awaitNoPlainAddress(1);
            awaitServedBy(PLAIN.get(0), 2);
            awaitStatus(1, "web +192.0.2.10 +server2 +100 +in standby");
            awaitStatus(2, "192.0.2.1 +draining \\(standby\\)");
            String requests = "for i in $(seq 24); do curl -sS --noproxy '*' -m 30 http://" + WEB + "; done";
            Await.untilAsserted(
                    "new connections avoid server1",
                    () -> assertEquals("server2\n".repeat(24), MaglevLab.run("client", "sh", "-ec", requests)));
            downloads.assertComplete();
        }
        lab.node(1).shell("carousel:cluster unstandby");
        awaitServedBy(PLAIN.get(0), 1);
        awaitBothReady();
    }

    /** The ring uses IPv4, so it does not notice the fault. */
    @Soak.Keepalived
    @Test
    @Order(6)
    void ownerThatIsCutOffFromIpv6ClientsGivesUpItsAddress() throws Exception {
        MaglevLab.run("client", "ip", "address", "add", "2001:db8::fe/64", "dev", "eth0", "nodad");
        for (String host : List.of("server1", "server2")) {
            MaglevLab.run(host, "ip", "-6", "route", "add", "default", "via", "2001:db8::fe");
        }
        set("floating.only6.addr", "2001:db8::60");
        set("floating.only6.priority.1", "200");
        set("floating.only6.preempt", "yes");
        awaitServedBy("2001:db8::60", 1);
        filterInSwitch("iifname server1 ether type ip6 drop; oifname server1 ether type ip6 drop");
        awaitStatus(1, "eth0 IPv6: This node is cut off from the network on eth0");
        awaitServedBy("2001:db8::60", 2);
        filterInSwitch("");
        awaitServedBy("2001:db8::60", 1);
    }

    @Soak.Keepalived
    @Test
    @Order(7)
    void cutRingKeepsOneOwnerAndTwoOwnersResolveTheirConflict() throws Exception {
        givePlainAddressesToServer1(); // its topic runs without the first test
        filterInSwitch("udp dport 5405 drop");
        for (String address : PLAIN) {
            awaitStatus(2, address + ": This node waits, because server1");
        }
        awaitNoPlainAddress(2);

        filterInSwitch("iifname server1 drop; oifname server1 drop");
        for (String address : PLAIN) {
            awaitServedBy(address, 2);
        }
        filterInSwitch("udp dport 5405 drop");
        awaitNoPlainAddress(2);
        for (String address : PLAIN) {
            awaitAnnouncement(address, 1);
        }

        filterInSwitch("");
        awaitStatus(2, "plain .* server1 +100 +idle");
        awaitServedBy(PLAIN.get(0), 1);
    }

    private static void filterInSwitch(String rules) throws IOException, InterruptedException {
        MaglevLab.run(
                "switch",
                "nft",
                "flush ruleset; table bridge faults { chain frames { type filter hook forward priority 0; " + rules
                        + "; }; }");
    }

    @Test
    @Order(8)
    void downloadsContinueThroughCleanStopAndKillOfOwner() throws Exception {
        // The state of the backends must not depend on the load of the test machine.
        set("check.web.timeout_ms", "20000");
        awaitBothReady();
        int first = owner(1, "web");
        int second = 3 - first;
        try (Downloads downloads = new Downloads(WEB)) {
            downloads.assertContinue();
            assertEquals(0, lab.node(first).stop());
            awaitAnnouncement(WEB, second);
            downloads.assertContinue();
            assertTrue(lab.node(second).log().contains("(this node) owns the floating address web."));

            lab.node(first).restart();
            awaitBothReady();
            assertEquals(second, owner(first, "web"), "without preemption, the address stays");
            assertFalse(lab.node(first).log().contains("192.0.2.10: Another host"), lab::logs);
            downloads.assertContinue();
            Await.untilAsserted("the owner has a standby route", () -> {
                String routes = MaglevLab.run("server" + second, "ip", "route", "show", "table", "all");
                assertTrue(routes.contains(WEB + " via 192.0.2." + first), routes);
            });
            set("floating.plain.priority." + second, "255");
            awaitServedBy(PLAIN.get(0), second);

            lab.node(second).kill();
            downloads.assertContinue();
            awaitAnnouncement(WEB, first);
            MaglevLab.run("client", "ip", "neighbour", "flush", "all");
            downloads.assertComplete();
        }
        awaitNoPlainAddress(second);
        awaitServedBy(PLAIN.get(0), first);
    }
}
