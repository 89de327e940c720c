package carousel.shell.internal.view;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.FailureDetection;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.FailoverStatus.Mode;
import carousel.api.totem.FailoverTimes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Describes the times of failure detection for {@code carousel:doctor}.
 *
 * @param configuration the node's configuration, or null if it is not available
 */
record FailoverView(FailoverStatus status, @Nullable ClusterConfiguration configuration) {
    /** Returns the pause after which a node still has its membership and quorum. */
    long toleratedPauseMillis() {
        return status.mode() == Mode.FAST
                ? status.evictionMillis()
                : status.times().toleratedPauseMillis();
    }

    String text() {
        boolean isTolerant = configuration != null && FailureDetection.of(configuration) == FailureDetection.TOLERANT;
        String mode = switch (status.mode()) {
            case FAST -> isTolerant ? "as tolerant as Corosync" : "fast";
            case MIXED -> "Corosync's timing, because not all members support fast failover";
            case COROSYNC -> "Corosync's timing";
        };
        FailoverTimes times = status.times();
        if (times.equals(FailoverTimes.UNKNOWN)) {
            return mode;
        }
        if (isTolerant
                && toleratedPauseMillis() < evictionMillis(FailureDetection.TOLERANT)
                && status.mode() == Mode.FAST) {
            mode = "limited by a node with shorter times";
        }
        return mode + "; a failed node is removed in about " + times.failoverMillis() + " ms"
                + (times.deviceWaitMillis() == 0
                        ? ""
                        : ", and the quorum device can take up to " + times.deviceWaitMillis() + " ms more")
                + "; pauses of up to " + toleratedPauseMillis() + " ms are tolerated";
    }

    /** Returns the mode of this node's configuration, and why it applies. */
    Optional<String> detection() {
        return configuration == null || status.times().equals(FailoverTimes.UNKNOWN)
                ? Optional.empty()
                : Optional.of(FailureDetection.explain(configuration));
    }

    /** Returns both possible times with the line that selects each, unless the ring has to use Corosync's timing. */
    Optional<String> choice() {
        if (configuration == null || status.mode() == Mode.COROSYNC) {
            return Optional.empty();
        }
        return Optional.of("in the section totem, \"failure_detection: tolerant\" waits "
                + evictionMillis(FailureDetection.TOLERANT)
                + " ms for a silent node, and \"failure_detection: adaptive\" "
                + evictionMillis(FailureDetection.ADAPTIVE) + " ms");
    }

    private long evictionMillis(FailureDetection detection) {
        return configuration == null ? 0 : detection.evictionMillis(configuration);
    }
}
