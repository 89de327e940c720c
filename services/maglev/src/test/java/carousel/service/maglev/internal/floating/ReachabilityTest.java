package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.BalancerStatus.Role;
import carousel.itest.doubles.Seeds;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.agreement.LinkReport;
import carousel.service.maglev.internal.common.agreement.LinkReport.Link;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.floating.FloatingHost.Abstention;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import carousel.service.maglev.internal.floating.TestElectors.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the link watches and electors of several nodes on a simulated switch. The ring has its own network. */
class ReachabilityTest {
    private static final int CLIENT = 50;
    private static final int NEARBY = 60;
    private static final int GATEWAY = 254;
    private static final InetAddress FLOATING = address(10);
    private static final int PASS_MILLIS = 250;
    private static final int SEEDS = 40;

    private TestElectors network = new TestElectors(1, 1, List.of());
    private final Map<Integer, LinkWatch> watches = new HashMap<>();
    private ProbeBudget budget = new ProbeBudget();

    /** The partition of the switch that each host is in, by the last byte of its address. The default is 0. */
    private final Map<Integer, Integer> segments = new HashMap<>();

    private final Set<Integer> mute = new HashSet<>();
    private final Set<Integer> withFirewall = new HashSet<>();
    private final Map<Integer, Integer> gatewayOfNode = new HashMap<>();
    private final Map<Integer, Integer> neighbourOfNode = new HashMap<>();
    private final Set<Integer> probed = new HashSet<>();

    /** The owners after each pass, without repetitions. */
    private final List<List<Integer>> history = new ArrayList<>();

    private static InetAddress address(int host) {
        return Packets.address("192.0.2." + host);
    }

    private record Knowledge(List<InetAddress> gateways, List<InetAddress> neighbours)
            implements LinkWatch.Surroundings {
        @Override
        public boolean isOnLink(InetAddress address) {
            return true;
        }

        @Override
        public boolean isFloating(InetAddress address) {
            return address.equals(FLOATING);
        }
    }

    private static List<InetAddress> known(Map<Integer, Integer> hosts, int id) {
        return Optional.ofNullable(hosts.get(id)).map(ReachabilityTest::address).stream()
                .toList();
    }

    /** Starts the nodes, of which the first is preferred. */
    private void start(long seed, int count, String preempt) throws IOException {
        budget = new ProbeBudget();
        network = new TestElectors(
                seed,
                1,
                List.of(TestElectors.parse("a", "addr: 192.0.2.10", "priority.1: 200", "preempt: " + preempt)));
        for (int id = 1; id <= count; id++) {
            startNode(id);
        }
        run(3000);
        history.clear();
    }

    private void startNode(int id) throws IOException {
        watches.put(id, new LinkWatch());
        Node node = network.start(id);
        node.fitness.put("a", new Fitness(1, 1, false));
        pass(node);
    }

    private void run(int millis) throws IOException {
        for (int passed = 0; passed < millis; passed += PASS_MILLIS) {
            for (Node node : network.nodes.values()) {
                pass(node);
            }
            network.pass(PASS_MILLIS);
            List<Integer> owners = network.owners("a");
            if (history.isEmpty() || !history.get(history.size() - 1).equals(owners)) {
                history.add(owners);
            }
        }
    }

    private void pass(Node node) throws IOException {
        LinkWatch watch = Objects.requireNonNull(watches.get(node.id));
        SortedMap<Integer, Link> peers = new TreeMap<>();
        node.assignment
                .links()
                .reports()
                .forEach((id, report) -> report.linkOf(FLOATING).ifPresent(link -> peers.put(id, link)));
        Knowledge knowledge = new Knowledge(known(gatewayOfNode, node.id), known(neighbourOfNode, node.id));
        List<LinkWatch.Request> requests = new ArrayList<>();
        watch.dueProbes(node.id, peers, knowledge, requests::add, network.loop.nanoTime())
                .forEach(offer -> budget.offer(node.id, offer));
        budget.send(network.loop.nanoTime());
        Link link = watch.report(Set.of(FLOATING), Optional.of(address(node.id)));
        node.links = new LinkReport(List.of(link), withFirewall.contains(node.id) ? Set.of(FLOATING) : Set.of());
        node.report();
        for (LinkWatch.Request request : requests) {
            int host = Byte.toUnsignedInt(request.address().getAddress()[3]);
            probed.add(host);
            if (delivers(node.id, host)) {
                Optional.ofNullable(watches.get(host))
                        .ifPresent(other -> other.received(address(node.id), node.id, false));
                if (delivers(host, node.id)) {
                    watch.received(request.address(), host, true);
                }
            }
        }
    }

