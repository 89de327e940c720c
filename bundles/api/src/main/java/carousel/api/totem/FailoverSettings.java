package carousel.api.totem;

import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The settings for fast token retransmission, fast eviction and quarantine (totem-protocol 22). Instances are immutable.
 *
 * @param enabled false for Corosync's exact timing; the other settings are then unused
 * @param baseTokenMillis {@code totem.token} without the coefficient, from which the other times are derived
 * @param evictionMillis how long a member must be unresponsive before it is evicted; at least {@code baseTokenMillis}
 * @param quarantineMillis how long the links of a quarantined node must be healthy; 0 disables quarantine
 * @param votes the votes of every configured node, by node id. {@link Totem#setVotes} replaces these votes and the next
 *     two settings
 * @param expectedVotes the votes of the whole cluster, including a quorum device. More than half of them are a majority
 * @param hasTieBreaker whether a partition without a majority can be quorate, for example through a quorum device
 */
public record FailoverSettings(
        boolean enabled,
        long baseTokenMillis,
        long evictionMillis,
        long quarantineMillis,
        Map<Integer, Integer> votes,
        int expectedVotes,
        boolean hasTieBreaker) {

    /** The default of {@code totem.quarantine_time}. */
    public static final long DEFAULT_QUARANTINE_MILLIS = 10_000;

    /**
     * Disables fast retransmission, fast eviction and quarantine, which gives Corosync's exact timing. A ring member
     * starts with these settings.
     */
    public static final FailoverSettings OFF = new FailoverSettings(false, 0, 0, 0, Map.of(), 0);

    /**
     * Validates the settings and makes an immutable copy of {@code votes}.
     *
     * @throws IllegalArgumentException if the eviction time is shorter than the token timeout
     */
    public FailoverSettings {
        if (evictionMillis < baseTokenMillis) {
            throw new IllegalArgumentException("The eviction time is " + evictionMillis
                    + " ms, but must be at least the token timeout of " + baseTokenMillis + " ms");
        }
        votes = Map.copyOf(votes);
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

    /** Returns the default settings for a cluster in which every node has one vote. */
    public static FailoverSettings defaults(long baseTokenMillis, Collection<Integer> nodeIds) {
        Map<Integer, Integer> votes = nodeIds.stream().collect(Collectors.toMap(id -> id, id -> 1));
        return new FailoverSettings(
                true, baseTokenMillis, baseTokenMillis, DEFAULT_QUARANTINE_MILLIS, votes, votes.size());
    }
}
