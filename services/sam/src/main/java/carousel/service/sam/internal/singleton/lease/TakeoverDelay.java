package carousel.service.sam.internal.singleton.lease;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Lease;
import carousel.service.sam.internal.singleton.placement.Resources;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tracks until when the nodes outside the supervisors' group may still run an instance. Each of them gets the stop time
 * after the last moment at which it could act as an owner:
 *
 * <ul>
 *   <li>A node that leaves the group stops renewing its guards' deadlines, so that moment is at most one lease away.
 *   <li>A quorate ring without a node shows that the node's lease has already ended (O-4).
 *   <li>A node outside the group cannot start an instance while this node stays in the group and keeps its lease. After
 *       any gap in that, all absent nodes count as having just left.
 *   <li>Without a lease, such a gap can go unnoticed, and an absent node can stay quorate for the published overlap.
 *       All absent nodes therefore get that time after each ring change.
 *   <li>A node that returns may be a copy of the machine. Its delay continues unless it has the same host id.
 * </ul>
 *
 * <p>A mount cannot be killed. For a singleton that has one, the time in which the watchdog resets the node replaces the
 * stop time. Without a lease, it counts twice, because a node that resumes from a pause just before the reset sends
 * another keepalive before it notices that it has lost quorum.
 */
public final class TakeoverDelay {
    /** Allows for scheduling delays, and for the kernel to terminate the processes. */
    private static final long KILL_MARGIN_MILLIS = 250;

    /** The clocks of two nodes may each be off by 10 %, so one can run 11/9 times as fast as the other. */
    private static final long DRIFT_PERCENT = 23;

    private final EventLoop loop;
    private final LoopTimer timer;

    /** The nodes that may have an instance. A node that was removed from the nodelist stays until the delay is over. */
    private final Set<Integer> possibleOwners = new TreeSet<>();

    /** When the instances of an absent node have exited. A node without an entry has none, apart from an overlap. */
    private final Map<Integer, Long> stoppedNanos = new HashMap<>();

    /** The host id in each node's last report, unless it has left cleanly. */
    private final Map<Integer, Long> hostIds = new HashMap<>();

    /** The nodes that the next {@link #update} treats as having joined, although they may not have been absent. */
    private Set<Integer> joined = Set.of();

    /** The entries of {@link #stoppedNanos} that nodes had when they returned. */
    private final Map<Integer, Long> beforeReturnNanos = new HashMap<>();

    /** When the instances of the host that last had a node's id before the present one have exited. */
    private final Map<Integer, Long> otherHostNanos = new HashMap<>();

    /** When the instances of nodes that were in a ring without a lease have exited. */
    private long overlapEndNanos;

    private boolean hasOverlap;

    /** The watchdog times of the singletons, whose delays the timer must signal too. */
    private Set<Long> resetTimesMillis = Set.of();

    private QuorumState quorum = QuorumState.UNDECIDED;
    private Lease lease = Lease.NOT_REQUIRED;
    private Set<Integer> group = Set.of();

    // The worst case of the quorate rings since the one in which this node last was in the group.
    private long maxMemberMillis;
    private long maxOverlapMillis;
    private boolean hadRingWithoutLease;

    /** Creates a delay that runs {@code changed} whenever {@link #awaitedNode} changes through the passing of time. */
    public TakeoverDelay(EventLoop loop, Runnable changed) {
        this.loop = loop;
        overlapEndNanos = loop.nanoTime();
        timer = loop.newTimer(() -> {
            startTimer();
            changed.run();
        });
    }

    /** Returns the delay for a node that can act as an owner for this much longer. */
    public static long millisAfter(long ownerMillis) {
        return (ownerMillis + InstanceLease.STOP_MILLIS) * (100 + DRIFT_PERCENT) / 100 + KILL_MARGIN_MILLIS;
    }

    /** Sets the values with which {@link #awaitedNode(long)} is going to be called. */
    public void setResetTimes(Set<Long> millis) {
        if (!millis.equals(resetTimesMillis)) {
            resetTimesMillis = millis;
            startTimer();
        }
    }

    /** Records that a member has confirmed that it runs no instance and starts none. Call it as the member leaves. */
    public void leftCleanly(int nodeId) {
        group = new TreeSet<>(group);
        group.remove(nodeId);
        hostIds.remove(nodeId);
    }

    /** Records the nodes that have joined the group. Call it before {@link #update}. */
    public void joined(Set<Integer> nodeIds) {
        joined = nodeIds;
    }

    /**
     * Records a member's host id, which names a state directory during one boot. A supervisor kills or reports all that
     * an earlier one with the same id has left, but knows nothing about another host.
     */
    public void reported(int nodeId, long hostId) {
        Long earlier = hostIds.put(nodeId, hostId);
        Long nanos = beforeReturnNanos.remove(nodeId);
        if (earlier != null && earlier != hostId && nanos != null) {
            otherHostNanos.merge(nodeId, nanos, TakeoverDelay::later);
            startTimer();
        }
    }

    private static long later(long oneNanos, long otherNanos) {
        return oneNanos - otherNanos > 0 ? oneNanos : otherNanos;
    }

