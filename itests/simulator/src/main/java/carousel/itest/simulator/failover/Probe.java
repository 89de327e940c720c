package carousel.itest.simulator.failover;

import carousel.api.internal.totem.ConfigurationChange;
import carousel.itest.simulator.RunObserver;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.Simulation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * Sends 20 messages per second from one node and times their delivery, like the client of {@code ./carousel bench
 * faults}. Deliveries in a ring without a majority do not end a gap.
 */
public final class Probe implements RunObserver {
    private static final long INTERVAL_MILLIS = 50;

    /** A longer gap between two deliveries is a stall. */
    public static final long STALL_MILLIS = 500;

    /** The probe begins this long before the measurement, so that the fault hits a ring with traffic. */
    private static final long LEAD_MILLIS = 2000;

    /**
     * Where a probe runs and what it sends.
     *
     * @param messageBytes the size of each message
     */
    public record Settings(int nodeId, int messageBytes) {}

    /**
     * What the probe saw.
     *
     * @param stalledShare the share of the time in gaps above half a second, from 0 to 1
     * @param members the size of the node's ring at the end
     */
    public record Result(long longestGapMillis, double stalledShare, int ringChanges, int members, double p99Millis) {
        /** Returns the worse value of each figure. */
        public Result worst(Result other) {
            return new Result(
                    Math.max(longestGapMillis, other.longestGapMillis),
                    Math.max(stalledShare, other.stalledShare),
                    Math.max(ringChanges, other.ringChanges),
                    Math.min(members, other.members),
                    Math.max(p99Millis, other.p99Millis));
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "longest gap %.2f s, stalled %.0f %%, %d ring changes, %d members at the end, p99 latency %.1f ms",
                    longestGapMillis / 1e3,
                    100 * stalledShare,
                    ringChanges,
                    members,
                    p99Millis);
        }
    }

    private final Simulation simulation;
    private final SimulatedNode node;
    private final int messageBytes;
    private final long fromMillis;
    private final long toMillis;
    private final ArrayDeque<Long> sentNanos = new ArrayDeque<>();
    private final List<Long> latencyNanos = new ArrayList<>();
    private int incarnation;
    private long lastDeliveryMillis;
    private long longestGapMillis;
    private long stalledMillis;
    private int ringChanges;
    private int members;

    /** Starts a probe that measures between two times of the simulation. */
    public Probe(Simulation simulation, Settings settings, long fromMillis, long toMillis) {
        this.simulation = simulation;
        this.fromMillis = fromMillis;
        this.toMillis = toMillis;
        node = simulation.node(settings.nodeId());
        messageBytes = settings.messageBytes();
        lastDeliveryMillis = fromMillis;
        simulation.afterMillis(Math.max(0, fromMillis - LEAD_MILLIS), this::send);
        simulation.afterMillis(toMillis, this::finish);
    }

    private void send() {
        if (simulation.nowMillis() >= toMillis) {
            return;
        }
        simulation.afterMillis(INTERVAL_MILLIS, this::send);
        if (node.isRunning()) {
            if (incarnation != node.log().incarnation) {
                incarnation = node.log().incarnation;
                sentNanos.clear();
            }
            sentNanos.add(simulation.nowNanos());
            node.send(messageBytes);
        }
    }

    /** Counts the open gap, and the undelivered messages with the time that they have waited so far. */
    private void finish() {
        endGap();
        sentNanos.forEach(sent -> latencyNanos.add(simulation.nowNanos() - sent));
        members = node.members().size();
    }

    @Override
    public void installed(SimulatedNode at, ConfigurationChange ring) {
        if (at == node && isMeasuring()) {
            ringChanges++;
        }
    }

    @Override
    public void delivered(SimulatedNode at, int senderNodeId) {
        Long sent = at == node && senderNodeId == node.id() ? sentNanos.poll() : null;
        if (sent != null && isMeasuring()) {
            latencyNanos.add(simulation.nowNanos() - sent);
            if (node.hasMajority()) {
                endGap();
            }
        }
    }

    private void endGap() {
        long gapMillis = simulation.nowMillis() - lastDeliveryMillis;
        lastDeliveryMillis = simulation.nowMillis();
        longestGapMillis = Math.max(longestGapMillis, gapMillis);
        stalledMillis += gapMillis > STALL_MILLIS ? gapMillis : 0;
    }

    private boolean isMeasuring() {
        return simulation.nowMillis() >= fromMillis && simulation.nowMillis() < toMillis;
    }

    /** Returns the measurement. It is complete once the simulation has passed the end time. */
    public Result result() {
        Collections.sort(latencyNanos);
        long p99Nanos = latencyNanos.isEmpty() ? 0 : latencyNanos.get((int) Math.ceil(0.99 * latencyNanos.size()) - 1);
        double stalledShare = (double) stalledMillis / Math.max(1, toMillis - fromMillis);
        return new Result(longestGapMillis, stalledShare, ringChanges, members, p99Nanos / 1e6);
    }
}
