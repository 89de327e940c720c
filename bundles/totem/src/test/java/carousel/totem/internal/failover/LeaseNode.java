package carousel.totem.internal.failover;

import carousel.api.internal.OpenPromises;
import carousel.api.internal.PromiseStore;
import carousel.api.internal.knet.Connectivity;
import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.internal.totem.FailoverSettings;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.TotemListener;
import carousel.api.internal.totem.TotemNetwork;
import carousel.api.knet.PeerKind;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.api.totem.Votes;
import carousel.api.totem.Votes.Rule;
import carousel.itest.doubles.ManualLoop;
import carousel.totem.internal.Contexts;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.lease.LeaseKeeper;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The lease of node 1 without a ring or a network. A test commits and installs the rings, and writes the pongs. The token
 * timeout is 3 s, so the longest promise lasts 4583 ms and the longest lease 3750 ms.
 */
public final class LeaseNode implements LeaseKeeper.Owner, TotemListener, TotemNetwork, Connectivity, PromiseStore {
    /** The data of a pong, as totem-wire 19 describes it. The duration is negative for a promise from outside. */
    public record Pong(int flags, int millis, long firstRing, long lastRing) {
        public static final int SETTLED = 1;
        public static final int LEFT_OUT = 2;
    }

    /** Pongs are at an offset, as in a packet. */
    private static final int AT = 3;

    public final ManualLoop loop = new ManualLoop();
    public final RingContext context;
    public final LeaseKeeper keeper;
    public final Set<Integer> failed = new HashSet<>();
    public final Map<Integer, PeerKind> kinds = new HashMap<>();
    public final List<Integer> pings = new ArrayList<>();
    public final Map<Integer, Long> silenceMillisById = new HashMap<>();
    public long silenceMillis;
    public boolean isOperational = true;
    public int releases;
    public Lease lease = Lease.NOT_REQUIRED;
    public String failure = "";
    public Optional<OpenPromises> stored = Optional.empty();

    private final Map<Integer, ByteBuffer> notes = new HashMap<>();
    private final PeerMeasurements peers;
    private final DetectionMode mode;
    private final PeerTimes peerTimes;

    /** Starts a node that has one of {@code size} votes, and no ring. */
    public LeaseNode(int size) {
        this(size, 100_000);
    }

    /** Starts such a node at this reading of its clock. */
    public LeaseNode(int size, long clockMillis) {
        loop.sleepMillis(clockMillis);
        context = Contexts.create(loop, this, this, this);
        IntStream.rangeClosed(1, size).forEach(context.configuredNodes::add);
        peers = new PeerMeasurements(context);
        mode = new DetectionMode(context, peers);
        peerTimes = new PeerTimes(context, peers);
        keeper = new LeaseKeeper(context, this);
        configure(3000);
        setVotes(Rule.MAJORITY, 1);
    }

    /** Returns a node that is past the wait after its start, and has installed ring 10 with all nodes. */
    public static LeaseNode inRing(int size) {
        LeaseNode node = new LeaseNode(size);
        node.loop.sleepMillis(10_000);
        node.install(10, IntStream.rangeClosed(1, size).toArray());
        for (int id = 2; id <= size; id++) {
            node.read(id, 0, new Pong(Pong.SETTLED, 0, 0, 0));
        }
        return node;
    }

    public static NodeSet nodes(int... ids) {
        NodeSet set = new NodeSet();
        IntStream.of(ids).forEach(set::add);
        return set;
    }

    /** Sets the token timeout, or Corosync's failure detection for 0. */
    public void configure(long tokenMillis) {
        peers.configure(
                tokenMillis == 0
                        ? FailoverSettings.OFF
                        : FailoverSettings.defaults(tokenMillis, context.configuredNodes.toList()));
    }

    /** Gives every other node one vote. */
    public void setVotes(Rule rule, long ownVotes) {
        Map<Integer, Long> byNode = new HashMap<>();
        context.configuredNodes.toList().forEach(id -> byNode.put(id, id == 1 ? ownVotes : 1));
        Contexts.setVotes(
                context,
                new Votes(rule, byNode, (byNode.size() - 1 + ownVotes) / 2 + 1, rule == Rule.DEVICE ? 500 : 0));
    }

    public void commit(long sequence, int... members) {
        context.ringId = new RingId(1, sequence);
        context.newMembers.setTo(nodes(members));
        keeper.committed();
    }

    public void install(long sequence, int... members) {
        commit(sequence, members);
        context.installedRingId = context.ringId;
        context.members.setTo(context.newMembers);
        keeper.installed();
    }

    /** Publishes the note of a peer that uses the lease, in the format of totem-wire 17. */
    public void note(int id, long ring, boolean hasMajority, long evictionMillis, long processId) {
        ByteBuffer note = ByteBuffer.allocate(29).order(ByteOrder.LITTLE_ENDIAN);
        note.put((byte) 1).put((byte) (hasMajority ? 4 : 0)).putShort((short) 0);
        note.putLong(ring).putInt((int) evictionMillis).putInt(0);
        notes.put(id, note.put((byte) 1).putLong(processId).flip());
        peerTimes.update();
    }