    private boolean delivers(int from, int to) {
        return !mute.contains(from) && segments.getOrDefault(from, 0).equals(segments.getOrDefault(to, 0));
    }

    private void assertOwners(Integer... sequence) {
        assertEquals(List.of(sequence).stream().map(List::of).toList(), history);
    }

    @Test
    void ownerOfASingletonLearnsThatItIsCutOffButKeepsTheAddress() throws IOException {
        network = new TestElectors(1, 1, List.of(TestElectors.parse("a", "addr: 192.0.2.10", "application: db")));
        gatewayOfNode.put(2, GATEWAY);
        neighbourOfNode.put(1, NEARBY);
        startNode(1);
        run(3000);
        startNode(2);
        network.node(2).fitness.put("a", new Fitness(0, 1, false));
        run(3000);
        history.clear();
        segments.putAll(Map.of(1, 1, NEARBY, 1));
        run(10_000);
        assertEquals(Map.of(FLOATING, 2), network.node(1).assignment.links().cutOff());
        assertOwners(1);
    }

    @Test
    void ownerYieldsToNodeThatReachesItsClientAndReturnsWhenRepaired() throws IOException {
        neighbourOfNode.put(1, CLIENT);
        start(1, 2, "yes");
        assertEquals(Set.of(1, 2), probed, "a healthy network sees no probes of other hosts");
        segments.put(1, 1);
        run(3000);
        assertOwners(1, 2);
        assertEquals(Role.BLOCKED, network.node(1).elector.statuses().get(0).role());
        assertEquals(Map.of(FLOATING, 2), network.node(1).assignment.links().cutOff());
        run(60_000);
        segments.clear();
        run(3000);
        assertOwners(1, 2, 1);
    }

    @Test
    void gatewayOutweighsNeighboursBehindFailedUplink() throws IOException {
        gatewayOfNode.put(1, GATEWAY);
        neighbourOfNode.put(1, NEARBY);
        start(1, 2, "yes");
        segments.putAll(Map.of(1, 1, NEARBY, 1));
        run(30_000);
        assertOwners(1, 2);
    }

    @Test
    void ownerThatOnlyReceivesYields() throws IOException {
        start(1, 3, "no");
        mute.add(1);
        run(30_000);
        assertOwners(1, 2);
    }

    @Test
    void standbyThatIsCutOffNeitherTakesOverNorPreemptsAfterRestart() throws IOException {
        neighbourOfNode.put(2, CLIENT);
        start(1, 2, "yes");
        segments.put(2, 1);
        run(30_000);
        assertOwners(1);
        segments.putAll(Map.of(1, 1, 2, 0));
        run(30_000);
        network.kill(1);
        startNode(1);
        run(30_000);
        assertOwners(1, 2);
    }

    @Test
    void ownerStaysAndReportsWithoutWitness() throws IOException {
        start(1, 2, "yes");
        segments.put(1, 1);
        run(30_000);
        assertOwners(1);
        LinkWatch watch = Objects.requireNonNull(watches.get(1));
        assertEquals(Set.of(2), watch.lostNodeIds());
        assertFalse(watch.isIsolated());
    }

    @Test
    void onlyTheSpareThatIsCutOffIsUnusable() throws IOException {
        start(1, 3, "no");
        segments.put(2, 1);
        run(30_000);
        assertFalse(network.node(2).isUsable());
        assertTrue(network.node(3).isUsable());
        network.kill(1);
        run(1000);
        assertEquals(List.of(3), network.owners("a"));
    }

