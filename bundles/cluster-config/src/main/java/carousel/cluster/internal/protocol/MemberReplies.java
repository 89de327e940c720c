package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.Revision;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The responses of several members to one request, by node id.
 *
 * @param revision the revision that lists these members
 */
public record MemberReplies(Revision revision, SortedMap<Integer, MemberReply> byNode) {
    public List<Integer> where(Predicate<MemberReply> condition) {
        return byNode.entrySet().stream()
                .filter(entry -> condition.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    public List<Integer> succeeded() {
        return where(MemberReply::isOk);
    }

    List<Integer> failed() {
        return where(reply -> !reply.isOk());
    }

    List<Integer> rejected() {
        return where(reply -> reply.result() == MemberReply.Result.REJECTED);
    }

    MemberReplies updatedBy(MemberReplies later) {
        SortedMap<Integer, MemberReply> all = new TreeMap<>(byNode);
        all.putAll(later.byNode());
        return new MemberReplies(revision, all);
    }

    /** Returns each distinct message of these nodes, prefixed with the names of the nodes that sent it. */
    public List<String> messages(Collection<Integer> nodeIds) {
        Map<String, Set<Integer>> senders = new LinkedHashMap<>();
        byNode.forEach((id, reply) -> {
            if (nodeIds.contains(id)) {
                reply.text()
                        .lines()
                        .forEach(line -> senders.computeIfAbsent(line, _ -> new TreeSet<>())
                                .add(id));
            }
        });
        return senders.entrySet().stream()
                .map(entry -> revision.names(entry.getValue()) + ": " + entry.getKey())
                .toList();
    }

    /** Returns the messages of the failed nodes as indented lines, to be appended to an error message. */
    String failures() {
        return messages(failed()).stream().map(line -> "\n  " + line).collect(Collectors.joining());
    }
}
