package carousel.engine.internal.health;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.FailureDetection;
import carousel.api.diagnosis.Problem;
import carousel.api.internal.ClusterAssessment;
import carousel.api.internal.StopImpact;

/** Allows for the cluster software that uses the ring: dlm_controld and Pacemaker. */
final class DetectionProblems {
    /** The process group that every dlm_controld joins. Its name includes the terminating zero. */
    static final String DLM_GROUP = "dlm:controld\0";

    /** The process group of Pacemaker's controller. */
    static final String PACEMAKER_GROUP = "crmd\0";

    private DetectionProblems() {}

    /** Returns an assessment whose predictions of a stop say that they omit Pacemaker's resources. */
    static ClusterAssessment underPacemaker(ClusterAssessment assessment) {
        String scope = assessment.successors().isEmpty() ? "the votes" : "the votes and Carousel's own services";
        String note = "Pacemaker runs on this ring. This answer covers only " + scope + ", not Pacemaker's resources.";
        return new ClusterAssessment(
                assessment.report(),
                (operation, nodeIds) -> {
                    StopImpact impact = assessment.prediction().of(operation, nodeIds);
                    return operation == ClusterAssessment.Operation.STOP ? impact.plus(note) : impact;
                },
                assessment.successors(),
                assessment.spareServers());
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
