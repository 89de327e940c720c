package carousel.blocks.internal.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.SimulatedDisk;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.ReplicaStatus;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import carousel.blocks.internal.replication.Voters;
import carousel.common.wire.Decoder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One seeded run with combined faults: partitions with gaps in the last messages, lost messages, power loss, lost,
 * failing, full and stalled disks, blocked and failing state machines, and changes of the voters and the addresses. Most
 * runs use datagrams, which are also lost, duplicated, reordered and cut off before the ring notices. In half of the
 * runs with a node that does not vote, that node is a satellite and fails over between parents.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The callbacks record the results.
final class FaultSimulation {
    private static final int ROUNDS = 60;
    private static final List<String> THREADS = List.of("machine", "disk", "snapshot", "transfer", "replication");

    /** How often each kind of event occurred, so that a test can tell that the runs reach the rare paths. */
    final Map<String, Integer> counts = new TreeMap<>();

    private final SimulatedCluster cluster;
    private final Random random;
    private final int nodes;
    private final Voters initialVoters;

    /** Whether members may lose their state at any time. The group may then report a loss, but must stay consistent. */
    private final boolean isReckless;

    /** The longest sequence of events that any member has applied. Every member must have a prefix of it. */
    private final List<Journal.Event> history = new ArrayList<>();

    private final Set<Long> applied = new HashSet<>();
    private final Set<Long> notApplied = new HashSet<>();
    private final Map<Long, Journal> senders = new HashMap<>();
    private final Map<Integer, List<CompletableFuture<?>>> futures = new TreeMap<>();
    private final Set<Integer> wiped = new HashSet<>();
    private final Set<Integer> full = new HashSet<>();
    private final boolean usesRing;

    /** The id of the satellite, or 0. */
    private final int satellite;

    /** The addresses that any member has shown for each version. */
    private final Map<Long, NodeAddresses> addresses = new HashMap<>();

    /** The length of the history at the latest command that completed. */
    private int acknowledgedLength;

    FaultSimulation(long seed) {
        Random shape = new Random(seed * 0x9E3779B97F4A7C15L);
        int size = List.of(2, 3, 3, 3, 4, 5).get(shape.nextInt(6));
        nodes = Math.min(5, size + shape.nextInt(3));
        isReckless = shape.nextInt(3) == 0;
        boolean isCounted = !isReckless && size == nodes && shape.nextBoolean();
        initialVoters = isCounted
                ? Voters.anyNodes(size)
                : Voters.of(List.of(1, 2, 3, 4, 5).subList(0, size));
        cluster = new SimulatedCluster(seed, nodes);
        cluster.heapBytes = (32L << 10) << (2 * shape.nextInt(3));
        random = cluster.random;
        usesRing = shape.nextInt(4) == 0;
        if (usesRing) {
            cluster.disableDatagrams();
        }
        int diskPercent = List.of(0, 70, 100).get(shape.nextInt(3));
        for (int node = 1; node <= nodes; node++) {
            if (shape.nextInt(100) < diskPercent) {
                cluster.newDisk(node);
            }
        }
        satellite = nodes > size && shape.nextBoolean() ? nodes : 0;
        cluster.hasHandOvers = shape.nextBoolean();
    }

