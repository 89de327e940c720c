package carousel.blocks.internal.raft;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.DatagramListener;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.api.totem.RingId;
import carousel.blocks.SimulatedDisk;
import carousel.blocks.SimulatedThreads;
import carousel.blocks.SimulatedThreads.SimulatedProcess;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Payload;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.Payload.CommandReference;
import carousel.blocks.internal.raft.log.Payload.Members;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.log.Revisions;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.Envelope;
import carousel.blocks.internal.raft.message.RaftMessage.Heartbeat;
import carousel.blocks.internal.raft.message.RaftMessage.Read;
import carousel.blocks.internal.raft.message.RaftMessage.Report;
import carousel.blocks.internal.raft.message.RaftMessage.VoteRequest;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.ReplicaStatus;
import carousel.blocks.internal.replication.ReplicationException;
import carousel.blocks.internal.replication.Voters;
import carousel.blocks.internal.storage.ReplicaStore;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One real member on node 1, whose peers send only what a test tells them to. Each call runs the member until it is idle.
 * Time passes only in {@link #advance}. The tests of the rules in bundles/coordination/spec/replication.md use it.
 */
final class ScriptedMember {
    static final ClusterId CLUSTER_ID = new ClusterId(7, 1000);
    static final long REVISION_BASE = 1L << 62;
    static final Revisions REVISIONS = new Revisions(REVISION_BASE, 1);
    static final long LEASE_MILLIS = 2500;

    private static final GroupMember ADDRESS = new GroupMember(1, 1);
    private static final int MAX_STEPS = 1000;

    private final SimulatedThreads threads = new SimulatedThreads(new Random(1));
    private final Map<Integer, ScriptedPeer> peers = new TreeMap<>();
    private final Deque<ByteBuffer> ring = new ArrayDeque<>();
    private final Voters initialVoters;
    private List<Integer> nodes = List.of();
    private @Nullable Run run;
    private @Nullable DatagramListener listener;
    private @Nullable Report report;
    private ClusterId clusterId = ClusterId.NONE;

    SimulatedDisk disk = new SimulatedDisk();

    /** Set these before the start. */
    boolean hasDisk = true;

    boolean hasDatagrams = true;
    long heapBytes = 64 << 20;
    long toleratedPauseMillis;

    /** Whether the member's own messages wait on the ring. */
    boolean isRingStalled;

    private record Run(GroupReplica replica, Journal journal, SimulatedProcess process) {}

    private ScriptedMember(Voters initialVoters) {
        this.initialVoters = initialVoters;
    }

    // ---- Logs

    static long identityOf(int node) {
        return 100L + node;
    }

    /** Returns a configuration in which the nodes from 1 to {@code count} are the voters. */
    static VoterConfiguration voterIds(int count) {
        NavigableMap<Integer, Long> voterIds = new TreeMap<>();
        IntStream.rangeClosed(1, count).forEach(node -> voterIds.put(node, identityOf(node)));
        return new VoterConfiguration(CLUSTER_ID, REVISIONS, Voters.of(voterIds.keySet()), voterIds, false, 0);
    }

    /** Returns the bootstrap entry of a group with this many voters. */
    static RaftEntry first(int voters) {
        return new RaftEntry(1, voterIds(voters));
    }

    /** Returns a command without a session, which changes nothing. */
    static RaftEntry entry(long term) {
        return new RaftEntry(term, new Command(new CommandReference(9, 0, 1, false), new byte[8]));
    }

    /** Returns the committed state after a log that has only a bootstrap entry and commands without a session. */
    static CommittedState committedStateOf(RaftEntry... log) {
        CommittedState committed = new CommittedState(LogPosition.NONE);
        Stream.of(log).forEach(committed::advance);
        committed.setConfiguration((VoterConfiguration) log[0].payload());
        return committed;
    }

    /** Returns a member that has no data, and has not started. */
    static ScriptedMember empty(Voters initialVoters) {
        return new ScriptedMember(initialVoters);
    }

    /** Returns a member that has this on its disk, and has not started. Its peers report the same. */
    static ScriptedMember stored(long term, long commitIndex, RaftEntry... log) {
        ScriptedMember member = new ScriptedMember(((VoterConfiguration) log[0].payload()).voters());
        try (ReplicaStore store = member.disk.newStore()) {
            Encoder metadata = new Encoder().putByte(2).putLong(identityOf(1)).putLong(term);
            CLUSTER_ID.write(metadata);
            store.writeMetadata(metadata.toArray());
            for (int index = 1; index <= log.length; index++) {
                Encoder out = new Encoder().putLong(Math.min(index, commitIndex));
                log[index - 1].write(out);
                store.append(index, List.of(out.toArray()));
            }
            store.sync();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (int node = 2; node <= 5; node++) {
            ScriptedPeer peer = member.peer(node);
            peer.clusterId = CLUSTER_ID;
            peer.term = term;
            peer.last = new LogPosition(log[log.length - 1].term(), log.length);
            for (RaftEntry entry : log) {
                peer.configuration = entry.payload() instanceof VoterConfiguration next ? next : peer.configuration;
            }
        }
        return member;
    }

    // ---- Events

    ScriptedPeer peer(int node) {
        return peers.computeIfAbsent(node, id -> new ScriptedPeer(this, id, initialVoters));
    }

    /** Starts or restarts the member in a group with these peers, which then report. */
    ScriptedMember start(Integer... peerNodes) {
        open();
        setPeers(peerNodes);
        return this;
    }

    /** Starts the member's process, after a power loss if it is running, but runs none of its tasks. */
    void open() {
        if (run != null) {
            run.process().kill();
            disk = disk.copy();
        }
        SimulatedProcess process = threads.newProcess(heapBytes);
        Journal journal = new Journal(rule -> {
            throw new AssertionError(rule);
        });
        ReplicaSettings settings =
                ReplicaSettings.of("rules", initialVoters, Runnable::run).withStore(hasDisk ? disk.newStore() : null);
        GroupReplica replica = GroupReplica.open(cpg(), settings, journal, process);
        journal.availability = replica::availability;
        run = new Run(replica, journal, process);
        nodes = List.of();
    }

    /** Changes the ring and the group as a partition does. The peers that are new then report. */
    void setPeers(Integer... peerNodes) {
        List<Integer> before = nodes;
        setRing(peerNodes);
        setGroup(List.of(), peerNodes);
        nodes.stream()
                .filter(node -> !before.contains(node))
                .forEach(node -> peer(node).report());
    }

    void setRing(Integer... peerNodes) {
        listener()
                .ringChanged(
                        new RingId(1, 4),
                        Stream.concat(Stream.of(1), Stream.of(peerNodes)).toList());
    }

    /** Changes only the group. No peer reports. */
    void setGroup(List<GroupChange.Changed> left, Integer... peerNodes) {
        nodes = List.of(peerNodes);
        List<GroupMember> members = Stream.concat(
                        Stream.of(ADDRESS), nodes.stream().map(node -> peer(node).address))
                .toList();
        listener().membershipChanged(new GroupChange("rules", members, left, List.of()));
        settle();
    }

    void deliver(GroupMember sender, Envelope envelope) {
        listener().delivered(sender, envelope.encode());
        settle();
    }

    /** Stops one of the member's threads, such as "disk" or "machine", until {@link #resume}. */
    void stall(String thread) {
        run().process().block(thread);
    }

    /** Resumes all threads except this one, which stops until {@link #resume}. */
    void stallOnly(String thread) {
        run().process().unblockAll();
        stall(thread);
        settle();
    }

    void resume() {
        run().process().unblockAll();
        isRingStalled = false;
        settle();
    }

    void advance(long millis) {
        long endMillis = threads.clockMillis() + millis;
        do {
            settle();
        } while (threads.runNextTimer(endMillis));
    }

    void settle() {
        for (int step = 0; step < MAX_STEPS; step++) {
            List<Runnable> tasks = new ArrayList<>();
            threads.addRunnable(tasks);
            if (!tasks.isEmpty()) {
                tasks.get(0).run();
            } else if (!ring.isEmpty() && !isRingStalled) {
                listener().delivered(ADDRESS, ring.remove());
            } else {
                assertNull(disk.violation());
                return;
            }
        }
        throw new AssertionError("The member does not become idle");
    }

    // ---- Sequences that many tests begin with

    /** Lets all peers report that they have no leader. */
    void offerElection() {
        nodes.forEach(node -> peer(node).hasLeader = false);
        nodes.forEach(node -> peer(node).report());
    }

    /** Offers an election, and returns whether the member requests the vote of node 2. */
    static boolean campaigns(ScriptedMember member) {
        member.offerElection();
        return member.peer(2).hasReceived(VoteRequest.class);
    }

    /** Makes the member the leader with the votes of its peers. Nothing of its term is committed yet. */
    ScriptedMember elect() {
        offerElection();
        for (int i = 0; i < nodes.size() && !isLeader(); i++) {
            peer(nodes.get(i)).vote();
        }
        assertTrue(isLeader(), status()::toString);
        for (int node : nodes) {
            peer(node).hasLeader = true;
            peer(node).term = term();
            peer(node).clusterId = clusterId;
            peer(node).report();
        }
        return this;
    }

    /** Lets all peers acknowledge the leader's entries until it appends no more. */
    ScriptedMember commitAll() {
        for (int round = 0; commitIndex() < log().size(); round++) {
            assertTrue(round < 10, "The leader keeps appending");
            long index = log().size();
            nodes.forEach(node -> peer(node).acknowledge(index));
        }
        return this;
    }

    /** Lets the leader on node 2 commit the members 1 and 2, which gives this member a session. */
    ScriptedMember admit() {
        peer(2).appendAndCommit(
                        new Members(new TreeMap<>(Map.of(ADDRESS, process(), peer(2).address, peer(2).process))));
        return this;
    }

    /** Lets all peers answer the last heartbeat, and then the read query, as those of the leader on node 2 do. */
    ScriptedMember activate() {
        Heartbeat heartbeat = peer(2).takeLast(Heartbeat.class);
        nodes.forEach(node -> peer(node).answer(heartbeat));
        Read read = peer(2).takeLast(Read.class);
        nodes.forEach(node -> peer(node).answer(read));
        assertTrue(isAvailable(), status()::toString);
        return this;
    }

    // ---- Observations

    private Run run() {
        return Objects.requireNonNull(run);
    }

    DatagramListener listener() {
        return Objects.requireNonNull(listener);
    }

    GroupReplica replica() {
        return run().replica();
    }

    Journal journal() {
        return run().journal();
    }

    ReplicaStatus status() {
        return replica().status();
    }

    /** Returns what a lock handle would. */
    boolean isAvailable() {
        return replica().availability().getAsBoolean();
    }

    boolean isLeader() {
        return status().leader() == 1;
    }

    long term() {
        return status().term();
    }

    long commitIndex() {
        return status().commitIndex();
    }

    long clockMillis() {
        return threads.clockMillis();
    }

    Report lastReport() {
        return Objects.requireNonNull(report);
    }

    ClusterId clusterId() {
        return clusterId;
    }

    long process() {
        return lastReport().process();
    }

    VoterConfiguration configuration() {
        return lastReport().configuration();
    }

    /** Returns the entries after the snapshot that would survive a power loss. */
    List<RaftEntry> log() {
        try (ReplicaStore store = disk.copy().newStore()) {
            return store.open().entries().stream()
                    .map(bytes -> RaftEntry.read(new Decoder(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length))))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the terms of {@link #log}, as in "1 1 2". */
    String terms() {
        return log().stream().map(entry -> Long.toString(entry.term())).collect(Collectors.joining(" "));
    }

    <T extends Payload> List<T> logged(Class<T> type) {
        return log().stream()
                .map(RaftEntry::payload)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    /** Starts an operation, and runs the member. */
    <T> CompletableFuture<T> call(Function<Replica, CompletableFuture<T>> operation) {
        CompletableFuture<T> future = operation.apply(replica());
        settle();
        return future;
    }

    /** Requests a recovery when the old leases have ended, so that the member announces it immediately. */
    CompletableFuture<Void> recover(Function<Replica, CompletableFuture<Void>> operation) {
        advance(SessionLog.withDrift(LEASE_MILLIS));
        return call(operation);
    }

    /** Returns "done", "pending" or the kind of the failure. */
    static String outcome(CompletableFuture<?> future) {
        return future.handle((result, failure) -> failure == null
                        ? "done"
                        : ((ReplicationException) failure).kind().name())
                .getNow("pending");
    }

    // ---- The process group

    private Cpg cpg() {
        ClassLoader loader = Cpg.class.getClassLoader();
        Object session =
                Proxy.newProxyInstance(loader, new Class<?>[] {CpgSession.class}, (self, method, arguments) -> {
                    switch (method.getName()) {
                        case "send" -> multicast((ByteBuffer) arguments[0]);
                        case "sendDatagram" ->
                            peer(((GroupMember) arguments[0]).nodeId()).receive((ByteBuffer) arguments[1]);
                        default -> {}
                    }
                    return switch (method.getName()) {
                        case "self" -> ADDRESS;
                        case "supportsDatagrams" -> hasDatagrams;
                        case "toleratedPauseMillis" -> toleratedPauseMillis;
                        case "hasSatellites" -> false;
                        case "clusterName" -> "";
                        default -> null;
                    };
                });
        return (Cpg) Proxy.newProxyInstance(loader, new Class<?>[] {Cpg.class}, (self, method, arguments) -> {
            listener = (DatagramListener) arguments[1];
            return session;
        });
    }

    private void multicast(ByteBuffer bytes) {
        Envelope envelope = Objects.requireNonNull(Envelope.decode(bytes.duplicate()));
        if (envelope.message() instanceof Report next) {
            report = next;
            clusterId = envelope.clusterId();
        }
        nodes.forEach(node -> peer(node).inbox.add(envelope.message()));
        ring.add(bytes);
    }
}
