package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ClusterException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Decides whether a change may go ahead although hosts lack something that it needs. */
final class HostRejections {
    private HostRejections() {}

    /**
     * Returns a warning for each subject that the change leaves unusable on some nodes.
     *
     * @throws ClusterException if no node could use a subject, and the change is not forced. Witnesses use nothing,
     *     so they do not count
     */
    static List<String> check(MemberReplies validations, boolean isForced) throws ClusterException {
        Map<String, Map<String, List<Integer>>> nodesBySubjectAndReason = new TreeMap<>();
        Set<String> worsened = new HashSet<>();
        validations.byNode().forEach((id, reply) -> {
            for (Findings.Rejection rejection : reply.findings().rejections()) {
                nodesBySubjectAndReason
                        .computeIfAbsent(rejection.subject(), _ -> new LinkedHashMap<>())
                        .computeIfAbsent(rejection.reason(), _ -> new ArrayList<>())
                        .add(id);
                if (rejection.isNew()) {
                    worsened.add(rejection.subject());
                }
            }
        });
        nodesBySubjectAndReason.keySet().retainAll(worsened);

        List<String> warnings = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        nodesBySubjectAndReason.forEach((subject, nodesByReason) -> {
            Set<Integer> nodes =
                    nodesByReason.values().stream().flatMap(List::stream).collect(Collectors.toSet());
            boolean isUnusable = validations.byNode().keySet().stream()
                    .allMatch(id -> nodes.contains(id) || validations.revision().isWitness(id));
            nodesByReason.forEach((reason, ids) -> (isUnusable && !isForced ? errors : warnings)
                    .add(validations.revision().names(ids) + " would reject " + subject + ": " + reason + "."));
        });
        if (!errors.isEmpty()) {
            throw new ClusterException("No running node could use these settings. Nothing was changed.\n  "
                    + String.join("\n  ", errors)
                    + "\nCorrect the file or prepare the hosts, or use --force to make the change anyway.");
        }
        return warnings;
    }
}
