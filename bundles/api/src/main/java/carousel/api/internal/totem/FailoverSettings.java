package carousel.api.internal.totem;

import carousel.api.totem.TotemSettings;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The settings for fast token retransmission, fast eviction and quarantine (totem-protocol 22). Instances are immutable.
 *
 * @param enabled false for Corosync's membership and times, without the lease
 * @param baseTokenMillis {@code totem.token} without the coefficient, from which the other times are derived
 * @param evictionMillis how long a member must be unresponsive before it is evicted; at least {@code baseTokenMillis}
 * @param quarantineMillis how long the links of a quarantined node must be healthy; 0 disables quarantine
 * @param votes the votes of every configured node, by node id. {@link Totem#setVotes} replaces these votes and the next
 *     two settings
 * @param expectedVotes the votes of the whole cluster, including a quorum device. More than half of them are a majority
 * @param hasTieBreaker whether a partition without a majority can be quorate, for example through a quorum device
 * @param interruptionMillis the longest interruption of the network that the lease must outlast; from {@code
 *     baseTokenMillis} to {@code evictionMillis}
 * @param retransmitsEarly whether a late token is retransmitted early, and makes the links probe their paths
 */
public record FailoverSettings(
        boolean enabled,
        long baseTokenMillis,
        long evictionMillis,
        long quarantineMillis,
        Map<Integer, Integer> votes,
        int expectedVotes,
        boolean hasTieBreaker,
        long interruptionMillis,
        boolean retransmitsEarly) {

    /** The default of {@code totem.quarantine_time}. */
    public static final long DEFAULT_QUARANTINE_MILLIS = 10_000;

    private static final long MIN_RENEWAL_AND_MARGIN_MILLIS = 320;

    /**
     * Disables fast retransmission, fast eviction and quarantine, which gives Corosync's exact timing. A ring member
     * starts with these settings.
     */
    public static final FailoverSettings OFF = new FailoverSettings(false, 0, 0, 0, Map.of(), 0);

    /**
     * Validates the settings and makes an immutable copy of {@code votes}.
     *
     * @throws IllegalArgumentException if the eviction time is shorter than the token timeout, or the interruption is
     *     not between these two
     */
    public FailoverSettings {
        if (evictionMillis < baseTokenMillis) {
            throw new IllegalArgumentException("The eviction time is " + evictionMillis
                    + " ms, but must be at least the token timeout of " + baseTokenMillis + " ms");
        }
        if (interruptionMillis < baseTokenMillis || interruptionMillis > evictionMillis) {
            throw new IllegalArgumentException("The tolerated interruption is " + interruptionMillis + " ms, expected "
                    + baseTokenMillis + " to " + evictionMillis + " ms");
        }
        votes = Map.copyOf(votes);
    }

    /** Creates settings that retransmit early if they are enabled. */
    public FailoverSettings(
            boolean enabled,
            long baseTokenMillis,
            long evictionMillis,
            long quarantineMillis,
            Map<Integer, Integer> votes,
            int expectedVotes,
            boolean hasTieBreaker,
            long interruptionMillis) {
        this(
                enabled,
                baseTokenMillis,
                evictionMillis,
                quarantineMillis,
                votes,
                expectedVotes,
                hasTieBreaker,
                interruptionMillis,
                enabled);
    }

    /** Creates settings whose lease outlasts every interruption that is shorter than the eviction time. */
    public FailoverSettings(
            boolean enabled,
            long baseTokenMillis,
            long evictionMillis,
            long quarantineMillis,
            Map<Integer, Integer> votes,
            int expectedVotes,
            boolean hasTieBreaker) {
        this(
                enabled,
                baseTokenMillis,
                evictionMillis,
                quarantineMillis,
                votes,
                expectedVotes,
                hasTieBreaker,
                evictionMillis);
    }

    /** Creates settings for a cluster in which only a majority is quorate. */
    public FailoverSettings(
            boolean enabled,
            long baseTokenMillis,
            long evictionMillis,
            long quarantineMillis,
            Map<Integer, Integer> votes,
            int expectedVotes) {
        this(enabled, baseTokenMillis, evictionMillis, quarantineMillis, votes, expectedVotes, false);
    }

    /** Returns the settings of {@code failure_detection: adaptive} for a cluster in which every node has one vote. */
    public static FailoverSettings defaults(long baseTokenMillis, Collection<Integer> nodeIds) {
        Map<Integer, Integer> votes = nodeIds.stream().collect(Collectors.toMap(id -> id, id -> 1));
        return new FailoverSettings(
                true, baseTokenMillis, baseTokenMillis, DEFAULT_QUARANTINE_MILLIS, votes, votes.size());
    }

    /**
     * Returns a copy with the times of {@code failure_detection: tolerant}. A daemon evicts a member after its token and
     * consensus timeouts. It survives only a shorter interruption of the network, if that makes its links time out,
     * because a link then needs at least two pongs before it carries data again.
     *
     * @param pingIntervalMillis the shortest {@code knet_ping_interval}; by default, a quarter of the token timeout
     * @param pingTimeoutMillis the longest {@code knet_ping_timeout}; by default, half the token timeout
     */
    public FailoverSettings tolerant(TotemSettings totem, long pingIntervalMillis, long pingTimeoutMillis) {
        long daemonMillis = totem.tokenMillis() + totem.consensusMillis();
        // A lease that is counted for the daemon's time loses its renewal interval and the margin for probes.
        long lostMillis = Math.min(pingIntervalMillis, Math.max(baseTokenMillis / 4, MIN_RENEWAL_AND_MARGIN_MILLIS));
        long survivedMillis = Math.max(daemonMillis - lostMillis, Math.max(pingTimeoutMillis, baseTokenMillis));
        return new FailoverSettings(
                enabled,
                baseTokenMillis,
                daemonMillis,
                quarantineMillis,
                votes,
                expectedVotes,
                hasTieBreaker,
                Math.min(survivedMillis, daemonMillis),
                retransmitsEarly);
    }

    /**
     * Returns a copy that has Corosync's membership and times, but retransmits early. Its eviction time only limits the
     * wait for the promises of a previous process that had the lease.
     */
    public FailoverSettings onlyEarlyRetransmission() {
        return new FailoverSettings(
                false,
                baseTokenMillis,
                evictionMillis,
                0,
                votes,
                expectedVotes,
                hasTieBreaker,
                interruptionMillis,
                true);
    }
}
