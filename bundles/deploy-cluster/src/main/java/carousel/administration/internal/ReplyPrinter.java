package carousel.administration.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.node.Node;
import carousel.common.group.PeerReply;
import carousel.text.Printable;
import carousel.text.json.Json;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Prints the nodes' replies as lines of text or as one JSON object. */
record ReplyPrinter(ClusterNodes names, boolean json) {
    record NodeJson(long nodeId, String name) {}

    record ResultJson(long nodeId, String name, boolean ok, String problem) {}

    record AbsentJson(long nodeId, String name, boolean isInRing) {}

    private record OutcomeJson(
            boolean changed, List<ResultJson> nodes, List<NodeJson> rolledBack, List<AbsentJson> absent) {}

    static ReplyPrinter of(Node node, boolean json) throws AdministrationException, InterruptedException {
        return new ReplyPrinter(ClusterNodes.of(node), json);
    }

    /** Replaces control characters, so that text from other nodes cannot control the terminal. */
    static String printable(String text) {
        return Printable.maskedExcept(text, "\t");
    }

    void line(String text) {
        if (!json) {
            print(System.out, printable(text));
        }
    }

    void line(GroupMember node, String text) {
        line(names.name(node.nodeId()) + ": " + text);
    }

    void error(int nodeId, String text) {
        if (!json) {
            text.lines().forEach(line -> print(System.err, printable(names.name(nodeId) + ": " + line)));
        }
    }

    /** Prints a record or map if JSON was requested. */
    void object(Object object) {
        if (json) {
            print(System.out, Json.text(object));
        }
    }

    NodeJson node(int nodeId) {
        return new NodeJson(Integer.toUnsignedLong(nodeId), names.name(nodeId));
    }

    List<ResultJson> nodes(Map<GroupMember, PeerReply> replies) {
        List<ResultJson> nodes = new ArrayList<>();
        replies.forEach((member, reply) -> {
            NodeJson node = node(member.nodeId());
            nodes.add(new ResultJson(node.nodeId, node.name, reply.isDone(), reply.problem()));
        });
        return nodes;
    }

    /** Reports the nodes that did not take part, so that the user does not assume that they succeeded. */
    List<AbsentJson> absent(Collection<GroupMember> recipients) {
        List<Integer> others = names.others(recipients);
        others.forEach(nodeId -> error(nodeId, names.absenceReason(nodeId)));
        return others.stream()
                .map(nodeId -> new AbsentJson(
                        Integer.toUnsignedLong(nodeId),
                        names.name(nodeId),
                        names.ring().contains(nodeId)))
                .toList();
    }

    /**
     * Prints the outcome of a change, and throws if it was rolled back, or if any node has failed or was skipped.
     *
     * @param participle the word for success, such as "deployed"
     * @param subjectJson a record or map with the first members of the JSON output
     */
    void outcome(String subject, String participle, Object subjectJson, ChangeOutcome outcome)
            throws AdministrationException {
        Map<GroupMember, PeerReply> replies = outcome.replies();
        replies.forEach((node, reply) -> error(node.nodeId(), reply.problem()));
        List<AbsentJson> absent = absent(replies.keySet());
        if (json) {
            List<NodeJson> rolledBack = outcome.rolledBack().stream()
                    .map(member -> node(member.nodeId()))
                    .toList();
            object(Json.merge(subjectJson, new OutcomeJson(outcome.isAdopted(), nodes(replies), rolledBack, absent)));
        }
        if (!outcome.isAdopted()) {
            throw new AdministrationException(subject + " is not " + participle + "; " + rollback(outcome));
        }
        requireDone(subject + " is " + participle + ", but with a problem on ", replies);
        requireAllNodes(
                subject + " is " + participle + ", but these nodes were skipped: ",
                replies.keySet(),
                " A Carousel node with the administration key catches up when it joins.");
        line(subject + " is " + participle + ".");
    }

    /** Throws unless all configured nodes and ring members are recipients. The message names the others. */
    void requireAllNodes(String prefix, Collection<GroupMember> recipients, String advice)
            throws AdministrationException {
        List<String> skipped =
                names.others(recipients).stream().map(names::name).toList();
        if (!skipped.isEmpty()) {
            throw new AdministrationException(prefix + String.join(", ", skipped) + "." + advice);
        }
    }

    private String rollback(ChangeOutcome outcome) {
        List<String> confirmed = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (GroupMember node : outcome.replies().keySet()) {
            (outcome.rolledBack().contains(node) ? confirmed : others).add(names.name(node.nodeId()));
        }
        if (others.isEmpty()) {
            return "the change was rolled back.";
        }
        return (confirmed.isEmpty() ? "" : "the change was rolled back on " + String.join(", ", confirmed) + ", but ")
                + String.join(", ", others)
                + " did not confirm the previous version. A disconnected node rolls back by itself within "
                + CatalogueReplica.TRIAL_TIMEOUT.toSeconds()
                + " s. Check that with \"deploy\". If the previous version has failed too, fix the cause and deploy it"
                + " again.";
    }

    /** Throws if any node failed. The message is {@code prefix} followed by the names of those nodes. */
    void requireDone(String prefix, Map<GroupMember, PeerReply> replies) throws AdministrationException {
        List<String> failed = replies.entrySet().stream()
                .filter(reply -> !reply.getValue().isDone())
                .map(reply -> names.name(reply.getKey().nodeId()))
                .toList();
        if (!failed.isEmpty()) {
            throw new AdministrationException(prefix + String.join(", ", failed) + ".");
        }
    }

    /** Prints a line in UTF-8, whatever the node's locale. */
    static void print(PrintStream stream, String line) {
        stream.writeBytes((line + "\n").getBytes(StandardCharsets.UTF_8));
        stream.flush();
    }
}
