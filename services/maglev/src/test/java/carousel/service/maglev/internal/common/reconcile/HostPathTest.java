package carousel.service.maglev.internal.common.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.service.maglev.internal.balancer.firewall.Evidence;
import carousel.service.maglev.internal.balancer.firewall.ForwardWatch;
import carousel.service.maglev.internal.balancer.nat.NatPlane;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.balancer.plane.TunPlane;
import carousel.service.maglev.internal.common.agreement.AgreedState;
import carousel.service.maglev.internal.common.config.ConfigurationParser;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Sends real connections through a balancer's routing rules and firewall. The client and the backend have namespaces of
 * their own, and a cable for the responses. {@code cnf/checks/check-kernels} also runs this on Debian's kernels.
 */
class HostPathTest {
    private static final String VIP = "192.0.2.10";
    private static final String VIP6 = "2001:db8:f::10";
    private static final String NETWORK = """
            mount -t tmpfs tmpfs /run && ip link set lo up
            sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 net.ipv6.conf.default.accept_dad=0
            for side in client:1 backend:2; do
                name=${side%:*} n=${side#*:}
                ip netns add $name
                ip netns exec $name sysctl -qw net.ipv6.conf.default.accept_dad=0 net.ipv4.conf.all.rp_filter=0 \
                    net.ipv4.conf.default.rp_filter=0
                ip link add $name type veth peer eth0 netns $name && ip link set $name up
                ip address add 10.77.$n.1/24 dev $name && ip address add 2001:db8:$n::1/64 dev $name
                ip -n $name -batch - << END
            link set lo up
            link set eth0 up
            address add 10.77.$n.2/24 dev eth0
            address add 2001:db8:$n::2/64 dev eth0
            route add default via 10.77.$n.1
            route add default via 2001:db8:$n::1
            END
            done
            ip -n client link add eth1 up type veth peer eth1 netns backend
            ip -n client address add 2001:db8:3::1/64 dev eth1
            ip -n backend -batch - << END
            link set eth1 up
            address add 2001:db8:3::2/64 dev eth1
            address add 192.0.2.10/32 dev lo
            address add 2001:db8:f::10/128 dev lo
            route add 10.77.1.2 dev eth1 table 7
            route add 2001:db8:1::2 via 2001:db8:3::1 table 7
            rule add from 192.0.2.10 table 7
            END
            ip -n backend -6 rule add from 2001:db8:f::10 table 7
            ip netns exec client sysctl -qw net.ipv4.conf.all.arp_announce=2
            sysctl -qw net.ipv4.conf.all.rp_filter=1
            """;

    /** Responds on the ports 80 and 22 with its argument. */
    private static final String SERVER = """
            import socket, sys, threading
            def serve(listener):
                while True:
                    with listener.accept()[0] as channel:
                        channel.recv(1)
                        channel.send(sys.argv[1].encode())
            for port in (80, 22):
                listener = socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True)
                threading.Thread(target=serve, args=(listener,), daemon=True).start()
            print("ready", flush=True)
            sys.stdin.read()
            """;

    /** Prints the response for each line "ADDRESS PORT TIMEOUT". */
    private static final String CLIENT = """
            import socket, sys
            for line in sys.stdin:
                address, port, timeout = line.split()
                try:
                    with socket.create_connection((address, int(port)), float(timeout)) as channel:
                        channel.send(b"?")
                        print(channel.recv(100).decode(), flush=True)
                except OSError as error:
                    print(type(error).__name__, flush=True)
            """;

    private static final Pattern NFTABLES_REMEDY = Pattern.compile("nftables: \"([^\"]+)\"");

    private long nowNanos;
    private long epoch;
    private final TunPlane tun = new TunPlane(System::nanoTime);
    private final Installer installer =
            new Installer(Runnable::run, new RouteAnnouncer(Runnable::run, () -> nowNanos, Duration.ofSeconds(10)));
    private PrintStream requests = System.out;
    private BufferedReader responses = new BufferedReader(Reader.nullReader());

