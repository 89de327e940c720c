package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.Seeds;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.floating.FloatingHost.Abstention;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import carousel.service.maglev.internal.floating.TestElectors.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OwnerElectionTest {
    private static final Fitness UNFIT = new Fitness(0, 1, false);
    private static final int SEEDS = 100;
    private static final int NO_PREEMPTION = -1;

    private static FloatingSettings floating(String name, Map<Integer, Integer> priorities, int preemptMillis) {
        List<String> keys = new ArrayList<>(List.of("addr: 192.0.2." + (int) name.charAt(0)));
        priorities.forEach((id, priority) -> keys.add("priority." + id + ": " + priority));
        if (preemptMillis >= 0) {
            keys.addAll(List.of("preempt: yes", "preempt_delay_ms: " + preemptMillis));
        }
        return TestElectors.parse(name, keys.toArray(String[]::new));
    }

    /** Starts three nodes, whose first checks finish one after another. */
    private static TestElectors three(int quorum, FloatingSettings... settings) {
        TestElectors network = new TestElectors(1, quorum, List.of(settings));
        IntStream.rangeClosed(1, 3).forEach(network::start);
        network.settle();
        for (Node node : network.nodes.values()) {
            node.setFit();
            network.settle();
        }
        return network;
    }

    private static List<Integer> owners(TestElectors network, String... names) {
        return Stream.of(names).flatMap(name -> network.owners(name).stream()).toList();
    }

    @Test
    void highestPriorityWinsAndKeepsAddressWithoutPreemption() {
        TestElectors network = three(2, floating("a", Map.of(1, 0, 3, 200), NO_PREEMPTION));
        assertEquals(List.of(3), network.owners("a"));
        network.kill(3);
        network.settle();
        assertEquals(List.of(2), network.owners("a"));
        network.start(3).setFit();
        network.pass(60_000);
        assertEquals(List.of(2), network.owners("a"));
        network.node(2).setFitness("a", UNFIT);
        network.node(3).setFitness("a", UNFIT);
        network.settle();
        assertEquals(List.of(), network.owners("a"), "priority 0 excludes node 1");
    }

    @Test
    void preemptsAfterDelayWithoutInterruption() {
        TestElectors network = three(2, floating("a", Map.of(3, 200), 5000));
        network.kill(3);
        network.settle();
        network.start(3).setFit();
        network.pass(4000);
        network.node(3).setFitness("a", UNFIT);
        network.node(3).setFit();
        network.pass(4000);
        assertEquals(List.of(1), network.owners("a"));
        network.pass(2000);
        assertEquals(List.of(3), network.owners("a"));
    }

    private static void weigh(TestElectors network, int id, int change) {
        network.node(id).setFitness("a", new Fitness(1, 1, false, change, Abstention.NONE, false, Level.READY));
    }

    @Test
    void weightsMoveAddressAfterDelayAndNeverLeaveItWithoutOwner() {
        TestElectors network = three(
                2,
                TestElectors.parse(
                        "a",
                        "addr: 192.0.2.1",
                        "priority.2: 110",
                        "check: one",
                        "weight.one: -200",
                        "preempt: yes",
                        "preempt_delay_ms: 5000"));
        network.pass(60_000);
        weigh(network, 2, -200);
        network.pass(4000);
        assertEquals(List.of(2), network.owners("a"));
        network.pass(2000);
        assertEquals(List.of(1), network.owners("a"));
        List.of(1, 3).forEach(id -> weigh(network, id, -200));
        network.pass(60_000);
        assertEquals(List.of(1), network.owners("a"));
        assertEquals(1, network.node(1).elector.statuses().get(0).priority());
    }

    @Test
    void onlyListedNodesPreempt() {
        TestElectors network = three(
                2,
                TestElectors.parse("a", "addr: 192.0.2.1", "priority.2: 150", "priority.3: 200", "preempt_nodes: 2"));
        List.of(2, 3).forEach(id -> network.node(id).setFitness("a", UNFIT));
        network.settle();
        network.node(3).setFit();
        network.pass(10_000);
        assertEquals(List.of(1), network.owners("a"));
        network.node(2).setFit();
        network.settle();
        assertEquals(List.of(2), network.owners("a"));
    }

    @Test
    void spreadsAddressesAndRebalancesOnlyWithPreemption() {
        for (int preemptMillis : List.of(NO_PREEMPTION, 0)) {
            TestElectors network = three(
                    2,
                    floating("a", Map.of(), preemptMillis),
                    floating("b", Map.of(), preemptMillis),
                    floating("c", Map.of(1, 200), NO_PREEMPTION));
            assertEquals(List.of(2, 3, 1), owners(network, "a", "b", "c"));
            network.kill(2);
            network.settle();
            network.start(2).setFit();
            network.settle();
            assertEquals(List.of(preemptMillis == 0 ? 2 : 1, 3, 1), owners(network, "a", "b", "c"));
        }
    }

    @Test
    void firstChecksDelayOnlyFirstElectionAndOnlyForLimitedTime() {
        TestElectors network = new TestElectors(1, 2, List.of(floating("a", Map.of(), NO_PREEMPTION)));
        IntStream.rangeClosed(1, 3).forEach(network::start);
        network.settle();
        network.node(1).setFit();
        network.node(2).setFit();
        network.pass(9000);
        assertEquals(List.of(), network.owners("a"));
        network.pass(2000);
        assertEquals(List.of(1), network.owners("a"));
        network.kill(1);
        network.settle();
        assertEquals(List.of(2), network.owners("a"));
    }

    @Test
    void movesToNodeThatServesMoreAddressesButNotDuringChange() {
        TestElectors network = three(2, floating("a", Map.of(), NO_PREEMPTION));
        network.node(2).setFitness("a", new Fitness(2, 2, false));
        network.settle();
        network.node(1).setFitness("a", new Fitness(1, 2, true));
        network.settle();
        assertEquals(List.of(1), network.owners("a"));
        network.node(1).setFitness("a", new Fitness(1, 2, false));
        network.settle();
        assertEquals(List.of(2), network.owners("a"));
    }

    @Test
    void bothSidesWithQuorumOwnAddressUntilTheyMerge() {
        TestElectors network = three(1, floating("a", Map.of(), NO_PREEMPTION));
        network.group.partition(Set.of(1));
        network.settle();
        assertEquals(List.of(1, 2), network.owners("a"));
        long merges = network.node(1).assignment.foreignClaims();
        network.group.heal();
        network.settle();
        assertEquals(List.of(1), network.owners("a"));
        assertTrue(network.node(1).assignment.foreignClaims() > merges, "the owner announces again");
        assertEquals(
                Map.of("a", Set.of(1L, 2L)), network.node(1).assignment.peers().ownerMacs());
        network.pass(3000);
        assertEquals(Map.of("a", Set.of(1L)), network.node(1).assignment.peers().ownerMacs());
    }

    @Test
    void stopsWaitingForASilentMember() {
        TestElectors network = three(2, floating("a", Map.of(), NO_PREEMPTION));
        network.startSilent(4);
        network.kill(1);
        network.pass(5000);
        assertEquals(List.of(2), network.owners("a"));
    }

    @Test
    void sendsNothingWithoutFloatingAddressesAndReleasesRemovedOnes() {
        TestElectors network = new TestElectors(1, 1, List.of());
        Node node = network.start(1);
        network.pass(10_000);
        assertEquals(0, node.sentCount);
        network.configure(List.of(floating("a", Map.of(), NO_PREEMPTION)));
        node.setFit();
        network.settle();
        assertEquals(List.of(1), network.owners("a"));
        network.configure(List.of());
        assertEquals(List.of(), network.owners("a"));
    }

    /** Nodes learn of a new owner at different times, so the owners are compared only when nothing is in flight. */
    @Test
    @Tag("long")
    void agreesOnOneOwnerAndAlwaysRecoversUnderRandomFaults() {
        for (int seed : Seeds.range(0, SEEDS)) {
            Random random = new Random(seed);
            List<FloatingSettings> settings = Stream.of("a", "b", "c")
                    .map(name -> floating(
                            name,
                            IntStream.rangeClosed(1, 5)
                                    .boxed()
                                    .collect(Collectors.toMap(id -> id, id -> 50 * random.nextInt(4))),
                            random.nextBoolean() ? random.nextInt(2000) : NO_PREEMPTION))
                    .toList();
            TestElectors network = new TestElectors(seed, 3, settings);
            IntStream.rangeClosed(1, 5).forEach(id -> network.start(id).setFit());
            for (int step = 1; step <= 300; step++) {
                disturb(network, settings, random);
                String when = "seed " + seed + ", step " + step;
                if (step % 10 == 0) {
                    network.settle();
                    settings.forEach(floating ->
                            assertTrue(network.owners(floating.name()).size() <= 1, when));
                }
                if (step % 50 == 0) {
                    network.pass(11_000);
                    settings.forEach(floating -> assertSettled(network, floating, when));
                }
            }
        }
    }

    private static void disturb(TestElectors network, List<FloatingSettings> settings, Random random) {
        int id = 1 + random.nextInt(5);
        Node node = network.nodes.get(id);
        if (node == null) {
            network.start(id).setFit();
            return;
        }
        switch (random.nextInt(12)) {
            case 0 -> network.kill(id);
            case 1 -> network.group.partition(random.ints(3, 1, 6).boxed().collect(Collectors.toSet()));
            case 2 -> network.group.heal();
            case 3, 4 ->
                node.setFitness(
                        settings.get(random.nextInt(settings.size())).name(),
                        new Fitness(random.nextInt(2), 1, random.nextInt(4) == 0));
            case 5 -> network.loop.advanceMillis(random.nextInt(6000));
            default -> network.group.steps(random.nextInt(20));
        }
    }

    private static void assertSettled(TestElectors network, FloatingSettings floating, String when) {
        String name = floating.name();
        List<Node> quorate =
                network.nodes.values().stream().filter(node -> node.isQuorate).toList();
        List<Integer> eligible = quorate.stream()
                .filter(node -> node.fitness.getOrDefault(name, UNFIT).usable() > 0)
                .map(node -> node.id)
                .filter(id -> floating.priority(id) > 0)
                .toList();
        List<Integer> owners = network.owners(name);
        assertEquals(Math.min(1, eligible.size()), owners.size(), when);
        assertTrue(eligible.containsAll(owners), when);
        OptionalInt owner = owners.stream().mapToInt(Integer::intValue).findAny();
        for (Node node : quorate) {
            node.elector.statuses().stream()
                    .filter(status -> status.name().equals(name))
                    .forEach(status -> assertEquals(owner, status.owner(), when));
        }
        if (floating.preempt()) {
            eligible.forEach(id -> assertTrue(floating.priority(id) <= floating.priority(owners.get(0)), when));
        }
    }
}
