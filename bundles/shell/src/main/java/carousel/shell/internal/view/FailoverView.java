package carousel.shell.internal.view;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.config.FailureDetection;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.FailoverStatus.Mode;
import carousel.api.totem.FailoverTimes;
import java.util.Optional;

/**
 * Describes the times of failure detection for {@code carousel:doctor}.
 *
 * @param hasPacemaker whether Pacemaker runs on the node's ring
 */
record FailoverView(FailoverStatus status, ClusterConfiguration configuration, boolean hasPacemaker) {
    static FailoverView of(NodeSnapshot node) {
        return new FailoverView(
                node.diagnosis().failover(),
                node.configuration(),
                node.parent() == null && node.services().hasPacemaker());
    }

    /** Returns the pause after which a node still has its membership and quorum. */
    long toleratedPauseMillis() {
        return status.mode() == Mode.FAST
                ? status.evictionMillis()
                : status.times().toleratedPauseMillis();
    }

    String text() {
        boolean isTolerant = FailureDetection.of(configuration) == FailureDetection.TOLERANT;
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
        return status.times().equals(FailoverTimes.UNKNOWN)
                ? Optional.empty()
                : Optional.of(FailureDetection.explain(configuration)
                        + (hasEarlyRetransmission()
                                ? ""
                                : "; unlike a file without the key, this turns off early retransmission, fast link"
                                        + " switching and the reports on other nodes' paths"));
    }

    /** Returns false if the key itself selects {@code corosync}, which differs from that mode as the default. */
    boolean hasEarlyRetransmission() {
        return !FailureDetection.COROSYNC.value().equals(configuration.keys().get(FailureDetection.KEY));
    }

    /** Returns the advice for a ring whose mode does not suit Pacemaker, if Pacemaker runs on any member. */
    Optional<String> advice() {
        boolean hasOwnRules = status.mode() == Mode.FAST || status.times().guarantee() == FailoverTimes.Guarantee.LEASE;
        return hasOwnRules && hasPacemaker
                ? Optional.of(
                        "Pacemaker runs on this ring, and expects Corosync's membership rules; set"
                                + " \"failure_detection: corosync\" in the section totem on all nodes (docs/operating/migration.md)")
                : Optional.empty();
    }

    /** Returns both possible times with the line that selects each, unless the ring needs Corosync's timing. */
    Optional<String> choice() {
        if (status.mode() == Mode.COROSYNC || advice().isPresent()) {
            return Optional.empty();
        }
        return Optional.of("in the section totem, \"failure_detection: tolerant\" waits "
                + evictionMillis(FailureDetection.TOLERANT)
                + " ms for a silent node, and \"failure_detection: adaptive\" "
                + evictionMillis(FailureDetection.ADAPTIVE) + " ms");
    }

    private long evictionMillis(FailureDetection detection) {
        return detection.evictionMillis(configuration);
    }
}
