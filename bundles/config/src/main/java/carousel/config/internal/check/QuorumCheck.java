package carousel.config.internal.check;

import carousel.api.config.QuorumConfiguration;
import carousel.api.config.QuorumConfiguration.Device;
import carousel.api.config.QuorumConfiguration.TieBreakerNode;
import carousel.config.internal.grammar.Problems;
import java.util.List;

/**
 * Rejects the settings that Corosync's votequorum rejects at startup, in the same order and wording (config reference
 * 4.5). Features that votequorum would disable are not counted as conflicts.
 */
final class QuorumCheck {
    private static final String ERROR = "configuration error: ";

    private final QuorumConfiguration quorum;
    private final Problems problems;

    QuorumCheck(QuorumConfiguration quorum, Problems problems) {
        this.quorum = quorum;
        this.problems = problems;
    }

    static void checkProvider(String provider, Problems problems) {
        if (!List.of("", "corosync_votequorum", "corosync_ykd").contains(provider)) {
            problems.quorum(provider, "Invalid quorum provider");
        }
    }

    void check() {
        if (quorum.provider() != QuorumConfiguration.Provider.VOTEQUORUM) {
            return;
        }
        if (quorum.twoNode() && quorum.device() != null) {
            reject("two_node and quorum device cannot be configured at the same time!");
        }
        boolean waitsForAll = quorum.waitForAll() == null ? quorum.twoNode() : quorum.waitForAll();
        boolean needsToWait = breaksTies() && sum() % 2 != 0 && !waitsForAll;
        if (needsToWait && quorum.lastManStanding()) {
            reject("auto_tie_breaker & last_man_standing not available in odd sized cluster");
        }
        if (quorum.device() != null) {
            checkDevice(quorum.device(), breaksTies() && !needsToWait);
        }
    }

    private boolean breaksTies() {
        TieBreakerNode node = quorum.tieBreakerNode();
        boolean isUnusable =
                node.choice() == TieBreakerNode.Choice.LIST && node.nodeIds().isEmpty();
        return quorum.autoTieBreaker() && !isUnusable;
    }

    private void checkDevice(Device device, boolean breaksTies) {
        rejectWithDevice(quorum.lastManStanding(), "last_man_standing");
        rejectWithDevice(breaksTies, "auto_tie_breaker");
        rejectWithDevice(quorum.allowDownscale(), "allow_downscale");
        Long expectedVotes = quorum.expectedVotes();
        Long votes = device.votes();
        if (votes == null && expectedVotes != null) {
            reject("quorum.device.votes must be specified when quorum.expected_votes is set");
        } else if (votes == null && sum() != quorum.nodeVotes().size()) {
            reject("quorum.device.votes must be specified when not all nodes votes 1");
        } else if (votes != null && votes > 0 && expectedVotes != null && expectedVotes - votes < 2) {
            reject("quorum.device.votes is too high or expected_votes is too low");
        }
    }

    private void rejectWithDevice(boolean isSet, String feature) {
        if (isSet) {
            reject("quorum.device is not compatible with " + feature);
        }
    }

    /** Returns the sum of the nodelist's votes. The checks use it even if expected_votes is set. */
    private long sum() {
        return quorum.nodeVotes().values().stream().mapToLong(Long::longValue).sum();
    }

    private void reject(String reason) {
        problems.quorum("corosync_votequorum", ERROR + reason);
    }
}