    @Test
    void spareThatDoesNotReachTheOwnerIsUnusableUnlessItReachesAGateway() throws IOException {
        start(1, 2, "no");
        segments.put(2, 1);
        run(30_000);
        assertFalse(network.node(2).isUsable());
        gatewayOfNode.putAll(Map.of(1, GATEWAY, 2, NEARBY));
        segments.put(NEARBY, 1);
        run(30_000);
        assertOwners(1);
        assertTrue(network.node(2).isUsable());
    }

    private void startSingletonWithSpare() throws IOException {
        network = new TestElectors(1, 1, List.of(TestElectors.parse("a", "addr: 192.0.2.10", "application: db")));
        startNode(1);
        run(3000);
        startNode(2);
        network.node(2).fitness.put("a", new Fitness(0, 1, false, 0, Abstention.SINGLETON, true, Level.READY));
        run(3000);
        assertEquals(Role.STANDBY, network.node(2).status().role());
    }

    @Test
    void spareOfASingletonIsBlockedWhileItDoesNotReachTheWorkingOwner() throws IOException {
        startSingletonWithSpare();
        segments.put(2, 1);
        run(10_000);
        assertEquals(Role.BLOCKED, network.node(2).status().role());
    }

    @Test
    void spareOfASingletonStaysUsableUntilACrashedOwnerIsEvicted() throws IOException {
        startSingletonWithSpare();
        mute.add(1);
        for (int passed = 0; passed < 15_000; passed += PASS_MILLIS) {
            pass(network.node(2));
            network.pass(PASS_MILLIS);
            assertEquals(Role.STANDBY, network.node(2).status().role());
        }
    }

    @Test
    void spareOfASingletonIsBlockedByItsFirewallUnlessAllNodesHaveOne() throws IOException {
        startSingletonWithSpare();
        withFirewall.add(2);
        run(1000);
        assertEquals(Role.BLOCKED, network.node(2).status().role());
        withFirewall.add(1);
        run(1000);
        assertEquals(Role.STANDBY, network.node(2).status().role());
    }

    @Test
    void ownerStaysWhenWholeSwitchFailsAndReturns() throws IOException {
        gatewayOfNode.putAll(Map.of(1, GATEWAY, 2, GATEWAY));
        start(1, 2, "no");
        segments.put(1, 1);
        run(500);
        segments.put(2, 2);
        run(30_000);
        assertTrue(Objects.requireNonNull(watches.get(1)).isIsolated());
        segments.remove(2);
        run(250);
        segments.clear();
        run(30_000);
        assertOwners(1);
    }

    @Test
    void nodesOnSeparateNetworksCompareTheirGateways() throws IOException {
        gatewayOfNode.putAll(Map.of(1, GATEWAY, 2, NEARBY));
        segments.putAll(Map.of(2, 1, NEARBY, 1));
        start(1, 2, "yes");
        run(30_000);
        assertEquals(Set.of(), Objects.requireNonNull(watches.get(1)).lostNodeIds());
        segments.put(GATEWAY, 2);
        run(10_000);
        assertOwners(1, 2);
    }

    @Test
    void nodeThatIsCutOffStillOwnsAddressThatNoOtherCanServe() throws IOException {
        gatewayOfNode.put(2, GATEWAY);
        start(1, 2, "no");
        segments.put(1, 1);
        run(10_000);
        network.node(2).setFitness("a", new Fitness(0, 1, false));
        run(1000);
        assertOwners(1, 2, 1);
    }

    /** Lets a node report that it has finished its first checks, or that it cannot run them. */
    private void finishChecks(FloatingSettings floating, int id, boolean canRun) {
        Node node = network.node(id);
        node.links = new LinkReport(List.of(), canRun ? Set.of() : Set.copyOf(floating.rankedIds()));
        node.setFitness("a", new Fitness(1, 1, false));
    }

