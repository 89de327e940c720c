package carousel.engine.internal.health;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.FailureDetection;
import carousel.api.diagnosis.Diagnosis;
import carousel.api.diagnosis.Problem;
import carousel.api.knet.PeerKind;
import carousel.api.node.NodeNames;
import carousel.api.totem.FailoverTimes.Guarantee;
import java.util.List;
import java.util.Optional;

/** Warns when the mode of failure detection does not suit the software that uses the ring. */
final class DetectionProblems {
    /** The process group that every dlm_controld joins. Its name includes the terminating zero. */
    static final String DLM_GROUP = "dlm:controld\0";

    private DetectionProblems() {}

    /**
     * Returns the problem of a singleton or floating address on a ring that lacks the lease only because some files do
     * not ask for it. A daemon or the value {@code corosync} is the administrator's choice, and causes no warning.
     */
    static Optional<Problem> missingLease(Diagnosis diagnosis) {
        List<Integer> lacking = diagnosis.failover().legacyMembers();
        boolean isChosen = diagnosis.connectivity().reports().stream()
                .filter(report -> report.nodeId() == diagnosis.localNodeId())
                .flatMap(report -> report.peers().stream())
                .anyMatch(peer -> lacking.contains(peer.nodeId()) && peer.kind() != PeerKind.CAROUSEL);
        if (lacking.isEmpty()
                || isChosen
                || diagnosis.nodeNames().size() < 2
                || diagnosis.failover().times().guarantee() != Guarantee.TIMEOUTS) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                Problem.Severity.WARNING,
                "lease_missing",
                "",
                "The ring has no quorum lease, so a frozen node can keep a singleton or floating address while another"
                        + " takes over.",
                "Set " + FailureDetection.KEY + " to tolerant on " + new NodeNames(diagnosis.nodeNames()).list(lacking)
                        + ", and reload. The value corosync accepts the risk."));
    }

    static boolean mayRelay(ClusterConfiguration configuration) {
        return FailureDetection.of(configuration) != FailureDetection.COROSYNC
                && configuration.nodes().size() > 2
                && configuration.keys().getOrDefault("totem.transport", "knet").equals("knet");
    }

    static Problem relayUnderDlm() {
        return new Problem(
                Problem.Severity.WARNING,
                "dlm_relayed",
                "",
                "dlm_controld runs on a ring that may relay. The kernel's DLM cannot use a relay, so one failed path would"
                        + " hang GFS2 and lvmlockd on all nodes.",
                "Set " + FailureDetection.KEY
                        + " to corosync on all nodes, and reload. Singletons then have no lease.");
    }
}
