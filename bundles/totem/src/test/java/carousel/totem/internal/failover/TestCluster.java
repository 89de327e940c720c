package carousel.totem.internal.failover;

import static java.util.Objects.requireNonNull;

import carousel.api.internal.knet.Connectivity;
import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.internal.totem.FailoverSettings;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.RingStore;
import carousel.api.internal.totem.Totem;
import carousel.api.internal.totem.TotemListener;
import carousel.api.internal.totem.TotemNetwork;
import carousel.api.knet.PeerKind;
import carousel.api.knet.Route;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.api.totem.TotemSettings;
import carousel.api.totem.Votes;
import carousel.itest.doubles.ManualLoop;
import carousel.totem.internal.TotemComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Ring members in manual time, on a network whose link layer knows every fault exactly. The token timeout is 3 s. */
final class TestCluster {
    private static final int STEP_MILLIS = 2;
    private static final int REPORT_MILLIS = 100;

    private final List<Member> members = new ArrayList<>();
    private long nowMillis;

    /** Forms a ring of the nodes 1 to {@code size}, of which the given ones behave like Corosync daemons. */
    TestCluster(int size, Integer... daemons) {
        IntStream.rangeClosed(1, size)
                .forEach(id -> members.add(new Member(
                        id, 3000 + 650L * (size - 2), !Set.of(daemons).contains(id))));
        members.forEach(Member::start);
        runMillis(5000);
    }

    /** Returns one vote for each node. */
    Votes votes(Votes.Rule rule) {
        Map<Integer, Long> byNode = members.stream().collect(Collectors.toMap(member -> member.id, member -> 1L));
        return new Votes(rule, byNode, members.size() / 2 + 1, 0);
    }

    void setRule(Votes.Rule rule) {
        members.forEach(member -> member.totem.setVotes(votes(rule)));
    }

    /** Gives these nodes the times of {@code failure_detection: tolerant}, as a reload does. */
    void makeTolerant(int... ids) {
        long tokenMillis = 3000 + 650L * (members.size() - 2);
        for (int id : ids) {
            node(id).totem
                    .setFailover(FailoverSettings.defaults(
                                    3000,
                                    members.stream().map(member -> member.id).toList())
                            .tolerant(TotemSettings.defaults(id, tokenMillis), tokenMillis / 4, tokenMillis / 2));
        }
    }

    /** Replaces a node by a new process that has only its stored ring sequence, and fast times. */
    void restart(int id) {
        Member old = node(id);
        old.totem.close();
        Member next = new Member(id, 3000 + 650L * (members.size() - 2), true);
        next.storedSequence = old.storedSequence;
        members.set(id - 1, next);
        next.start();
    }

    Member node(int id) {
        return members.get(id - 1);
    }

    void runMillis(long millis) {
        for (long end = nowMillis + millis; nowMillis < end; nowMillis += STEP_MILLIS) {
            members.forEach(Member::step);
            checkQuorum();
        }
    }

    /** Checks the invariant of the lease in every step of every test. */
    private void checkQuorum() {
        for (Member older : members) {
            for (Member newer : members) {
                if (older.isLeased()
                        && !older.hasMissedTime
                        && older.isQuorate()
                        && newer.ringId.sequence() > older.ringId.sequence()
                        && newer.ring.size() > members.size() / 2
                        && !newer.ring.contains(older.id)) {
                    throw new AssertionError("Node " + older.id + " is quorate after the ring " + newer.ring);
                }
            }
            older.hasLostQuorum |= !older.isQuorate();
        }
    }

    /** Returns the time until the condition holds, and fails if that takes more than a minute. */
    long millisUntil(BooleanSupplier condition) {
        long start = nowMillis;
        while (!condition.getAsBoolean()) {
            if (nowMillis - start > 60_000) {
                throw new AssertionError("The condition did not hold within 60 s");
            }
            runMillis(STEP_MILLIS);
        }
        return nowMillis - start;
    }

    /** Returns the time until a node's ring has this many members. */
    long millisUntilSize(int nodeId, int size) {
        return millisUntil(() -> node(nodeId).ring.size() == size);
    }

    /** One node, which is also its own link layer. */
    @SuppressWarnings("TimeUnitConversionChecker") // the constant is a whole number of the larger unit
    final class Member implements TotemListener, TotemNetwork, RingStore, Connectivity {
        final Totem totem;
        final List<List<Integer>> rings = new ArrayList<>();
        List<Integer> ring = List.of();
        RingId ringId = RingId.NONE;
        Lease lease = Lease.NOT_REQUIRED;