    /** Publishes the note of a quorate peer whose expected votes have been lowered. */
    public void noteLoweredMajority(int id, int majority) {
        note(id, 10, true, 3000, 1);
        note(id).putInt(16, majority);
    }

    /** Changes the majority, as {@code quorumtool -e} or a returning node does. */
    public void setMajority(long majority) {
        Map<Integer, Long> byNode = new HashMap<>();
        context.configuredNodes.toList().forEach(id -> byNode.put(id, 1L));
        Contexts.setVotes(context, new Votes(Rule.MAJORITY, byNode, majority, 0));
        keeper.settingsChanged();
    }

    /** Selects the settings of a file that does not ask for the lease. */
    public LeaseNode withoutLease() {
        peers.configure(peers.settings().onlyEarlyRetransmission());
        return this;
    }

    /** Stops this node cleanly, and returns its next process. */
    public LeaseNode restartCleanly() {
        stored = Optional.empty();
        keeper.stopped();
        LeaseNode next = new LeaseNode(context.configuredNodes.size());
        next.stored = stored;
        next.keeper.started();
        return next;
    }

    /** Returns this node's answer to a ping. */
    public Pong answer(int id) {
        ByteBuffer bytes = ByteBuffer.allocate(AT + HeartbeatUser.DATA_BYTES);
        keeper.writePong(id, bytes, AT);
        return new Pong(bytes.position(AT).get(), bytes.getInt(), bytes.getLong(), bytes.getLong());
    }

    /** Receives the answer to a ping that was sent this long ago. */
    public void read(int id, long pingAgeMillis, Pong pong) {
        ByteBuffer bytes = ByteBuffer.allocate(AT + HeartbeatUser.DATA_BYTES).position(AT);
        bytes.put((byte) pong.flags())
                .putInt(pong.millis())
                .putLong(pong.firstRing())
                .putLong(pong.lastRing());
        keeper.readPong(id, loop.nanoTime() - TimeUnit.MILLISECONDS.toNanos(pingAgeMillis), bytes, AT);
    }

    /** Receives a promise without any delay, for the rings from 10 to the installed one. */
    public void promisedBy(int id, int millis) {
        read(id, 0, new Pong(Pong.SETTLED, millis, 10, context.installedRingId.sequence()));
    }

    /** Returns how much longer the published lease lasts, or 0. */
    public long leaseMillis() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(lease.endNanos() - loop.nanoTime()));
    }

    public boolean covers(long ring) {
        return lease.covers(new RingId(1, ring), loop.nanoTime());
    }

    /** Returns how long this node must wait before it commits a ring. */
    public long waitMillis(int... ring) {
        return TimeUnit.NANOSECONDS.toMillis(keeper.waitNanos(nodes(ring)));
    }

    @Override
    public DetectionMode mode() {
        return mode;
    }

    @Override
    public FailoverTiming timing() {
        return peers.timing();
    }

    FailureDetector newDetector(PeerMeasurements measurements) {
        return new FailureDetector(context, measurements, peerTimes(), new RelayRange(context, measurements, mode()));
    }

    @Override
    public PeerTimes peerTimes() {
        return peerTimes;
    }

    @Override
    public boolean isOperational() {
        return isOperational;
    }

    @Override
    public boolean isCandidate(int nodeId) {
        return !failed.contains(nodeId);
    }

    @Override
    public void promiseReleased() {
        releases++;
    }

    @Override
    public void leaseChanged(Lease next) {
        lease = next;
    }

    @Override
    public void failed(Throwable cause) {
        failure = String.valueOf(cause.getMessage());
    }

    @Override
    public Connectivity connectivity() {
        return this;
    }

    @Override
    public PeerKind kind(int hostId) {
        return kinds.getOrDefault(hostId, PeerKind.CAROUSEL);
    }

    @Override
    public boolean isCapable(int hostId) {
        return kind(hostId) == PeerKind.CAROUSEL;
    }

    @Override
    public boolean hasHeartbeatUser(int hostId) {
        return isCapable(hostId);
    }

    @Override
    public void ping(int hostId) {
        pings.add(hostId);
    }

    @Override
    public long unansweredNanos(int hostId) {
        return TimeUnit.MILLISECONDS.toNanos(silenceMillisById.getOrDefault(hostId, silenceMillis));
    }

    @Override
    public long unansweredWallNanos(int hostId) {
        return unansweredNanos(hostId);
    }

    @Override
    public ByteBuffer note(int hostId) {
        return notes.getOrDefault(hostId, ByteBuffer.allocate(0));
    }

    @Override
    public void delivered(MessageGroup group, int senderNodeId, ByteBuffer message) {}

    @Override
    public void configurationChanged(ConfigurationChange change) {}

    @Override
    public void tokenSent() {}

    @Override
    public void sendQueueAvailable() {}

    @Override
    public void broadcast(ByteBuffer datagram, boolean loopback) {}

    @Override
    public void unicast(int nodeId, ByteBuffer datagram) {}

    @Override
    public long load() {
        return 0;
    }

    @Override
    public void store(long ringSequence) {}

    @Override
    public void storePromises(OpenPromises promises) {
        stored = Optional.of(promises);
    }

    @Override
    public Optional<OpenPromises> loadPromises() {
        return stored;
    }
}
