package carousel.itest.simulator.plan;

import carousel.api.totem.TotemSettings;
import carousel.itest.simulator.failover.Probe;
import java.util.Locale;

/**
 * The standard faults, with what a ring of Carousel nodes must achieve under each with adaptive times. {@link
 * ShapeWriter} turns them into the lines of a scenario.
 */
public enum FaultShape {
    POWEROFF(5000, RingChanges.ONE),
    LOWEST(5000, RingChanges.ONE),
    TWO(5000, RingChanges.ONE),
    SPLIT(5000, RingChanges.ONE),
    CRASH(5000, RingChanges.ONE),
    DEAF(5000, RingChanges.ONE),
    MUTE(5000, RingChanges.ONE),
    PAIR(2000, RingChanges.NONE),
    ONEWAY(2000, RingChanges.NONE),
    BRIDGE(2000, RingChanges.NONE),
    LOSSY_PAIR(2000, RingChanges.NONE),
    LARGE(5000, RingChanges.NONE),
    LARGE_NODE(5000, RingChanges.ANY),
    NO_DATA_IN(5000, RingChanges.ANY),
    NO_DATA_OUT(5000, RingChanges.ANY),
    NO_BULK(5000, RingChanges.ANY),
    FLAP(5000, RingChanges.ANY),
    LOSSY(5000, RingChanges.ANY),
    LOSSY_BULK(5000, RingChanges.ANY),
    SLOW(6500, RingChanges.ANY),
    // The second victim cannot be evicted before a lease of its own has ended. Two promises take 9166 ms.
    IN_GATHER(9500, RingChanges.ANY),
    IN_COMMIT(9500, RingChanges.ANY),
    IN_RECOVERY(9500, RingChanges.ANY),
    PAUSE(3000, RingChanges.NONE),
    STUTTER(3000, RingChanges.NONE),
    LONG_PAUSE(5000, RingChanges.ANY),
    PAUSE_CUT(5000, RingChanges.ONE),
    SUSPEND(5000, RingChanges.ANY),
    FREEZE(5000, RingChanges.ANY),
    REJECT(5000, RingChanges.ONE),
    REJECT_IN(5000, RingChanges.ONE),
    REJECT_LINK(2000, RingChanges.NONE),
    REJECT_LAST(5000, RingChanges.ONE),
    DRIFT(5000, RingChanges.ONE),
    // The second fault has a timeout of its own here too.
    MERGE_CUT(9500, RingChanges.ANY),
    RESTART_CUT(9500, RingChanges.ANY),
    BLINK(3000, RingChanges.NONE),
    // No ring delivers during an outage, so the only requirement is that all nodes return (property W-9).
    SWITCH(0, RingChanges.ALL_RETURN),
    // The ring is as slow as its nodes, so the only requirement is that no node is evicted (property W-1).
    BUSY_NODE(0, RingChanges.NO_EVICTION),
    BUSY_MOST(0, RingChanges.NO_EVICTION),
    BUSY_ALL(0, RingChanges.NO_EVICTION),
    UNPLUG(2000, RingChanges.NONE),
    DISABLE(200, RingChanges.NONE),
    LOSS1(2000, RingChanges.NONE),
    LOSS5(2000, RingChanges.NONE);

    private static final double MAX_STALLED_SHARE = 0.2;
    private static final double MAX_LATENCY_RATIO = 0.1;
    private static final double MAX_TOLERANT_RATIO = 1.25;

    private enum RingChanges {
        NONE,
        ONE,
        NO_EVICTION,
        ALL_RETURN,
        ANY
    }

    private final long maxGapMillis;
    private final RingChanges ringChanges;

    FaultShape(long maxGapMillis, RingChanges ringChanges) {
        this.maxGapMillis = maxGapMillis;
        this.ringChanges = ringChanges;
    }

    /** Returns whether a majority of a cluster of this size survives the fault. */
    public boolean fits(int nodeCount) {
        return switch (this) {
            case TWO, SPLIT, IN_GATHER, IN_COMMIT, IN_RECOVERY -> nodeCount >= 5;
            default -> nodeCount >= 3;
        };
    }

    /** Returns whether the requirement is a latency, relative to that with Corosync's timing. */
    public boolean comparesLatency() {
        return this == LOSS1 || this == LOSS5;
    }

    boolean needsTwoLinks() {
        return this == UNPLUG || this == DISABLE || this == REJECT_LINK || this == REJECT_LAST;
    }

    /** Returns whether the fault consists of several outages, and therefore needs more time in a random scenario. */
    boolean hasSeveralOutages() {
        return this == BLINK || this == SWITCH || this == MERGE_CUT;
    }

    boolean needsLargeMessages() {
        return this == LARGE || this == LARGE_NODE || this == NO_BULK;
    }

    /**
     * Returns whether a measurement meets the requirement.
     *
     * @param corosyncP99Millis the latency with Corosync's timing; used only if {@link #comparesLatency}
     */
    public boolean isMetBy(Probe.Result result, double corosyncP99Millis) {
        boolean isFast = comparesLatency()
                ? result.p99Millis() <= MAX_LATENCY_RATIO * corosyncP99Millis
                : result.longestGapMillis() <= maxGapMillis && result.stalledShare() <= MAX_STALLED_SHARE;
        return switch (ringChanges) {
            case NONE -> isFast && result.ringChanges() == 0;
            case ONE -> isFast && result.ringChanges() == 1;
            case NO_EVICTION, ALL_RETURN -> true; // A miss would have ended the run with a violation.
            case ANY -> isFast;
        };
    }

    /** Returns whether nodes with tolerant times meet their requirement, which is relative to Corosync's timing. */
    public boolean isTolerable(Probe.Result result, Probe.Result corosync, TotemSettings settings) {
        // A join makes daemons skip the token timeout, while the victim is still quorate. The lease cannot allow that.
        long corosyncMillis = this == RESTART_CUT
                ? ShapeWriter.SECOND_FAULT_MILLIS + settings.tokenMillis() + settings.consensusMillis()
                : corosync.longestGapMillis();
        return result.longestGapMillis() <= Math.max(Probe.STALL_MILLIS, MAX_TOLERANT_RATIO * corosyncMillis);
    }

    /** Describes the requirement for tolerant times. */
    public String tolerantRequirement() {
        return MAX_TOLERANT_RATIO + " of Corosync's " + (this == RESTART_CUT ? "timeouts" : "gap");
    }

    /** Describes the requirement for adaptive times. */
    public String requirement() {
        String time = comparesLatency() ? "0.1 of Corosync's p99" : maxGapMillis / 1e3 + " s";
        return switch (ringChanges) {
            case NONE -> time + ", no change";
            case ONE -> time + ", 1 change";
            case NO_EVICTION -> "no eviction";
            case ALL_RETURN -> "all nodes return";
            case ANY -> time + ", 20 %";
        };
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