        /** Set whenever the node is not quorate. */
        boolean hasLostQuorum;

        /** Whether the node appears to its peers as one without the lease. */
        boolean lacksLease;

        boolean isCut;
        boolean isCutPlanned;
        boolean isPaused;

        /** Whether the node's pauses are suspends of its host. */
        boolean isSuspended;

        /** Whether the node's pauses stop all its clocks, as a hypervisor does. The invariant then does not hold. */
        boolean hasMissedTime;

        /** Whether pongs to this node are lost. Its link layer still finds its peers responsive. */
        boolean arePongsLost;

        boolean areReportsLost;
        boolean areDatagramsLost;

        /** The node from which nothing arrives, or 0. */
        int deafTo;

        /** Replaces the note that the node publishes, unless it is empty. */
        ByteBuffer forcedNote = ByteBuffer.allocate(0);

        long roundTripMillis;
        int lossPercent;

        /** Whether datagrams to this node are lost. Pongs and reports still arrive. */
        boolean isDeafToDatagrams;

        private final int id;
        private final boolean isCapable;
        private final ManualLoop loop = new ManualLoop();
        private @Nullable HeartbeatUser user;
        private long storedSequence;
        private long resumedAtMillis = -1;
        private long plannedOutageAtMillis = -1;
        private final Map<List<Integer>, Long> reportedSilenceNanos = new HashMap<>();
        private final List<Runnable> inbox = new ArrayList<>();
        private final Map<Integer, Long> answeredAtMillis = new HashMap<>();
        private final Map<Integer, Long> noteAtMillis = new HashMap<>();
        private final Map<Integer, ByteBuffer> notes = new HashMap<>();
        private ByteBuffer ownNote = ByteBuffer.allocate(0);

        Member(int id, long tokenMillis, boolean isCapable) {
            this.id = id;
            this.isCapable = isCapable;
            loop.sleepMillis(nowMillis);
            totem = new TotemComponent().open(TotemSettings.defaults(id, tokenMillis), loop, this, this, this);
        }

        private void start() {
            if (isCapable) {
                totem.setFailover(FailoverSettings.defaults(
                        3000, members.stream().map(member -> member.id).toList()));
            }
            totem.setVotes(votes(Votes.Rule.MAJORITY));
            totem.start();
        }

        boolean isLeased() {
            return lease.isRequired();
        }

        boolean isQuorate() {
            return ring.size() > members.size() / 2
                    && lease.afterSuspend(loop.suspendedNanos()).covers(ringId, loop.nanoTime());
        }

        private void step() {
            if (isCut && isCutPlanned) {
                plannedOutageAtMillis = nowMillis;
            }
            if (isPaused) {
                if (isSuspended) {
                    loop.suspendMillis(STEP_MILLIS);
                } else if (!hasMissedTime) {
                    loop.sleepMillis(STEP_MILLIS);
                    resumedAtMillis = nowMillis;
                }
                return;
            }
            for (Member peer : members) {
                if (peer != this && !isCut && !peer.isCut && !peer.isPaused && peer.id != deafTo) {
                    answeredAtMillis.put(peer.id, nowMillis);
                    if (nowMillis % REPORT_MILLIS == 0 && !peer.areReportsLost) {
                        members.forEach(other ->
                                reportedSilenceNanos.put(List.of(peer.id, other.id), peer.unansweredNanos(other.id)));
                        notes.put(peer.id, peer.forcedNote.hasRemaining() ? peer.forcedNote : peer.ownNote);
                        noteAtMillis.put(peer.id, nowMillis);
                        totem.connectivityChanged();
                    }
                }
            }
            if (isCapable && nowMillis % TimeUnit.NANOSECONDS.toMillis(HeartbeatUser.HEARTBEAT_NANOS) == 0) {
                requireNonNull(user).heartbeat();
            }
            List<Runnable> arrived = List.copyOf(inbox);
            inbox.clear();
            arrived.forEach(Runnable::run);
            loop.advanceMillis(STEP_MILLIS);
        }

        @Override
        public void broadcast(ByteBuffer datagram, boolean loopback) {
            members.stream().filter(peer -> loopback || peer != this).forEach(peer -> unicast(peer.id, datagram));
        }

        @Override
        public void unicast(int nodeId, ByteBuffer datagram) {
            Member target = node(nodeId);
            if (target == this
                    || (!isCut
                            && !target.isCut
                            && !areDatagramsLost
                            && !target.isDeafToDatagrams
                            && target.deafTo != id)) {
                ByteBuffer copy = copy(datagram);
                target.inbox.add(() -> target.totem.received(id, copy));
            }
        }

