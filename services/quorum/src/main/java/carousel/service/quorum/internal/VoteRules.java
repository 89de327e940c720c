package carousel.service.quorum.internal;

import carousel.api.config.QuorumConfiguration;
import carousel.api.config.QuorumConfiguration.TieBreakerNode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The rules for counting votes, derived from the current configuration and the startup settings (config reference 4.4
 * and 4.5, services reference 4.1 and 4.4). They are recomputed on each reload, in the same order as in Corosync.
 *
 * @param start the settings that are fixed at startup
 * @param votes null if a reload leaves all votes unchanged because the file conflicts with the startup settings
 * @param twoNode {@code two_node}
 * @param waitForAll {@code wait_for_all}, or the default implied by {@code two_node}
 * @param tieBreaker null if neither half wins an even split
 * @param device the quorum device settings
 */
record VoteRules(
        StartRules start,
        @Nullable Votes votes,
        boolean twoNode,
        boolean waitForAll,
        @Nullable TieBreakerNode tieBreaker,
        Device device) {

    /**
     * The configured votes.
     *
     * @param own this node's votes
     * @param expected the cluster's expected votes
     * @param device the quorum device's votes; 0 without a device; null if the file does not determine them and they
     *     stay unchanged
     */
    record Votes(long own, long expected, @Nullable Long device) {}

    /**
     * The quorum device settings. They also apply to a device that registers without being configured.
     *
     * @param timeoutMillis the time within which the device must poll again
     * @param syncTimeoutMillis how long the synchronisation after a ring change waits for the device
     * @param wasConfigured whether corosync.conf has configured a device at any time since startup
     * @param disabled whether devices may not register or vote, because the most recently configured device conflicted
     *     with other quorum settings
     */
    record Device(long timeoutMillis, long syncTimeoutMillis, boolean wasConfigured, boolean disabled) {
        private static final Device UNCONFIGURED = new Device(10_000, 30_000, false, false);
    }

    /**
     * Returns the rules at startup. Disables conflicting settings that do not prevent the start.
     *
     * @param warnings receives Corosync's message for each disabled setting
     */
    static VoteRules of(QuorumConfiguration quorum, int nodeId, Consumer<String> warnings) {
        return of(StartRules.of(quorum, warnings), Device.UNCONFIGURED, quorum, nodeId, false, warnings);
    }

    /**
     * Returns the rules after a reload. Reports and disables conflicting settings.
     *
     * @param problems receives Corosync's message for each conflict
     */
    VoteRules reloaded(QuorumConfiguration quorum, int nodeId, boolean deviceRegistered, Consumer<String> problems) {
        return of(start, device, quorum, nodeId, deviceRegistered, problems);
    }

    VoteRules withoutLastManStanding() {
        return new VoteRules(start.withoutLastManStanding(), votes, twoNode, waitForAll, tieBreaker, device);
    }

    private static VoteRules of(
            StartRules start,
            Device deviceBefore,
            QuorumConfiguration quorum,
            int nodeId,
            boolean deviceRegistered,
            Consumer<String> problems) {
        DeviceConflicts conflicts = new DeviceConflicts(quorum, problems);
        boolean twoNode = quorum.twoNode() && !conflicts.overridesTwoNode(deviceRegistered);
        boolean waitForAll = start.waitForAll() == null ? twoNode : start.waitForAll();
        TieBreakerNode tieBreaker = start.tieBreaker();
        if (twoNode && tieBreaker != null) {
            problems.accept("two_node and auto_tie_breaker are both specified but are not compatible.");
            problems.accept("two_node has been disabled, please fix your corosync.conf");
            twoNode = false; // wait_for_all, which two_node implied, stays on
        }
        if (tieBreaker != null && !waitForAll && sum(quorum) % 2 != 0) {
            if (start.lastManStanding()) {
                problems.accept("auto_tie_breaker is set, the cluster has an odd number of nodes");
                problems.accept(
                        "and last_man_standing is also set. All votes stay as they are until wait_for_all is set,"
                                + " or the number of nodes is even");
                return new VoteRules(
                        start, null, false, false, tieBreaker, device(quorum, deviceBefore, conflicts.any()));
            }
            problems.accept("auto_tie_breaker is set and the cluster has an odd number of nodes.");
            problems.accept("wait_for_all needs to be set for this configuration but it is missing");
            problems.accept("Therefore auto_tie_breaker has been disabled. Please fix your corosync.conf");
            tieBreaker = null;
        }
        conflicts.check(start, tieBreaker != null);
        return new VoteRules(
                start,
                votes(quorum, nodeId),
                twoNode,
                waitForAll,
                tieBreaker,
                device(quorum, deviceBefore, conflicts.any()));
    }

    private static Device device(QuorumConfiguration quorum, Device before, boolean disabled) {
        QuorumConfiguration.Device device = quorum.device();
        return device == null ? before : new Device(device.timeoutMillis(), device.syncTimeoutMillis(), true, disabled);
    }

    private static Votes votes(QuorumConfiguration quorum, int nodeId) {
        long own = quorum.nodeVotes().getOrDefault(nodeId, quorum.votes());
        long sum = sum(quorum);
        Long explicit = quorum.expectedVotes();
        QuorumConfiguration.Device device = quorum.device();
        if (device == null || device.votes() != null) {
            // The expected votes do not include the device's configured votes yet. They are added when the votes are
            // first counted.
            return new Votes(
                    own, explicit == null ? capped(sum) : explicit, device == null ? Long.valueOf(0) : device.votes());
        }
        boolean followsFromNodes = explicit == null && sum == quorum.nodeVotes().size();
        if (!followsFromNodes) {
            return new Votes(own, explicit == null ? capped(sum) : explicit, null);
        }
        return new Votes(own, capped(2 * sum - 1), sum - 1);
    }

    /** Returns the sum of the votes in the nodelist. */
    static long sum(QuorumConfiguration quorum) {
        return quorum.nodeVotes().values().stream().mapToLong(Long::longValue).sum();
    }

    /** Caps votes at the 32 bits that they have on the wire. */
    private static long capped(long votes) {
        return Math.min(votes, 0xffff_ffffL);
    }
}
