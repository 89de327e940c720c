package carousel.api.internal.diagnosis;

import java.util.List;
import java.util.Locale;

/**
 * An entry in the cluster's list of problems. {@code carousel cluster status}, {@code carousel doctor}, the console and
 * the metrics all show this list. Immutable.
 *
 * @param severity how urgent the problem is
 * @param kind a constant in lower case, such as {@code restart_needed}. It is a label of the metric
 * @param subject the name of the affected application, address or other part, or an empty string. It is also a label,
 *     so it must not change while the problem lasts
 * @param nodeIds the nodes that have the problem; empty if it concerns the whole cluster
 * @param message what is wrong, in full sentences
 * @param advice what an administrator should do, in full sentences; empty if the message already includes it
 */
public record Problem(
        Severity severity, String kind, String subject, List<Integer> nodeIds, String message, String advice) {
    /** Copies the list. */
    public Problem {
        nodeIds = List.copyOf(nodeIds);
    }

    /** Creates a problem without nodes, as a service reports it. */
    public Problem(Severity severity, String kind, String subject, String message, String advice) {
        this(severity, kind, subject, List.of(), message, advice);
    }

    /** Returns false for a note, and true for a problem that needs attention. */
    public boolean isFault() {
        return severity != Severity.NOTE;
    }

    /** The urgency of a problem, the most urgent first. */
    public enum Severity {
        /** The cluster has no quorum, or a configured service is down. */
        CRITICAL,
        /** The cluster works, but has lost redundancy or needs an administrator's action. */
        WARNING,
        /** Information about the past or about an intended state. It affects no exit status and no alert. */
        NOTE;

        /** Returns the name that is used in JSON and metrics, such as {@code critical}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