        private static ByteBuffer copy(ByteBuffer bytes) {
            return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
        }

        @Override
        public Connectivity connectivity() {
            return this;
        }

        @Override
        public boolean isCapable(int hostId) {
            return node(hostId).isCapable;
        }

        @Override
        public PeerKind kind(int hostId) {
            return isCapable(hostId) ? PeerKind.CAROUSEL : PeerKind.COROSYNC;
        }

        @Override
        public void setHeartbeatUser(HeartbeatUser heartbeatUser) {
            user = heartbeatUser;
        }

        @Override
        public boolean hasHeartbeatUser(int hostId) {
            return isCapable(hostId) && !node(hostId).lacksLease;
        }

        @Override
        public void probeAll() {
            members.stream().filter(peer -> peer != this).forEach(peer -> ping(peer.id));
        }

        @Override
        public void ping(int hostId) {
            Member peer = node(hostId);
            long pingNanos = loop.nanoTime();
            if (!isCapable || !hasHeartbeatUser(hostId) || !reaches(peer)) {
                return;
            }
            peer.inbox.add(() -> {
                ByteBuffer pong = ByteBuffer.allocate(HeartbeatUser.DATA_BYTES);
                requireNonNull(peer.user).writePong(id, pong, 0);
                if (peer.reaches(this) && !arePongsLost) {
                    inbox.add(() -> requireNonNull(user).readPong(hostId, pingNanos, pong, 0));
                }
            });
        }

        private boolean reaches(Member peer) {
            return !isCut && !peer.isCut && peer.deafTo != id;
        }

        @Override
        public boolean isSuspect(int hostId) {
            return isLossy(hostId) || unansweredNanos(hostId) > TimeUnit.MILLISECONDS.toNanos(100);
        }

        @Override
        public boolean isLossy(int hostId) {
            return lossPercent(hostId) >= 10;
        }

        @Override
        public void leaseChanged(Lease next) {
            lease = next;
        }

        @Override
        public Route route(int hostId) {
            return Route.DIRECT;
        }

        @Override
        public long unansweredNanos(int hostId) {
            return TimeUnit.MILLISECONDS.toNanos(nowMillis - answeredAtMillis.getOrDefault(hostId, nowMillis));
        }

        @Override
        public long unansweredWallNanos(int hostId) {
            return unansweredNanos(hostId);
        }

        @Override
        public long roundTripNanos(int hostId) {
            return TimeUnit.MILLISECONDS.toNanos(roundTripMillis + node(hostId).roundTripMillis);
        }

        @Override
        public int lossPercent(int hostId) {
            return Math.max(lossPercent, node(hostId).lossPercent);
        }

        @Override
        public long sinceOwnPauseNanos() {
            return resumedAtMillis < 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(nowMillis - resumedAtMillis);
        }

        @Override
        public long sincePlannedOutageNanos(int hostId) {
            long atMillis = Math.max(plannedOutageAtMillis, node(hostId).plannedOutageAtMillis);
            return atMillis < 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(nowMillis - atMillis);
        }

        @Override
        public long reportAgeNanos(int observerId, int hostId) {
            return noteAgeNanos(observerId);
        }

        @Override
        public long reportedUnansweredNanos(int observerId, int hostId) {
            return reportedSilenceNanos.getOrDefault(List.of(observerId, hostId), 0L);
        }

        @Override
        public void publish(ByteBuffer note) {
            ownNote = copy(note);
        }

        @Override
        public ByteBuffer note(int hostId) {
            return notes.getOrDefault(hostId, ByteBuffer.allocate(0));
        }

        @Override
        public long noteAgeNanos(int hostId) {
            return TimeUnit.MILLISECONDS.toNanos(nowMillis - noteAtMillis.getOrDefault(hostId, 0L));
        }

        @Override
        public void configurationChanged(ConfigurationChange change) {
            if (change.kind() == ConfigurationChange.Kind.REGULAR) {
                ring = change.members();
                ringId = change.ring();
                rings.add(ring);
                totem.synchronised();
            }
        }

        @Override
        public void delivered(MessageGroup group, int senderNodeId, ByteBuffer message) {}

        @Override
        public void tokenSent() {}

        @Override
        public void sendQueueAvailable() {}

        @Override
        public void failed(Throwable cause) {
            throw new AssertionError(cause);
        }

        @Override
        public long load() {
            return storedSequence;
        }

        @Override
        public void store(long ringSequence) {
            storedSequence = ringSequence;
        }
    }
}
