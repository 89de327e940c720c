package carousel.blocks.internal.replication.raft;

import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import carousel.blocks.internal.replication.log.VoterConfiguration;
import carousel.blocks.internal.replication.message.RaftMessage.ChangeVoters;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Repeats the application's requests to add or remove voters until the committed configuration shows them. */
final class VoterChanges {
    private static final class Change {
        final int node;
        final boolean isAddition;
        final PendingOperation<Void> operation;

        /** The version of the configuration in the last request, or -1 if the request must be sent again. */
        int sentVersion = -1;

        Change(int node, boolean isAddition, PendingOperation<Void> operation) {
            this.node = node;
            this.isAddition = isAddition;
            this.operation = operation;
        }
    }

    private final Consensus consensus;
    private final List<Change> changes = new ArrayList<>();

    VoterChanges(Consensus consensus) {
        this.consensus = consensus;
    }

    /** Adds a request. A read barrier must precede it, so that it is checked against a current configuration. */
    void add(int node, boolean isAddition, PendingOperation<Void> operation) {
        VoterConfiguration current = consensus.ledger().configuration();
        String objection = objection(current, node, isAddition);
        if (objection != null) {
            operation.fail(new ReplicationException(Kind.INVALID, State.AVAILABLE, objection));
            return;
        }
        changes.add(new Change(node, isAddition, operation));
        consensus.requestReview();
    }

    private @Nullable String objection(VoterConfiguration current, int node, boolean isAddition) {
        List<Integer> nodes = current.voters().nodes();
        if (nodes.isEmpty()) {
            return "The group was founded with " + current.voters() + " instead of node ids, so its voters are fixed.";
        }
        if (isAddition || !nodes.contains(node)) {
            return null;
        }
        if (nodes.size() == 1) {
            return "Node " + node + " is the last voter and cannot be removed.";
        }
        VoterConfiguration next = current.withoutVoter(node);
        return consensus.peers.hasMajority(next, consensus.lineage())
                ? null
                : "Without node " + node + ", too few of " + next.voters() + " would be reachable. Start them first,"
                        + " or remove an unreachable voter first.";
    }

    void resend() {
        changes.forEach(change -> change.sentVersion = -1);
    }

    void review(boolean hasLeader) {
        VoterConfiguration current = consensus.ledger().configuration();
        for (Change change : changes) {
            if (current.voters().nodes().contains(change.node) == change.isAddition) {
                change.operation.complete(null);
            } else if (hasLeader && change.sentVersion != current.version() && !change.operation.isDone()) {
                change.sentVersion = current.version();
                change.operation.outcome = Kind.OUTCOME_UNKNOWN;
                consensus.send(new ChangeVoters(change.node, change.isAddition, current.version()));
            }
        }
        changes.removeIf(change -> change.operation.isDone());
    }
}
