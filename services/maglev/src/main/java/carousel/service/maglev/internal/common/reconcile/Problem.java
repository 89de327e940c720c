package carousel.service.maglev.internal.common.reconcile;

import carousel.api.internal.diagnosis.Problem.Severity;

/**
 * An unmet precondition or a failure on this node. It only informs the administrator: whether the node can serve an
 * address follows from {@link AddressReadiness} and from its bid in the election.
 *
 * @param subject the data plane, address, pool or other part that has the problem
 * @param message the cause and the remedy
 */
public record Problem(Severity severity, String subject, String message) {
    /** Creates a warning. */
    public Problem(String subject, String message) {
        this(Severity.WARNING, subject, message);
    }

    @Override
    public String toString() {
        return subject + ": " + message;
    }
}
