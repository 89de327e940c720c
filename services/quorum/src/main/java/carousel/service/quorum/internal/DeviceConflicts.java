package carousel.service.quorum.internal;

import carousel.api.config.QuorumConfiguration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the quorum settings that conflict with a quorum device, and reports them in Corosync's order and wording
 * (config reference 4.5). A conflict at startup prevents the start, so this class sees conflicts only on a reload,
 * where they disable the device.
 */
final class DeviceConflicts {
    private final QuorumConfiguration quorum;
    private final QuorumConfiguration.@Nullable Device device;
    private final Consumer<String> problems;
    private boolean any;

    DeviceConflicts(QuorumConfiguration quorum, Consumer<String> problems) {
        this.quorum = quorum;
        this.problems = problems;
        device = quorum.device();
    }

    /** Returns whether a conflict disables the device. */
    boolean any() {
        return any;
    }

    /**
     * Returns whether {@code two_node} must be turned off because a quorum device is also configured. That is the case
     * if the device has already registered. Otherwise {@code two_node} stays on and the device is disabled.
     */
    boolean overridesTwoNode(boolean deviceRegistered) {
        if (device == null || !quorum.twoNode()) {
            return false;
        }
        problems.accept("configuration error: two_node and quorum device cannot be configured at the same time!");
        if (deviceRegistered) {
            problems.accept("quorum device is registered, disabling two_node");
        } else {
            problems.accept("quorum device is not registered, allowing two_node");
            any = true;
        }
        return deviceRegistered;
    }

    /** Checks the device against all settings except {@code two_node}, and against the tie breaker if it is on. */
    void check(StartRules start, boolean breaksTies) {
        if (device == null) {
            return;
        }
        Long expectedVotes = quorum.expectedVotes();
        Long votes = device.votes();
        disableIf(start.lastManStanding(), "quorum.device is not compatible with last_man_standing");
        disableIf(breaksTies, "quorum.device is not compatible with auto_tie_breaker");
        disableIf(start.allowDownscale(), "quorum.device is not compatible with allow_downscale");
        disableIf(
                expectedVotes != null && votes == null,
                "quorum.device.votes must be specified when quorum.expected_votes is set");
        disableIf(
                votes == null && VoteRules.sum(quorum) != quorum.nodeVotes().size(),
                "quorum.device.votes must be specified when not all nodes votes 1");
        disableIf(
                votes != null && votes > 0 && expectedVotes != null && expectedVotes - votes < 2,
                "quorum.device.votes is too high or expected_votes is too low");
    }

    private void disableIf(boolean isSet, String conflict) {
        if (isSet) {
            problems.accept("configuration error: " + conflict);
            problems.accept("disabling quorum device operations");
            any = true;
        }
    }
}
