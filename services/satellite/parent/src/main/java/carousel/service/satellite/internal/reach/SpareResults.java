package carousel.service.satellite.internal.reach;

import carousel.satellite.link.PeerText;
import carousel.service.satellite.internal.roster.Reach;
import carousel.service.satellite.internal.roster.Roster;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Turns the events of this parent's spare connections into its entries of the {@link ReachTable}, and decides when a
 * failed connection is retried. Use it on the event loop only.
 */
public final class SpareResults {
    /**
     * A connection that was closed on purpose counts for this long. That bridges the time until the next spare
     * connection exists, so that a move does not look like a loss of redundancy.
     */
    private static final int MEMORY_SECONDS = 15;

    private static final int FIRST_RETRY_SECONDS = 2;
    private static final int RETRY_SECONDS = 10;

    /**
     * A failure deserves a warning after this time. By then it has been retried, and the satellite's parent has noticed
     * if the satellite itself has failed.
     */
    private static final int GRACE_SECONDS = 8;

    /** The consecutive failed attempts to connect to one satellite. */
    private static final class Failure {
        String reason = "";
        boolean wasRejectedLate;
        long retryAtSeconds;

        /** For how long the failure has lasted while another parent served the satellite. */
        long ageSeconds;
    }

    private final int nodeId;
    private final Roster roster;
    private final ReachTable table;
    private final Set<Integer> confirmed = new HashSet<>();
    private final Map<Integer, Failure> failures = new HashMap<>();

    /** The time until which each connection counts that was closed on purpose. */
    private final Map<Integer, Long> remembered = new HashMap<>();

    private long nowSeconds;

    public SpareResults(int nodeId, Roster roster, ReachTable table) {
        this.nodeId = nodeId;
        this.roster = roster;
        this.table = table;
    }

    /** Advances the time by one second. */
    public void poll() {
        nowSeconds++;
        for (int satellite : List.copyOf(remembered.keySet())) {
            if (remembered.getOrDefault(satellite, 0L) <= nowSeconds) {
                forget(satellite);
            }
        }
        failures.forEach((satellite, failure) -> {
            if (isTested(satellite)) {
                failure.ageSeconds++;
            } else { // no attempt is made now, so the cause may end unnoticed
                failure.ageSeconds = 0;
                failure.retryAtSeconds = nowSeconds;
            }
        });
    }

    /** A drained parent connects only to a satellite whose successors are all drained. */
    private boolean isTested(int satellite) {
        int holder = roster.holder(satellite);
        return holder != 0 && (!roster.isDraining(nodeId) || roster.areAllDrainedExcept(holder));
    }

    /** Records that both ends have accepted a spare connection. */
    public void confirmed(int satellite) {
        failures.remove(satellite);
        remembered.remove(satellite);
        confirmed.add(satellite);
        table.setOwn(satellite, Reach.CONFIRMED);
    }

    /** Records that a spare connection was closed because it is no longer needed. */
    public void closed(int satellite) {
        if (confirmed.contains(satellite)) {
            released(satellite);
        }
    }

    /** Records that this parent has closed a working connection, as it does for a move. */
    public void released(int satellite) {
        forget(satellite);
        remembered.put(satellite, nowSeconds + MEMORY_SECONDS);
        table.setOwn(satellite, Reach.CONFIRMED);
    }

    /** Records that a connection has broken. That is no failure yet, because the satellite may have restarted. */
    public void lost(int satellite) {
        if (!failures.containsKey(satellite)) {
            forget(satellite);
        }
    }

    /** Records an attempt that failed before it was confirmed. */
    public void failed(int satellite, boolean isAuthentication, boolean wasAfterHandshake, String reason) {
        if (roster.holder(satellite) == 0) { // the fault is probably the satellite's
            lost(satellite);
            return;
        }
        confirmed.remove(satellite);
        remembered.remove(satellite);
        int delaySeconds = failures.containsKey(satellite) ? RETRY_SECONDS : FIRST_RETRY_SECONDS;
        Failure failure = failures.computeIfAbsent(satellite, _ -> new Failure());
        failure.reason = PeerText.printable(reason);
        failure.wasRejectedLate = isAuthentication && wasAfterHandshake;
        failure.retryAtSeconds = nowSeconds + delaySeconds;
        table.setOwn(satellite, isAuthentication ? Reach.AUTHENTICATION_FAILED : Reach.UNREACHABLE);
    }

    /** Records that a satellite's parent has lost it. A recent failure was then probably the satellite's. */
    public void disconnected(int satellite) {
        if (hasFailed(satellite) && !hasLastingFailure(satellite)) {
            forget(satellite);
        }
    }

    /** Makes a satellite untested. */
    public void forget(int satellite) {
        confirmed.remove(satellite);
        remembered.remove(satellite);
        failures.remove(satellite);
        table.setOwn(satellite, Reach.UNTESTED);
    }

    public boolean hasFailed(int satellite) {
        return failures.containsKey(satellite);
    }

    /** Returns whether the satellite rejected the last attempt after this end had completed its handshake. */
    public boolean wasRejectedLate(int satellite) {
        Failure failure = failures.get(satellite);
        return failure != null && failure.wasRejectedLate;
    }

    /** Returns the seconds until the next attempt is due. The result is negative if the attempt is overdue. */
    public long retryDelaySeconds(int satellite) {
        Failure failure = failures.get(satellite);
        return failure == null ? 0 : failure.retryAtSeconds - nowSeconds;
    }

    /** Returns whether the attempts have failed for long enough to deserve a warning. */
    boolean hasLastingFailure(int satellite) {
        Failure failure = failures.get(satellite);
        return failure != null && failure.ageSeconds >= GRACE_SECONDS;
    }

    /** Returns why the last attempt failed, for messages only, or null if it did not fail. */
    @Nullable
    String reason(int satellite) {
        Failure failure = failures.get(satellite);
        return failure == null ? null : failure.reason;
    }
}