    /** Applies the current view. {@code nextGroup} is empty while this node is not a member. */
    public void update(Set<Integer> configured, QuorumState nextQuorum, Lease nextLease, Set<Integer> nextGroup) {
        if (isConnected(quorum, group) && awaitedNode().isEmpty()) {
            possibleOwners.clear();
        }
        possibleOwners.addAll(configured);
        possibleOwners.addAll(quorum.members());
        possibleOwners.addAll(nextQuorum.members());
        possibleOwners.addAll(group);
        possibleOwners.addAll(nextGroup);
        if (nextQuorum.quorate()) {
            include(nextLease.times());
        }

        boolean isConnected = isConnected(nextQuorum, nextGroup);
        boolean hadGap = !isConnected(quorum, group) || InstanceLease.hasGap(lease, nextLease);
        long leftNanos = endOfDelay(Math.max(maxMemberMillis, maxOverlapMillis));
        (isConnected && hadGap ? possibleOwners : group).forEach(nodeId -> stoppedNanos.put(nodeId, leftNanos));
        for (int nodeId : nextGroup) {
            Long nanos = stoppedNanos.remove(nodeId);
            if (nanos != null && (joined.contains(nodeId) || !group.contains(nodeId))) {
                beforeReturnNanos.merge(nodeId, nanos, TakeoverDelay::later);
            }
        }
        joined = Set.of();

        boolean isNewRing = !nextQuorum.ring().equals(quorum.ring()) || nextLease.isRequired() != lease.isRequired();
        if (isConnected && (hadGap || isNewRing)) {
            startRing(nextLease.times());
        }
        if (isConnected && !hadRingWithoutLease) {
            long evictedNanos = endOfDelay(0);
            stoppedNanos.replaceAll((nodeId, nanos) ->
                    nextQuorum.members().contains(nodeId) || nanos - evictedNanos < 0 ? nanos : evictedNanos);
        }
        quorum = nextQuorum;
        lease = nextLease;
        group = nextGroup;
        startTimer();
    }

    private static boolean isConnected(QuorumState quorum, Set<Integer> group) {
        return quorum.quorate() && !group.isEmpty();
    }

    private void include(FailoverTimes times) {
        // With two_node, an absent node may be running in a partition that this node has yet to detect.
        long memberMillis = times.guarantee() == Guarantee.NONE ? times.failoverMillis() : times.leaseMillis();
        maxMemberMillis = Math.max(maxMemberMillis, memberMillis);
        if (times.guarantee() == Guarantee.TIMEOUTS) {
            maxOverlapMillis = Math.max(maxOverlapMillis, times.overlapMillis());
        }
        hadRingWithoutLease |= times.guarantee() != Guarantee.LEASE;
    }

    private void startRing(FailoverTimes times) {
        long endNanos = endOfDelay(maxOverlapMillis);
        if (hadRingWithoutLease && endNanos - overlapEndNanos > 0) {
            overlapEndNanos = endNanos;
            hasOverlap = true;
        }
        maxMemberMillis = 0;
        maxOverlapMillis = 0;
        hadRingWithoutLease = false;
        include(times);
    }

    private long endOfDelay(long ownerMillis) {
        return loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisAfter(ownerMillis));
    }

    /** Returns an absent node that may still run an instance of any singleton, or empty if all delays are over. */
    public Optional<Integer> awaitedNode() {
        return awaitedNode(resetTimesMillis.stream().max(Long::compare).orElse(0L));
    }

    /** Returns an absent node that may still run an instance of a singleton with this {@link Resources#resetMillis}. */
    public Optional<Integer> awaitedNode(long resetMillis) {
        return possibleOwners.stream()
                .filter(nodeId -> remainingNanos(nodeId, resetMillis) > 0)
                .findFirst();
    }

    private long remainingNanos(int nodeId, long resetMillis) {
        Long other = otherHostNanos.get(nodeId);
        long releaseNanos = beyondStopNanos(lease.isRequired() ? resetMillis : 2 * resetMillis);
        return Math.max(
                other == null ? 0 : other + releaseNanos - loop.nanoTime(),
                group.contains(nodeId) ? 0 : whileAbsentNanos(nodeId, resetMillis));
    }

    private long whileAbsentNanos(int nodeId, long resetMillis) {
        long nowNanos = loop.nanoTime();
        Long stopped = stoppedNanos.get(nodeId);
        return Math.max(
                hasOverlap ? overlapEndNanos + beyondStopNanos(2 * resetMillis) - nowNanos : 0,
                stopped == null ? 0 : stopped + beyondStopNanos(resetMillis) - nowNanos);
    }

    private static long beyondStopNanos(long releaseMillis) {
        long millis = Math.max(0, releaseMillis - InstanceLease.STOP_MILLIS);
        return TimeUnit.MILLISECONDS.toNanos(millis * (100 + DRIFT_PERCENT) / 100);
    }

    private void startTimer() {
        Stream.concat(Stream.of(0L), resetTimesMillis.stream())
                .flatMap(resetMillis -> possibleOwners.stream().map(nodeId -> remainingNanos(nodeId, resetMillis)))
                .filter(nanos -> nanos > 0)
                .min(Long::compare)
                .ifPresent(timer::start);
    }
}