    @Test
    void followsRoutingRulesAndFirewall() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "a network namespace needs root");
        assumeTrue(Files.exists(Path.of("/usr/sbin/nft")), "there is no nft");
        assumeTrue(Files.exists(Path.of("/dev/net/tun")), "there is no /dev/net/tun");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        run(
                "unshare",
                "--net",
                "--mount",
                java,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                HostPathTest.class.getName());
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }

    /** The program exits when this JVM does, because its standard input is closed then. */
    private static Process start(String... command) throws IOException {
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Runs inside the balancer's namespace. */
    public static void main(String[] arguments) throws Exception {
        run("sh", "-ec", NETWORK);
        Process remote = start("ip", "netns", "exec", "backend", "/usr/bin/python3", "-c", SERVER, "remote");
        Process local = start("/usr/bin/python3", "-c", SERVER, "local");
        Process client = start("ip", "netns", "exec", "client", "/usr/bin/python3", "-c", CLIENT);
        assertEquals("ready", remote.inputReader().readLine());
        assertEquals("ready", local.inputReader().readLine());
        HostPathTest test = new HostPathTest();
        test.requests = new PrintStream(client.getOutputStream(), true, StandardCharsets.UTF_8);
        test.responses = client.inputReader();
        test.installer.add(test.tun, 0, 1);
        test.installer.add(new NatPlane(pool -> false, () -> test.nowNanos), 1, 2);
        test.installer.setFirewall(new ForwardWatch(test.tun::inject, test.tun::isLocal, () -> test.nowNanos));
        test.leavesAHostWithoutFirewallAlone();
        test.findsADropPolicyAndNamesARuleThatWorks();
        test.believesClientsMoreThanProbes();
        test.findsThatInvalidPacketsAreDropped();
        test.probesTheTunnel();
        test.findsDroppedNatConnections();
        test.otherPortsReachTheHost();
        List.of(remote, local, client).forEach(Process::destroy);
    }

    /** Balances port 80 of both addresses. The backends are on the networks with these numbers; 1 is this host. */
    private void configure(String encapsulation, int network, String... more) throws Exception {
        int host = network == 1 ? 1 : 2;
        TreeMap<String, String> keys = new TreeMap<>(Map.of(
                "table_size",
                "251",
                "connections",
                "1024",
                "vip.four.addr",
                VIP,
                "vip.four.port",
                "80",
                "vip.six.addr",
                VIP6,
                "vip.six.port",
                "80",
                "pool.four.backends",
                "10.77." + network + "." + host,
                "pool.four.encap",
                encapsulation,
                "pool.six.backends",
                "2001:db8:" + network + "::" + host,
                "pool.six.encap",
                encapsulation));
        for (int i = 0; i < more.length; i += 2) {
            keys.put(more[i], more[i + 1]);
        }
        installer.install(
                1,
                new AgreedState(++epoch, 1, keys, new TreeMap<>(), Set.of(), Set.of(1)),
                ConfigurationParser.parse(keys));
    }

    private void firewall(String rules) throws Exception {
        run(
                "nft",
                "flush ruleset; table inet host { chain forward { type filter hook forward priority 0; " + rules
                        + " }; }");
        installer.requestReconcile();
    }

    private NodeCondition condition() {
        return Objects.requireNonNull(installer.condition());
    }

    private void assertEvidence(Evidence expected) {
        installer.requestReconcile();
        for (String address : List.of(VIP, VIP6)) {
            assertEquals(
                    expected,
                    condition().readiness().firewall(Packets.address(address)),
                    address + " " + condition().problems());
        }
        assertEquals(
                expected == Evidence.NONE,
                condition().problems().isEmpty(),
                condition().problems()::toString);
    }

    private void assertServed(String server, int port) throws IOException {
        for (String address : List.of(VIP, VIP6)) {
            requests.println(address + " " + port + " 30");
            assertEquals(
                    server, responses.readLine(), address + " " + condition().problems());
        }
    }

    /** Opens connections that the firewall drops. */
    private void knock() throws IOException {
        for (int i = 0; i < 4; i++) {
            for (String address : List.of(VIP, VIP6)) {
                requests.println(address + " 80 0.05");
                assertEquals("TimeoutError", responses.readLine());
            }
        }
    }

    /** Adds the rules for nftables that the problems name. */
    private void applyRemedies() throws Exception {
        for (Problem problem : condition().problems()) {
            Matcher rule = NFTABLES_REMEDY.matcher(problem.message());
            assertTrue(rule.find(), problem.message());
            run("nft", "add rule inet host forward " + rule.group(1));
        }
    }

    /** Saves and loads the rules as a firewall does. The node must replace a copy of its table that is outdated. */
    private void assertSavedRulesLoad() throws Exception {
        run(
                "sh",
                "-ec",
                "saved=$(nft list ruleset); printf 'flush ruleset\\n%s\\n' \"$saved\" | sed 's/ttl 1/ttl 77/' | nft -f -");
        assertTrue(run("nft", "list ruleset").contains("ttl 77"));
        installer.requestReconcile();
        assertEquals(-1, run("nft", "list ruleset").indexOf("ttl 77"));
    }

    private void leavesAHostWithoutFirewallAlone() throws Exception {
        configure("direct", 2);
        assertServed("remote", 80);
        assertEvidence(Evidence.NONE);
        assertEquals("", run("nft", "list ruleset"));
    }

    private void findsADropPolicyAndNamesARuleThatWorks() throws Exception {
        for (int network = 2; network >= 1; network--) {
            configure("direct", network);
            firewall("policy drop;");
            assertEvidence(Evidence.DOUBTFUL);
            assertTrue(condition().problems().get(0).message().contains("\"ufw route allow to " + VIP + "\""));
            knock();
            assertEvidence(Evidence.FILTERED);
            nowNanos += Duration.ofMinutes(1).toNanos();
            assertEvidence(Evidence.DOUBTFUL);
            applyRemedies();
            assertEvidence(Evidence.NONE);
            assertServed(network == 1 ? "local" : "remote", 80);
            assertEvidence(Evidence.NONE);
        }
        assertSavedRulesLoad();
    }

    private void believesClientsMoreThanProbes() throws Exception {
        firewall("policy drop; iifname client accept;");
        assertEvidence(Evidence.DOUBTFUL);
        assertServed("local", 80);
        assertEvidence(Evidence.NONE);
        firewall("iifname client drop;");
        assertEvidence(Evidence.NONE);
        knock();
        assertEvidence(Evidence.DOUBTFUL);
    }

    private void findsThatInvalidPacketsAreDropped() throws Exception {
        firewall("ct state invalid drop;");
        assertEvidence(Evidence.NONE);
        assertServed("local", 80);
        configure("direct", 2);
        assertEvidence(Evidence.DOUBTFUL);
        assertTrue(condition().problems().get(0).message().contains("--notrack"));
    }

    private void probesTheTunnel() throws Exception {
        firewall("policy drop; tcp dport 80 accept;");
        configure("gre", 2, "tunnel.1", "10.99.0.1", "tunnel6.1", "2001:db8:99::1");
        assertEvidence(Evidence.DOUBTFUL);
        applyRemedies();
        assertEvidence(Evidence.NONE);
    }

    private void findsDroppedNatConnections() throws Exception {
        configure("nat", 2);
        firewall("policy drop;");
        knock();
        assertEvidence(Evidence.DOUBTFUL);
        applyRemedies();
        assertServed("remote", 80);
        assertEvidence(Evidence.NONE);
    }

    private void otherPortsReachTheHost() throws Exception {
        run("nft", "flush ruleset");
        run("sh", "-ec", "ip address add " + VIP + " dev client; ip address add " + VIP6 + " dev client");
        String[] open = {"vip.four.other_ports", "local", "vip.six.other_ports", "local"};
        for (String encapsulation : List.of("nat", "direct")) {
            configure(encapsulation, 2, open);
            assertEvidence(Evidence.NONE);
            assertServed("remote", 80);
            assertServed("local", 22);
        }
        String rules = run("ip", "rule");
        installer.requestReconcile();
        assertEquals(rules, run("ip", "rule"));
        configure("direct", 1, open);
        assertEvidence(Evidence.NONE);
        assertServed("local", 80);
        assertServed("local", 22);
        run("sh", "-ec", "ip address del " + VIP + "/32 dev client; ip address del " + VIP6 + "/128 dev client");
        configure("direct", 2);
        assertServed("remote", 80);
        assertFalse(run("ip", "rule").contains(VIP));
        assertTrue(run("ip", "rule").contains("lookup local"));
    }
}
