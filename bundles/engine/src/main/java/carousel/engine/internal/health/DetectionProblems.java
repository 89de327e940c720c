package carousel.engine.internal.health;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.StopImpact;
import carousel.api.internal.config.FailureDetection;
import carousel.api.internal.diagnosis.Problem;

/** Allows for the cluster software that uses the ring: dlm_controld and Pacemaker. */
final class DetectionProblems {
    /** The process group that every dlm_controld joins. Its name includes the terminating zero. */
    static final String DLM_GROUP = "dlm:controld\0";

    /** The process group of Pacemaker's controller. */
    static final String PACEMAKER_GROUP = "crmd\0";

    private DetectionProblems() {}

    /** Returns a prediction whose answers about a stop say that they omit Pacemaker's resources. */
    static NodeSnapshot.Prediction underPacemaker(NodeSnapshot.Prediction prediction, boolean hasServices) {
        String scope = hasServices ? "the votes and Carousel's own services" : "the votes";
        String note = "Pacemaker runs on this ring. This answer covers only " + scope + ", not Pacemaker's resources.";
        return (operation, nodeIds) -> {
            StopImpact impact = prediction.of(operation, nodeIds);
            return operation == NodeSnapshot.Operation.STOP ? impact.plus(note) : impact;
        };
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