    private void assertOwnerThroughout(int millis, List<Integer> owners) {
        for (int passed = 0; passed < millis; passed += 50) {
            network.pass(50);
            assertEquals(owners, network.owners("a"), "after " + passed + " ms");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"addr: 192.0.2.10", "quorum: yes"})
    void preferredNodeThatCannotRunItsCheckOwnsOnlyAsLastResort(String key) {
        FloatingSettings floating = TestElectors.parse("a", key, "priority.1: 200", "preempt: yes");
        network = new TestElectors(1, 1, List.of(floating));
        for (int id = 1; id <= 2; id++) {
            network.start(id).setFitness("a", new Fitness(0, 1, true));
        }
        network.pass(500);
        finishChecks(floating, 1, false);
        assertOwnerThroughout(500, List.of());
        finishChecks(floating, 2, true);
        for (int passed = 0; passed < 2000; passed += 50) {
            network.pass(50);
            assertNotEquals(List.of(1), network.owners("a"), "the first election");
        }
        assertOwnerThroughout(15_000, List.of(2));

        network.node(1).setFitness("a", new Fitness(0, 1, false));
        network.pass(500);
        finishChecks(floating, 1, false);
        assertOwnerThroughout(3000, List.of(2));

        finishChecks(floating, 2, false);
        network.pass(3000);
        assertOwnerThroughout(3000, List.of(1));
        finishChecks(floating, 2, true);
        network.pass(3000);
        assertOwnerThroughout(3000, List.of(2));
    }

    @Test
    void nodeWithDroppingFirewallIsLastResort() throws IOException {
        gatewayOfNode.put(1, GATEWAY);
        start(1, 2, "no");
        withFirewall.addAll(Set.of(1, 2));
        run(10_000);
        assertOwners(1);
        withFirewall.remove(2);
        run(10_000);
        assertOwners(1, 2);
        segments.put(2, 1);
        run(30_000);
        assertOwners(1, 2, 1);
    }

    @Test
    void addressAlwaysSettlesOnOneOwnerThatReachesGatewayIfAnyNodeDoes() throws IOException {
        for (int seed : Seeds.range(0, SEEDS)) {
            Random random = new Random(seed);
            watches.clear();
            int count = 2 + random.nextInt(3);
            gatewayOfNode.put(1, GATEWAY);
            start(seed, count, random.nextBoolean() ? "yes" : "no");
            for (int step = 0; step < 8; step++) {
                for (int faults = 1 + random.nextInt(3); faults > 0; faults--) {
                    disturb(1 + random.nextInt(count), random);
                    run(PASS_MILLIS * random.nextInt(10));
                }
                run(10_000);
                history.clear();
                run(5000);
                assertSettled("seed " + seed + ", step " + step);
            }
        }
    }

    private void disturb(int id, Random random) throws IOException {
        switch (random.nextInt(8)) {
            case 0 -> segments.put(GATEWAY, random.nextInt(3));
            case 1 -> toggle(mute, id);
            case 2 -> toggle(withFirewall, id);
            case 3 -> network.node(id).setFitness("a", new Fitness(random.nextInt(2), 1, false));
            case 4 -> {
                network.kill(id);
                startNode(id);
            }
            default -> segments.put(id, random.nextInt(3));
        }
    }

    private static void toggle(Set<Integer> set, int id) {
        if (!set.remove(id)) {
            set.add(id);
        }
    }

    private void assertSettled(String when) {
        List<Integer> able = network.nodes.values().stream()
                .filter(node -> Objects.requireNonNull(node.fitness.get("a")).usable() > 0)
                .map(node -> node.id)
                .toList();
        assertEquals(1, history.size(), when + ": " + history);
        List<Integer> owners = history.get(0);
        assertEquals(Math.min(1, able.size()), owners.size(), when);
        if (able.stream().anyMatch(id -> delivers(id, GATEWAY))) {
            assertTrue(delivers(owners.get(0), GATEWAY), when);
        }
    }
}
