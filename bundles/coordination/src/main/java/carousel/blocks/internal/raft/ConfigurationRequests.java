package carousel.blocks.internal.raft;

import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.log.Revisions;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.RaftMessage;
import carousel.blocks.internal.raft.message.RaftMessage.ChangeAddresses;
import carousel.blocks.internal.raft.message.RaftMessage.ChangeVoters;
import carousel.blocks.internal.raft.message.RaftMessage.RaiseRevisions;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the application's requests to change the voters, the addresses or the base of the revisions, until the
 * committed configuration shows them. A read barrier must precede each request, so that it is checked against a current
 * one.
 */
final class ConfigurationRequests {
    private static final class Request {
        /** Returns the message for the leader, or null if the committed state shows the change. */
        final Function<CommittedState, @Nullable RaftMessage> message;

        final PendingOperation<Void> operation;

        @Nullable
        RaftMessage sent;

        Request(Function<CommittedState, @Nullable RaftMessage> message, PendingOperation<Void> operation) {
            this.message = message;
            this.operation = operation;
        }
    }

    private final Consensus consensus;
    private final List<Request> requests = new ArrayList<>();

    ConfigurationRequests(Consensus consensus) {
        this.consensus = consensus;
    }

    /** The message names the version that it changes, so that a late copy cannot undo a later change. */
    void changeVoters(int node, boolean isAddition, PendingOperation<Void> operation) {
        add(
                objection(consensus.committed().configuration(), node, isAddition),
                committed -> committed.configuration().voters().nodes().contains(node) == isAddition
                        ? null
                        : new ChangeVoters(
                                node, isAddition, committed.configuration().version()),
                operation);
    }

    private @Nullable String objection(VoterConfiguration current, int node, boolean isAddition) {
        List<Integer> nodes = current.voters().nodes();
        if (nodes.isEmpty()) {
            return "The group was founded with " + current.voters() + " instead of node ids, so its voters are fixed.";
        }
        if (isAddition
                && !nodes.contains(node)
                && !consensus.committed().addresses().covers(node)) {
            return "Node " + node + " cannot vote, because it is not among the members "
                    + consensus.committed().addresses().byNode().keySet() + ". Add it with its addresses.";
        }
        if (isAddition || !nodes.contains(node)) {
            return null;
        }
        if (nodes.size() == 1) {
            return "Node " + node + " is the last voter and cannot be removed.";
        }
        // The new configuration must commit its own entry, so one without a reachable majority would stop the group.
        VoterConfiguration next = current.withoutVoter(node);
        return consensus.peers().hasMajority(next, consensus.clusterId())
                ? null
                : "Without node " + node + ", too few of " + next.voters() + " would be reachable. Start them first,"
                        + " or remove an unreachable voter first.";
    }

    void changeAddresses(NodeAddresses next, PendingOperation<Void> operation) {
        List<Integer> uncovered = consensus.committed().configuration().voters().nodes().stream()
                .filter(node -> !next.covers(node))
                .toList();
        boolean isOutdated = consensus.committed().addresses().version() >= next.version();
        add(
                uncovered.isEmpty() || isOutdated
                        ? null
                        : "The voters " + uncovered + " would have no address. Remove them from the voters first.",
                committed -> committed.addresses().version() >= next.version() ? null : new ChangeAddresses(next),
                operation);
    }

    void raiseRevisions(long minimum, PendingOperation<Void> operation) {
        long highest = Math.max(minimum, consensus.committed().revision());
        add(
                highest > Revisions.MAX_REQUESTED
                        ? "The fencing token " + highest + " is too high, expected at most " + Revisions.MAX_REQUESTED
                                + "."
                        : null,
                committed ->
                        committed.configuration().revisions().base() > highest ? null : new RaiseRevisions(highest),
                operation);
    }

    private void add(
            @Nullable String objection,
            Function<CommittedState, @Nullable RaftMessage> message,
            PendingOperation<Void> operation) {
        if (objection != null) {
            operation.fail(new ReplicationException(Kind.INVALID, State.AVAILABLE, objection));
            return;
        }
        requests.add(new Request(message, operation));
        consensus.requestReview();
    }

    void resend() {
        requests.forEach(request -> request.sent = null);
    }

    /**
     * Completes the requests that the committed state shows, whichever leader has made the change, and sends the
     * others.
     */
    void review() {
        for (Request request : requests) {
            RaftMessage message = request.message.apply(consensus.committed());
            if (message == null) {
                request.operation.complete(null);
            } else if (consensus.leader() != null && !message.equals(request.sent) && !request.operation.isDone()) {
                request.sent = message;
                request.operation.outcome = Kind.OUTCOME_UNKNOWN;
                consensus.sendToLeader(message);
            }
        }
        requests.removeIf(request -> request.operation.isDone());
    }
}
