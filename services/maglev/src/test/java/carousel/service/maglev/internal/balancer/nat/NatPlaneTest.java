package carousel.service.maglev.internal.balancer.nat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.api.internal.maglev.Affinity;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.PlaneStatus;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.balancer.firewall.ForwardWatch;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.balancer.packet.States;
import carousel.service.maglev.internal.balancer.table.MaglevTable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Reader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Sends real TCP and UDP through the kernel's NAT, from a client's namespace to that of two backends. */
class NatPlaneTest {
    private static final String NETWORK = """
            mount -t tmpfs tmpfs /run && ip link set lo up && sysctl -qw net.ipv4.ip_forward=0
            for side in client:1 backends:2; do
                name=${side%:*} n=${side#*:}
                ip netns add $name && ip link add $name type veth peer eth0 netns $name
                ip netns exec $name sysctl -qw net.ipv6.conf.eth0.accept_dad=0
                sysctl -qw net.ipv6.conf.$name.accept_dad=0
                ip address add 10.77.$n.1/24 dev $name && ip address add 2001:db8:$n::1/64 dev $name
                ip link set $name up && ip -n $name link set eth0 up
                for host in 11 12; do
                    ip -n $name address add 10.77.$n.$host/24 dev eth0
                    ip -n $name address add 2001:db8:$n::$host/64 dev eth0
                done
                ip -n $name route add default via 10.77.$n.1 && ip -n $name route add default via 2001:db8:$n::1
            done
            """;

    /** Each backend responds with its own address and the address that the request came from. */
    private static final String BACKENDS = """
            import socket, sys, threading
            def start(work, *arguments):
                threading.Thread(target=work, args=arguments, daemon=True).start()
            def serve(channel, host, peer):
                while True:
                    data, sender = channel.recvfrom(10)
                    if not data:
                        return
                    response = f"{host} {peer or sender[0]}".encode()
                    channel.send(response) if peer else channel.sendto(response, sender)
            def accept(listener, host):
                while True:
                    channel, peer = listener.accept()
                    start(serve, channel, host, peer[0])
            for host in ("10.77.2.11", "10.77.2.12", "2001:db8:2::11", "2001:db8:2::12"):
                family = socket.AF_INET6 if ":" in host else socket.AF_INET
                start(accept, socket.create_server((host, 8080), family=family), host)
                datagrams = socket.socket(family, socket.SOCK_DGRAM)
                datagrams.bind((host, 8080))
                start(serve, datagrams, host, None)
            print("ready", flush=True)
            sys.stdin.read()
            """;

    /** Sends a request on the flow "NAME tcp|udp ADDRESS SOURCE" for each line, and prints the response. */
    private static final String CLIENT = """
            import socket, sys
            flows = {}
            for line in sys.stdin:
                _, protocol, address, source = line.split()
                try:
                    if line not in flows:
                        flows[line] = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET,
                                                    socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM)
                        flows[line].settimeout(20)
                        flows[line].bind((source, 0))
                        flows[line].connect((address, 80))
                    flows[line].send(b"?")
                    print(flows[line].recv(100).decode(), flush=True)
                except OSError as error:
                    print(type(error).__name__, flush=True)
            """;

    private static final String CLIENT_ADDRESS = "10.77.1.11";
    private static final String FIRST = "10.77.2.11";
    private static final String SECOND = "10.77.2.12";

    private boolean usesSnat;
    private long nowNanos;
    private int flows;
    private int webProtocol = 6;
    private @Nullable Affinity affinity;
    private final NatPlane plane = new NatPlane(pool -> usesSnat, () -> nowNanos);
    private ForwardingState state = new States().build();
    private PrintStream requests = System.out;
    private BufferedReader responses = new BufferedReader(Reader.nullReader());

