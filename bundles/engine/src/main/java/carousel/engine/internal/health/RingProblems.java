package carousel.engine.internal.health;

import carousel.api.internal.NodeNames;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.knet.LinkStatus;
import carousel.api.node.NodeStatus;
import carousel.api.totem.RingState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Judges a ring by its progress. */
public final class RingProblems {
    public static final Problem STARTING = new Problem(
            Problem.Severity.CRITICAL,
            "ring_halted",
            "",
            "The node has not completed its first ring.",
            "If this lasts, read its log.");

    /** An ordinary ring change on a busy host can outlast a short token timeout. */
    private static final long MIN_AGE_MILLIS = 5000;

    private RingProblems() {}

    /**
     * Returns a problem if the ring's last progress is too old.
     *
     * @param synchronisation a sentence about the synchronisation that is running, or an empty string
     */
    public static Optional<Problem> halt(NodeStatus status, long ageMillis, long tokenMillis, String synchronisation) {
        if (ageMillis <= Math.max(MIN_AGE_MILLIS, tokenMillis)) {
            return Optional.empty();
        }
        List<Integer> silent = new ArrayList<>(status.ring().members());
        status.links().stream()
                .filter(LinkStatus::connected)
                .map(LinkStatus::hostId)
                .forEach(silent::remove);
        silent.removeIf(nodeId -> nodeId == status.nodeId());
        NodeNames names = NodeNames.of(status);
        String cause;
        if (!silent.isEmpty()) {
            cause = "It waits for " + names.list(silent) + ", to which no link is up.";
        } else if (status.ring().state() != RingState.OPERATIONAL) {
            cause = "A new ring of " + names.list(status.ring().members()) + " is in the state "
                    + status.ring().state() + ".";
        } else if (!synchronisation.isEmpty()) {
            cause = synchronisation;
        } else {
            cause = "The token or a message does not reach all of "
                    + names.list(status.ring().members()) + ".";
        }
        return Optional.of(new Problem(
                Problem.Severity.CRITICAL,
                "ring_halted",
                "",
                "The ring has made no progress for " + ageMillis / 1000 + " s. " + cause,
                "If this lasts, read the log there, and stop the faulty node or bundle."));
    }

    /** Returns the problem of a service that has not completed the last synchronisation. */
    public static Problem skipped(String service) {
        return new Problem(
                Problem.Severity.CRITICAL,
                "service_skipped",
                service,
                "The service " + service + " has not completed its synchronisation, and is skipped in this ring.",
                "Replace or restart its bundle. The log has the cause.");
    }
}