    void run() {
        if (satellite != 0) {
            cluster.group.makeSatellite(satellite);
        }
        for (int node = 1; node <= nodes; node++) {
            start(node);
            steps(60);
        }
        if (satellite != 0) {
            pass(5000); // The bootstrap waits for a lease.
        }
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = random.nextInt(5); i > 0; i--) {
                useReplica();
                steps(20);
            }
            if (random.nextInt(5) < 2) {
                injectFault(1 + random.nextInt(nodes));
            }
            steps(random.nextBoolean() ? 40 : 400);
            if (random.nextInt(3) == 0) {
                pass(random.nextInt(30) == 0 ? 8000 : 300);
            }
            if (satellite != 0 && random.nextInt(6) == 0) {
                failOverSatellite();
            }
            check();
        }
        repairEverything();
        checkEnd();
    }

    private void pass(long millis) {
        long endMillis = cluster.group.clockMillis() + millis;
        while (cluster.group.threads().runNextTimer(endMillis)) {
            steps(20);
        }
    }

    /** Leaves the satellite without a parent for less or more time than a lease lasts, with any other fault meanwhile. */
    private void failOverSatellite() {
        cluster.group.releaseSatellite(satellite);
        useReplica();
        if (random.nextInt(3) == 0) {
            injectFault(1 + random.nextInt(nodes));
        }
        steps(100);
        pass(random.nextInt(random.nextInt(4) == 0 ? 6000 : 500));
        if (cluster.group.admitSatellite(satellite, 1 + random.nextInt(satellite - 1))) {
            steps(400);
            count("satellite failed over");
        }
    }

    /**
     * Interrupts the bootstrap, and then the continuation after a loss. Each takes only a few messages, so the faults
     * of {@link #run} seldom hit them. The group must not stay without a leader unless it reports the loss, and must
     * never replace its state by an empty one.
     */
    void runWithInterruptions() {
        cluster.continuesAutomatically = random.nextInt(3) == 0;
        for (int node = 1; node <= nodes; node++) {
            if (cluster.disk(node) == null) {
                cluster.newDisk(node);
            }
            start(node);
        }
        interruptAndHeal(() -> {});
        cluster.group.advance(1000); // A member that was stalled has yet to notice the end of its lease.
        assertAllAvailable();
        long kept = cluster.nextCommand();
        CompletableFuture<byte[]> write = cluster.submit(1, kept);
        runUntil(write::isDone);
        assertEquals("done", cluster.outcome(write), cluster::describe);
        cluster.group.advance(1000); // All members store the command.
        cluster.forbidBootstrap(1);
        for (int node = 1; node <= initialVoters.majority() && node < nodes; node++) {
            cluster.kill(node);
            cluster.newDisk(node);
        }
        heal();
        cluster.group.settle();
        requestContinuation();
        interruptAndHeal(this::requestContinuation);
        for (int attempt = 0; attempt < 3 && cluster.state(1) != State.AVAILABLE; attempt++) {
            runUntil(() -> cluster.state(1) == State.AVAILABLE);
            requestContinuation();
        }
        assertAllAvailable();
        cluster.running().forEach(node -> assertEquals(List.of(kept), cluster.commands(node), cluster::describe));
    }

    private void requestContinuation() {
        if (!cluster.continuesAutomatically) {
            List<Integer> running = List.copyOf(cluster.running());
            cluster.replica(running.get(random.nextInt(running.size()))).continueAfterLoss();
        }
    }

    /** @param duringFault what an impatient operator does while a fault lasts */
    private void interruptAndHeal(Runnable duringFault) {
        for (int round = random.nextInt(4); round >= 0; round--) {
            if (random.nextBoolean()) {
                runUntil(() -> leader() != 0);
            }
            // Before there is a leader, the victim is the last node, which keeps its copy.
            int node = leader() != 0 ? leader() : nodes;
            steps(15 * nodes);
            interrupt(node);
            steps(40);
            if (!cluster.running().isEmpty() && random.nextBoolean()) {
                duringFault.run();
                pass(random.nextInt(12_000));
            }
            heal();
            // If all voters have lost their data and have restarted since, none remembers that a state has existed.
            if (initialVoters.count() == initialVoters.majority()) {
                cluster.group.settle();
            }
        }
    }

    private void interrupt(int node) {
        Set<Integer> wipedMajority = Set.copyOf(List.of(1, 2, 3, 4, 5).subList(0, initialVoters.majority()));
        switch (random.nextInt(7)) {
            case 0 -> cluster.group.change(randomSides());
            case 1 ->
                cluster.isolate(
                        wipedMajority.size() < nodes ? wipedMajority.toArray(Integer[]::new) : new Integer[] {1});
            case 2 -> cluster.group.cutLinks(randomSides());
            case 3 -> cluster.run(node).process().block(THREADS.get(random.nextInt(THREADS.size())));
            case 4 -> {
                cluster.run(node).process().block("replication");
                steps(40);
                cluster.isolate(node);
            }
            case 5 -> cluster.kill(node);
            default -> cluster.running().forEach(cluster::kill);
        }
    }

    private int leader() {
        return cluster.running().stream()
                .filter(node -> cluster.replica(node).status().leader() == node)
                .findFirst()
                .orElse(0);
    }

    /** Runs single steps until a condition holds, for at most 20 s. */
    private void runUntil(BooleanSupplier condition) {
        long endMillis = cluster.group.clockMillis() + 20_000;
        while (!condition.getAsBoolean()
                && (cluster.group.step() || cluster.group.threads().runNextTimer(endMillis))) {}
    }

    private void assertAllAvailable() {
        runUntil(() -> cluster.running().stream().allMatch(node -> cluster.state(node) == State.AVAILABLE));
        cluster.running().forEach(node -> assertEquals(State.AVAILABLE, cluster.state(node), cluster::describe));
        assertEquals(List.of(), cluster.violations);
    }

    private void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }

    private void steps(int max) {
        for (int i = random.nextInt(max); i > 0 && cluster.group.step(); i--) {}
    }

    private void start(int node) {
        cluster.start(mayBootstrap(node) ? initialVoters : Voters.NONE, node);
        full.remove(node);
        futures.put(node, new ArrayList<>());
    }

    /** An empty majority cannot be told from a first start, so a reckless run keeps wiped members from bootstrapping. */
    private boolean mayBootstrap(int node) {
        return initialVoters.allows(node) && !(isReckless && wiped.contains(node));
    }

    private void useReplica() {
        int node = 1 + random.nextInt(nodes);
        if (!cluster.running().contains(node)) {
            return;
        }
        Journal journal = cluster.run(node).journal();
        CompletableFuture<?> future;
        if (random.nextInt(4) == 0) {
            int required = acknowledgedLength;
            future = cluster.replica(node).readBarrier().thenRun(() -> {
                count("read");
                require(journal.events.size() >= required, "a read sees all completed commands");
                acknowledgedLength = Math.max(acknowledgedLength, journal.events.size());
            });
        } else {
            long command = cluster.nextCommand();
            senders.put(command, journal);
            future = cluster.submit(node, command).whenComplete((result, failure) -> record(command, result, failure));
        }
        Objects.requireNonNull(futures.get(node)).add(future);
    }

    private void record(long command, byte @Nullable [] result, @Nullable Throwable failure) {
        if (result != null) {
            count("done");
            applied.add(command);
            acknowledgedLength = Math.max(acknowledgedLength, new Decoder(result).getInt());
        } else if (failure instanceof ReplicationException known) {
            count(known.kind().name());
            if (known.kind() == Kind.RESULT_LOST) {
                applied.add(command);
            } else if (known.kind() != Kind.OUTCOME_UNKNOWN) {
                notApplied.add(command);
            }
        } else {
            require(false, "unexpected failure " + failure);
        }
    }

    private void injectFault(int node) {
        if (!cluster.running().contains(node)) {
            start(node);
            return;
        }
        SimulatedCluster.Run run = cluster.run(node);
        SimulatedDisk disk = cluster.disk(node);
        switch (random.nextInt(22)) {
            case 0, 1, 2 -> cluster.group.change(randomSides());
            case 3, 4, 5 -> heal();
            case 6, 7 -> kill(node, disk == null);
            case 8 -> kill(node, true);
            case 9 ->
                cluster.running().stream()
                        .filter(other -> cluster.disk(other) != null)
                        .forEach(other -> kill(other, false));
            case 10 -> run.process().block(THREADS.get(random.nextInt(THREADS.size())));
            case 11 -> cluster.group.loseMessages(0.1);
            case 12 -> {
                if (disk != null && random.nextBoolean()) {
                    disk.failAfter(random.nextInt(6));
                } else if (disk != null || isReckless) {
                    run.journal().applyFailure = new OutOfMemoryError("simulated");
                }
            }
            case 13 -> cluster.group.loseDatagrams(random.nextBoolean() ? 0.05 : 0.3);
            case 14 -> cluster.group.cutLinks(randomSides());
            case 15 -> {
                if (disk != null && full.add(node)) {
                    run.process().block("disk");
                    disk.reportFull(true);
                }
            }
            case 16 -> run.replica().withdraw("The member has withdrawn.");
            case 17 -> changeAddresses(node);
            case 18 -> track(node, run.replica().raiseRevisions(0), "revisions raised");
            default -> changeVoters(node);
        }
    }

    private Collection<Set<Integer>> randomSides() {
        Map<Integer, Set<Integer>> sides = new TreeMap<>();
        int count = 2 + random.nextInt(4) / 3;
        for (int node = 1; node <= nodes; node++) {
            sides.computeIfAbsent(random.nextInt(count), side -> new TreeSet<>())
                    .add(node);
        }
        return sides.values();
    }

    private void heal() {
        cluster.group.loseMessages(0);
        cluster.group.loseDatagrams(0);
        cluster.isolate();
        for (int node = 1; node <= nodes; node++) {
            if (cluster.running().contains(node) && hasStopped(node)) {
                kill(node, cluster.disk(node) == null);
            }
            if (cluster.running().contains(node)) {
                cluster.run(node).process().unblockAll();
                cluster.replica(node).rejoin();
                if (full.remove(node)) {
                    count("disk has space again");
                    Objects.requireNonNull(cluster.disk(node)).reportFull(false);
                }
            } else {
                start(node);
            }
        }
    }

    private boolean hasStopped(int node) {
        String reason = cluster.replica(node).status().reason();
        return cluster.state(node).isFinal() && !reason.contains("disk is full") && !reason.contains("rejoins when");
    }

    private void kill(int node, boolean losesState) {
        if (losesState && !mayLoseState(node)) {
            return;
        }
        check();
        if (cluster.state(node) == State.FAILED) {
            count("stepped out");
        }
        count(cluster.run(node).journal().restoreCount > 0 ? "killed after a snapshot" : "killed");
        cluster.kill(node);
        if (losesState) {
            count("wiped");
            wiped.add(node);
            if (cluster.disk(node) != null) {
                cluster.newDisk(node);
            }
        }
        if (random.nextBoolean()) {
            steps(30);
            start(node);
        }
    }

    /**
     * A careful run waits for all members to be available, as a rolling restart does. It replaces the disk of a stopped
     * member when all others are.
     */
    private boolean mayLoseState(int wipedNode) {
        boolean isStopped = hasStopped(wipedNode);
        if (isStopped && (isReckless || cluster.disk(wipedNode) == null)) {
            return true;
        }
        return isReckless
                ? !applied.isEmpty()
                : cluster.running().size() == nodes
                        && cluster.running().stream()
                                .allMatch(node ->
                                        (isStopped && node == wipedNode) || cluster.state(node) == State.AVAILABLE);
    }

    private void changeVoters(int caller) {
        int node = 1 + random.nextInt(nodes);
        if ((!isReckless && node <= 3) || node == satellite) {
            return;
        }
        Replica replica = cluster.replica(caller);
        boolean isVoter = replica.status().voters().contains(node);
        track(
                caller,
                isVoter ? replica.removeVoter(node) : replica.addVoter(node),
                isVoter ? "voter removed" : "voter added");
    }

    private void changeAddresses(int caller) {
        NavigableMap<Integer, List<String>> byNode = new TreeMap<>();
        for (int node = 1; node <= nodes; node++) {
            if (random.nextInt(8) > 0) {
                byNode.put(node, List.of("host" + random.nextInt(1000)));
            }
        }
        Replica replica = cluster.replica(caller);
        NodeAddresses next = new NodeAddresses(replica.status().addresses().version() + 2, byNode);
        track(caller, replica.changeAddresses(next), "addresses changed");
    }

    private void track(int caller, CompletableFuture<Void> operation, String event) {
        Objects.requireNonNull(futures.get(caller)).add(operation.thenRun(() -> count(event)));
    }

    private void require(boolean condition, String rule) {
        if (!condition) {
            cluster.violations.add(rule);
        }
    }

    private void check() {
        for (int node : cluster.running()) {
            List<Journal.Event> events = cluster.run(node).journal().events;
            int common = Math.min(events.size(), history.size());
            require(events.subList(0, common).equals(history.subList(0, common)), "all members apply the same events");
            history.addAll(events.subList(common, events.size()));
            require(
                    events.stream().allMatch(event -> event.revision() == (long) (double) event.revision()),
                    "revisions are exact as doubles");
            ReplicaStatus status = cluster.replica(node).status();
            require(
                    !status.state().isFinal()
                            || status.reason().contains("simulated")
                            || status.reason().contains("No space"),
                    status.reason());
            require(status.logBytes() < cluster.heapBytes / 2, "the log is bounded");
            require(status.conflict() == null || !status.conflict().contains("other changes"), "no member diverges");
            NodeAddresses own = status.addresses();
            require(own.equals(addresses.computeIfAbsent(own.version(), version -> own)), "one list per version");
            require(
                    initialVoters.nodes().isEmpty()
                            || status.state() != State.AVAILABLE
                            || status.voters().stream().allMatch(own::covers),
                    "every voter has an address");
        }
        assertEquals(List.of(), cluster.violations);
    }

    private void repairEverything() {
        for (int node : cluster.running()) {
            cluster.run(node).journal().applyFailure = null;
            SimulatedDisk disk = cluster.disk(node);
            if (disk != null) {
                disk.failAfter(-1);
            }
        }
        heal();
        cluster.group.settle();
        heal(); // Restarts the members whose failure was still on its way.
        cluster.group.advance(2 * ReplicaSettings.DEFAULT_TIMEOUT.toMillis());
        check();
    }

    private void checkEnd() {
        futures.values()
                .forEach(all -> assertTrue(all.stream().allMatch(CompletableFuture::isDone), "futures complete"));
        checkHistory();
        boolean isLost = cluster.state(1) != State.AVAILABLE;
        if (isLost) {
            assertTrue((isReckless || initialVoters.count() == 2) && !wiped.isEmpty(), cluster::describe);
            if (cluster.running().stream()
                    .noneMatch(node -> cluster.replica(node).status().commitIndex() > 1)) {
                return; // No member has any state, and the wiped ones are configured not to bootstrap a group.
            }
            assertEquals(State.STATE_LOST, cluster.state(1), cluster::describe);
            boolean hasCopy = !cluster.replica(1).status().reason().contains("startEmpty()");
            if (!hasCopy
                    && cluster.running().stream().filter(this::mayBootstrap).count() < initialVoters.majority()) {
                return; // Only a part of a copy is left, and too few members are configured to bootstrap a group.
            }
            count(hasCopy ? "continued after a loss" : "started empty");
            CompletableFuture<Void> continued = hasCopy
                    ? cluster.replica(1).continueAfterLoss()
                    : cluster.replica(1).startEmpty();
            cluster.group.advance(20_000);
            assertEquals("done", cluster.outcome(continued), cluster::describe);
        }
        for (int node : cluster.running()) {
            assertEquals(State.AVAILABLE, cluster.state(node), cluster::describe);
            cluster.write(node, 1);
        }
        cluster.group.advance(40_000);
        List<Journal.Event> events = cluster.run(1).journal().events;
        cluster.running().forEach(node -> assertEquals(events, cluster.run(node).journal().events));
        assertTrue(history.isEmpty()
                || events.get(events.size() - 1).revision()
                        > history.get(history.size() - 1).revision());
        assertFalse(usesRing && cluster.group.threads().hasTimers(), "an idle group on the ring runs no timer");
        if (!isLost) {
            check();
            checkHistory();
        }
    }

    private void checkHistory() {
        Set<Long> seen = new HashSet<>();
        Map<Journal, Long> lastOfSender = new HashMap<>();
        for (Journal.Event event : history) {
            Journal sender = senders.get(event.command());
            if (sender != null) {
                assertTrue(seen.add(event.command()), "a command is applied at most once");
                Long previous = lastOfSender.put(sender, event.command());
                assertTrue(previous == null || previous < event.command(), "a member's commands keep their order");
            }
        }
        assertTrue(Collections.disjoint(seen, notApplied), "a command that failed as not applied never is");
        // A command can be committed, and then be lost with all members that have it before any has applied it.
        assertTrue(seen.containsAll(applied) || cluster.state(1) != State.AVAILABLE, "no completed command is lost");
    }
}