    @Test
    void kernelBalancesRealConnections() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "a network namespace needs root");
        assumeTrue(Files.exists(Path.of("/usr/sbin/nft")), "there is no nft");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        run(
                "unshare",
                "--net",
                "--mount",
                java,
                "-XX:TieredStopAtLevel=1",
                "-Xmx32m",
                "-cp",
                classPath,
                NatPlaneTest.class.getName());
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }

    /** The program exits when this JVM does, because its standard input is closed then. */
    private static Process python(String namespace, String program) throws IOException {
        return new ProcessBuilder("ip", "netns", "exec", namespace, "/usr/bin/python3", "-c", program)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Runs inside the balancer's namespace. */
    public static void main(String[] arguments) throws Exception {
        run("sh", "-ec", NETWORK);
        Process backends = python("backends", BACKENDS);
        Process client = python("client", CLIENT);
        assertEquals("ready", backends.inputReader().readLine());
        NatPlaneTest test = new NatPlaneTest();
        test.requests = new PrintStream(client.getOutputStream(), true, StandardCharsets.UTF_8);
        test.responses = client.inputReader();
        test.reportsThatForwardingIsOff();
        test.spreadsFlowsAndMapsThePort();
        test.drainingKeepsFlowsAndFailureMovesThem();
        test.idleConnectionSurvivesAFailover();
        test.restoresRulesThatAnotherProgramChanged();
        test.affinityOutlastsAChangeOfThePool();
        test.healthCheckReachesABackendThatHasAVirtualAddress();
        test.snatHidesTheClient();
        test.connectionsSurviveAFlushOfTheRuleset();
        test.hostSendsNoResetWhileNatIsOff();
        test.listingOfEveryKindOfServiceLoads();
        test.savedRulesLoadAndAreCorrected();
        test.changesOneOfAHundredPools();
        test.plane.stop(test.state);
        assertEquals("", run("nft", "list", "ruleset"));
        assertFalse(run("sh", "-c", "ip rule; ip -6 rule").contains("blackhole"));
        backends.destroy();
        client.destroy();
    }

    /** Installs an IPv4 and an IPv6 pool whose two backends have these states. */
    private PlaneStatus install(Backend.State ofFirst, Backend.State ofSecond) throws IOException {
        ForwardingState empty = new States().build();
        state = new ForwardingState(
                1,
                empty.settings(),
                List.of(
                        address("web", States.VIP, webProtocol, "four"),
                        address("dns", States.VIP, 17, "four"),
                        address("any", States.VIP6, 0, "six")),
                Map.of(
                        "four", pool("four", "10.77.2.1", ofFirst, ofSecond),
                        "six", pool("six", "2001:db8:2::1", ofFirst, ofSecond)),
                empty.balancers());
        plane.install(state);
        return plane.reconcile(state);
    }

    private VirtualAddress address(String name, String address, int protocol, String pool) {
        return new VirtualAddress(
                name,
                Packets.address(address),
                protocol,
                80,
                pool,
                VirtualAddress.FlowKey.FIVE_TUPLE,
                true,
                true,
                protocol == 0 ? VirtualAddress.Echo.REPLY : VirtualAddress.Echo.FORWARD,
                affinity,
                false);
    }

    private static Pool pool(String name, String addressPrefix, Backend.State... states) {
        List<Backend> backends = new ArrayList<>();
        int[] weights = new int[states.length];
        for (int i = 0; i < states.length; i++) {
            String address = addressPrefix + (i + 1);
            backends.add(new Backend("\"} " + i, Packets.address(address), Backend.Encapsulation.NAT, states[i], 8080));
            weights[i] = states[i] == Backend.State.UP ? 1 : 0;
        }
        return new Pool(
                name,
                backends,
                MaglevTable.fill(backends.stream().map(Backend::name).toList(), weights, 251));
    }

    private String request(String flow, String protocol, String address, String source) throws IOException {
        requests.println(String.join(" ", flow, protocol, address, source));
        return responses.readLine();
    }

    private String backendOf(String flow, String protocol) throws IOException {
        return request(flow, protocol, States.VIP, CLIENT_ADDRESS).split(" ", -1)[0];
    }

    /** Returns the different responses to 40 new flows. */
    private Set<String> responsesOfNewFlows(String protocol, String address, String source) throws IOException {
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < 40; i++) {
            seen.add(request("flow" + flows++, protocol, address, source));
        }
        return seen;
    }

    private void reportsThatForwardingIsOff() throws Exception {
        run("sysctl", "-w", "net.ipv6.conf.all.forwarding=1");
        PlaneStatus status = install(Backend.State.UP, Backend.State.UP);
        assertEquals(List.of("IP forwarding is off. Run \"sysctl -w net.ipv4.ip_forward=1\"."), status.problems());
        assertEquals(Set.of(Packets.address(States.VIP6)), PlaneStatus.forwardable(List.of(status)));
        run("sysctl", "-w", "net.ipv4.ip_forward=1");
        assertEquals(2, PlaneStatus.forwardable(List.of(plane.reconcile(state))).size());
    }

    private void spreadsFlowsAndMapsThePort() throws Exception {
        for (String protocol : List.of("tcp", "udp")) {
            assertEquals(
                    Set.of(FIRST + " " + CLIENT_ADDRESS, SECOND + " " + CLIENT_ADDRESS),
                    responsesOfNewFlows(protocol, States.VIP, CLIENT_ADDRESS));
            assertEquals(
                    Set.of("2001:db8:2::11 2001:db8:1::11", "2001:db8:2::12 2001:db8:1::11"),
                    responsesOfNewFlows(protocol, States.VIP6, "2001:db8:1::11"));
        }
        Map<String, Long> counters = plane.counters();
        assertEquals(40, counters.get("vip.dns.new_flows"));
        assertEquals(40, counters.get("vip.dns.packets"));
        assertEquals(
                80,
                counters.getOrDefault("backend.four.\"} 0.new_flows", 0L)
                        + counters.getOrDefault("backend.four.\"} 1.new_flows", 0L));
        for (String address : List.of(States.VIP, States.VIP6)) {
            run("ip", "netns", "exec", "client", "ping", "-c", "1", "-W", "20", address);
        }
    }

    private void drainingKeepsFlowsAndFailureMovesThem() throws IOException {
        install(Backend.State.UP, Backend.State.DOWN);
        assertEquals(FIRST, backendOf("long", "tcp"));
        assertEquals(FIRST, backendOf("long", "udp"));
        install(Backend.State.DRAINING, Backend.State.UP);
        assertEquals(FIRST, backendOf("long", "tcp"));
        assertEquals(FIRST, backendOf("long", "udp"));
        assertEquals(Set.of(SECOND + " " + CLIENT_ADDRESS), responsesOfNewFlows("tcp", States.VIP, CLIENT_ADDRESS));
        install(Backend.State.DOWN, Backend.State.UP);
        assertEquals("ConnectionResetError", backendOf("long", "tcp"));
        assertEquals(SECOND, backendOf("long", "udp"));
        assertTrue(plane.counters().getOrDefault("vip.dns.packets", 0L) > 40, "a change keeps the counts");
    }

    /** A new owner has the same rules but no tracked connections. */
    private void idleConnectionSurvivesAFailover() throws IOException {
        install(Backend.State.UP, Backend.State.UP);
        List<String> before = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            before.add(backendOf("idle" + i, "tcp"));
        }
        Netfilter.deleteConnections(connection -> true);
        new NatPlane(pool -> false, () -> 0).install(state);
        for (int i = 0; i < 10; i++) {
            assertEquals(before.get(i), backendOf("idle" + i, "tcp"));
        }
    }

    private void restoresRulesThatAnotherProgramChanged() throws Exception {
        for (String change : List.of(
                "flush ruleset",
                "flush chain inet carousel_maglev select",
                "insert rule inet carousel_maglev observe drop",
                "add table inet carousel_maglev { flags dormant; }")) {
            run("nft", change);
            assertEquals(List.of(), plane.reconcile(state).problems(), change);
            assertEquals(
                    2, responsesOfNewFlows("tcp", States.VIP, CLIENT_ADDRESS).size(), change);
        }
        run("nft", "add table inet other");
        plane.reconcile(state);
        assertEquals(40, plane.counters().get("vip.web.new_flows"), "another table causes no repair");
        run("nft", "delete table inet other");
    }

    private void affinityOutlastsAChangeOfThePool() throws IOException {
        affinity = new Affinity(600, 24);
        install(Backend.State.UP, Backend.State.UP);
        String byHash = backendOf("hash", "tcp");
        boolean isFirst = byHash.equals(FIRST);
        install(isFirst ? Backend.State.DOWN : Backend.State.UP, isFirst ? Backend.State.UP : Backend.State.DOWN);
        String other = backendOf("moved", "tcp");
        assertNotEquals(byHash, other);
        install(Backend.State.UP, Backend.State.UP);
        assertEquals(Set.of(other + " 10.77.1.12"), responsesOfNewFlows("tcp", States.VIP, "10.77.1.12"));
        assertEquals(
                1, responsesOfNewFlows("tcp", States.VIP6, "2001:db8:1::11").size());
        affinity = null;
    }

    private void healthCheckReachesABackendThatHasAVirtualAddress() throws IOException {
        VirtualAddress ofBackend = new VirtualAddress(
                "web",
                Packets.address(FIRST),
                6,
                8080,
                "four",
                VirtualAddress.FlowKey.FIVE_TUPLE,
                true,
                true,
                VirtualAddress.Echo.FORWARD,
                null,
                false);
        Pool pool = pool("four", "10.77.2.1", Backend.State.DOWN, Backend.State.UP);
        state = new ForwardingState(1, state.settings(), List.of(ofBackend), Map.of("four", pool), state.balancers());
        plane.install(state);
        plane.reconcile(state);
        try (Socket check = new Socket(FIRST, 8080)) {
            check.setSoTimeout(20_000);
            check.getOutputStream().write('x');
            assertEquals(FIRST, new String(check.getInputStream().readNBytes(FIRST.length()), StandardCharsets.UTF_8));
        }
    }

    private void snatHidesTheClient() throws IOException {
        usesSnat = true;
        assertFalse(install(Backend.State.UP, Backend.State.DOWN).forwarded().isEmpty());
        assertEquals(Set.of(FIRST + " 10.77.2.1"), responsesOfNewFlows("tcp", States.VIP, CLIENT_ADDRESS));
        assertEquals(Set.of("2001:db8:2::11 2001:db8:2::1"), responsesOfNewFlows("udp", States.VIP6, "2001:db8:1::11"));
    }

    private void connectionsSurviveAFlushOfTheRuleset() throws Exception {
        List<String> addresses = List.of(States.VIP + " " + CLIENT_ADDRESS, States.VIP6 + " 2001:db8:1::11");
        List<String> before = new ArrayList<>();
        for (String pair : addresses) {
            requests.println("reload tcp " + pair);
            before.add(responses.readLine());
        }
        assertEquals(List.of(FIRST + " 10.77.2.1", "2001:db8:2::11 2001:db8:2::1"), before);
        // A firewall with a NAT chain and a rule that needs connection tracking keeps the kernel translating.
        run(
                "nft",
                "flush ruleset; table inet host { chain keep { type nat hook prerouting priority 0; ct mark 0; }; }");
        for (String when : List.of("without the rules", "after their repair")) {
            for (int i = 0; i < addresses.size(); i++) {
                requests.println("reload tcp " + addresses.get(i));
                assertEquals(before.get(i), responses.readLine(), when);
            }
            assertEquals(List.of(), plane.reconcile(state).problems());
        }
    }

    /** Returns whether the host would send a TCP packet from a port to the service of a backend. */
    private static boolean maySend(int sourcePort, String backend) throws Exception {
        return run("sh", "-c", "ip route get " + backend + " ipproto tcp sport " + sourcePort + " dport 8080 || true")
                .contains("dev backends");
    }

    private void hostSendsNoResetWhileNatIsOff() throws Exception {
        assertTrue(run("nft", "list", "ruleset").contains("masquerade to :1024-32767"));
        run("nft", "flush ruleset");
        for (String backend : List.of(FIRST, SECOND, "2001:db8:2::11")) {
            assertFalse(maySend(32_767, backend), backend);
            assertTrue(maySend(32_768, backend), backend);
        }
        run("sysctl", "-w", "net.ipv4.ip_local_port_range=1024 65535");
        assertEquals(List.of(), plane.reconcile(state).problems());
        assertTrue(maySend(2000, FIRST), "the host's own connections now use this port");
        run("sysctl", "-w", "net.ipv4.ip_local_port_range=32768 60999");
        plane.reconcile(state);
        String rules = run("ip", "rule");
        plane.reconcile(state);
        assertEquals(rules, run("ip", "rule"));
        assertFalse(maySend(2000, FIRST));
    }

    private static void load(String saved) throws Exception {
        Path file = Files.writeString(Files.createTempFile("saved", ".nft"), saved);
        try {
            run("nft", "-f", file.toString());
        } finally {
            Files.delete(file);
        }
    }

    /** Includes the table that watches the firewall, with its rules for NAT. */
    private void listingOfEveryKindOfServiceLoads() throws Exception {
        List<VirtualAddress.FlowKey> keys = List.of(VirtualAddress.FlowKey.values());
        List<VirtualAddress> services = new ArrayList<>();
        for (String address : List.of(States.VIP, States.VIP6)) {
            for (int protocol : new int[] {0, 6, 17, 132, 47}) {
                for (int port : protocol == 47 ? new int[] {0} : new int[] {0, 80}) {
                    int index = services.size();
                    services.add(new VirtualAddress(
                            "s" + index,
                            Packets.address(address),
                            protocol,
                            port,
                            address.equals(States.VIP) ? "four" : "six",
                            keys.get(index % keys.size()),
                            true,
                            true,
                            VirtualAddress.Echo.FORWARD,
                            index % 5 == 0 ? new Affinity(60, 20) : null,
                            false));
                }
            }
        }
        ForwardingState all = new ForwardingState(1, state.settings(), services, state.pools(), state.balancers());
        plane.install(all);
        run("nft", "table inet host { chain passing { type filter hook forward priority 0; }; }");
        ForwardWatch watch = new ForwardWatch(packet -> {}, address -> false, () -> 0);
        assertEquals(List.of(), watch.check(all).problems());
        String saved = run("nft", "list", "ruleset");
        assertTrue(saved.contains("carousel_maglev_watch"));
        load("flush ruleset\n" + saved);
        assertEquals(saved, run("nft", "list", "ruleset"));
        watch.stop();
    }

    private void changesOneOfAHundredPools() throws Exception {
        ForwardingState many = RulesetTest.pools(100);
        plane.install(many);
        run("nft", "flush ruleset");
        assertEquals(100, plane.reconcile(many).forwarded().size());
        for (Backend.State next : List.of(Backend.State.DRAINING, Backend.State.DOWN, Backend.State.UP)) {
            plane.install(RulesetTest.changed(many, next));
            int generation = Netfilter.generation();
            run("nft", "add table inet other; delete table inet other");
            assertEquals(List.of(), plane.reconcile(many).problems());
            assertTrue(Netfilter.generation() <= generation + 1, "the table is intact");
            assertEquals(next != Backend.State.DOWN, plane.counters().containsKey("backend.p0.b0.packets"));
        }
    }

    private void savedRulesLoadAndAreCorrected() throws Exception {
        String saved = "";
        for (int protocol : new int[] {6, 0}) {
            webProtocol = protocol;
            affinity = protocol == 0 ? null : new Affinity(600, 24);
            run("nft", "flush ruleset");
            install(Backend.State.UP, Backend.State.DOWN);
            assertEquals(FIRST, backendOf("saved" + protocol, "tcp"));
            saved = run("nft", "list", "ruleset");
            load(saved);
            load("flush ruleset\n" + saved);
        }
        install(Backend.State.DOWN, Backend.State.UP);
        for (String outdated : List.of(saved, "flush ruleset\n" + saved)) {
            load(outdated);
            assertEquals(List.of(), plane.reconcile(state).problems());
            assertFalse(run("nft", "list", "ruleset").contains(FIRST));
        }
        ForwardingState withoutNat = new States().build();
        plane.install(withoutNat);
        plane.reconcile(withoutNat);
        load(saved);
        plane.reconcile(withoutNat);
        assertEquals("", run("nft", "list", "ruleset"));
        install(Backend.State.UP, Backend.State.UP);
    }
}
