package carousel.blocks.internal.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.blocks.SimulatedDisk;
import carousel.blocks.SimulatedThreads.SimulatedProcess;
import carousel.blocks.TimedGroup;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException;
import carousel.blocks.internal.replication.Voters;
import carousel.common.wire.Encoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Replicas of a {@link Journal} on simulated nodes, disks and threads. */
final class SimulatedCluster {
    /** One run of a member. */
    record Run(Replica replica, Journal journal, SimulatedProcess process) {}

    final TimedGroup group;
    final Random random;
    final List<String> violations = new ArrayList<>();

    /** The default is so small that a few dozen commands fill windows and cause snapshots. */
    long heapBytes = 128 << 10;

    private final int nodes;
    private final Map<Integer, Run> runs = new TreeMap<>();
    private final Map<Integer, SimulatedDisk> disks = new TreeMap<>();
    private final Set<ReplicaMember> departed = new HashSet<>();
    private long lastCommand;
    private boolean hasLeases = true;

    /** The first event of the state that all members must keep, or null while a bootstrap is allowed. */
    private Journal.@Nullable Event origin;

    /** Whether the members that start from now on continue after a loss by themselves. */
    boolean continuesAutomatically;

    /** See {@link Journal#hasHandOvers}. */
    boolean hasHandOvers;

    /** The session in which each command was submitted, unless its member was unavailable. */
    private final Map<Long, ReplicaMember> sessions = new HashMap<>();

    SimulatedCluster(long seed, int nodes) {
        this.nodes = nodes;
        group = new TimedGroup(seed, nodes);
        random = new Random(~seed);
        group.checkAtEveryStep(() -> {
            checkLeases();
            checkOrigin();
        });
    }

    static Voters voters(Integer... nodes) {
        return Voters.of(List.of(nodes));
    }

    /** Makes the members use the ring, as with the transport udpu. */
    void disableDatagrams() {
        hasLeases = false;
        for (int node = 1; node <= nodes; node++) {
            group.disableDatagrams(node);
        }
    }

    void setDisk(int node, SimulatedDisk disk) {
        disks.put(node, disk);
    }

    /** Gives a node an empty disk, which its next run uses. */
    void newDisk(int node) {
        disks.put(node, new SimulatedDisk());
    }

    @Nullable
    SimulatedDisk disk(int node) {
        return disks.get(node);
    }

    Set<Integer> running() {
        return new TreeSet<>(runs.keySet());
    }

    Run run(int node) {
        return Objects.requireNonNull(runs.get(node));
    }

    Replica replica(int node) {
        return run(node).replica();
    }

    State state(int node) {
        return replica(node).status().state();
    }

    List<Long> commands(int node) {
        return run(node).journal().commands();
    }

    /** Starts members, always with the same process id. It does not run any step. */
    void start(Voters voters, int... started) {
        for (int node : started) {
            SimulatedDisk disk = disks.get(node);
            Journal journal = new Journal(violations::add);
            journal.hasHandOvers = hasHandOvers;
            SimulatedProcess process = group.threads().newProcess(heapBytes);
            ReplicaSettings settings = ReplicaSettings.of("journal", voters, Runnable::run)
                    .withStore(disk == null ? null : disk.newStore());
            Replica replica = GroupReplica.open(group.cpg(node, 1), settings, journal, process);
            if (continuesAutomatically) {
                replica.enableAutoContinue();
            }
            journal.availability = replica::availability;
            journal.onDeparture = departed::add;
            journal.onCommand = this::checkSession;
            runs.put(node, new Run(replica, journal, process));
        }
    }

    /** Checks the guarantee of one holder: no member is available in a session whose end any member has applied. */
    private void checkLeases() {
        for (Run run : runs.values()) {
            ReplicaMember self = run.journal().self();
            if (hasLeases
                    && self != null
                    && departed.contains(self)
                    && run.journal().period().getAsBoolean()) {
                violations.add("a lease ends before its session: " + self);
                departed.remove(self);
            }
        }
    }

    /** From now on, checks at every step that no member has another state than one that began like this node's. */
    void forbidBootstrap(int node) {
        origin = run(node).journal().events.get(0);
    }

    private void checkOrigin() {
        for (Run run : runs.values()) {
            List<Journal.Event> events = run.journal().events;
            if (origin != null && !events.isEmpty() && !events.get(0).equals(origin)) {
                violations.add("a recovery never bootstraps an empty state while a member has seen a copy");
                origin = null;
            }
        }
    }

    private void checkSession(ReplicaMember sender, long command) {
        if (!sessions.getOrDefault(command, sender).equals(sender)) {
            violations.add("a command is applied only in the session in which it was submitted");
        }
    }

    /** Cuts the power of nodes. */
    void kill(int... killed) {
        for (int node : killed) {
            run(node).process().kill();
            runs.remove(node);
            group.kill(node);
            SimulatedDisk disk = disks.get(node);
            if (disk != null) {
                disk.crash(random);
                if (disk.violation() != null) {
                    violations.add(disk.violation());
                }
            }
        }
    }

    /** Separates the given nodes from the others, or heals all partitions if there are none. */
    void isolate(Integer... side) {
        Set<Integer> others = new TreeSet<>();
        for (int node = 1; node <= nodes; node++) {
            others.add(node);
        }
        others.removeAll(Set.of(side));
        group.change(side.length == 0 ? List.of(others) : List.of(Set.of(side), others));
    }

    long nextCommand() {
        return ++lastCommand;
    }

    CompletableFuture<byte[]> submit(int node, long command) {
        ReplicaMember session = run(node).journal().self();
        if (session != null) {
            sessions.put(command, session);
        }
        return replica(node).submit(new Encoder(8).putLong(command).toBuffer());
    }

    /** Writes commands one after the other. Returns the last one. */
    long write(int node, int count) {
        for (int i = 0; i < count; i++) {
            assertEquals("done", outcome(submit(node, nextCommand())), this::describe);
        }
        return lastCommand;
    }

    String describe() {
        StringBuilder text = new StringBuilder();
        runs.forEach(
                (node, run) -> text.append("\n" + node + ": " + run.replica().status()));
        return text.toString();
    }

    /** Runs all pending steps, and lets two ticks pass if the condition needs a retransmission or a catch-up. */
    private void settle(BooleanSupplier condition) {
        group.settle();
        for (int i = 0; i < 20 && !condition.getAsBoolean(); i++) {
            group.advance(25);
        }
    }

    /** Settles the group, and returns "done", "pending" or the kind of the future's failure. */
    String outcome(CompletableFuture<?> future) {
        settle(future::isDone);
        assertEquals(List.of(), violations);
        return future.handle((result, failure) -> failure == null
                        ? "done"
                        : ((ReplicationException) failure).kind().name())
                .getNow("pending");
    }

    /** Returns the outcome of a recovery, which first waits for the old leases. */
    String recover(CompletableFuture<Void> call) {
        group.settle();
        for (int i = 0; i < 70 && !call.isDone(); i++) {
            group.advance(100);
        }
        return outcome(call);
    }

    /** Settles the group, and checks the state of members. */
    void expect(State expected, int... members) {
        settle(() -> Arrays.stream(members).allMatch(node -> state(node) == expected));
        // A restarted member has the address of its predecessor, and so waits until that one's lease has ended.
        for (int i = 0; i < 60 && expected != State.JOINING; i++) {
            if (Arrays.stream(members).anyMatch(node -> state(node) == State.JOINING)) {
                group.advance(100);
            }
        }
        for (int node : members) {
            assertEquals(expected, state(node), node + ": " + replica(node).status());
        }
        assertEquals(List.of(), violations);
    }
}
