package carousel.blocks.internal.replication.raft;

import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import carousel.blocks.internal.replication.Voters;
import carousel.blocks.internal.replication.log.LogPosition;
import carousel.blocks.internal.replication.message.RaftMessage.Continue;
import carousel.blocks.internal.replication.raft.RaftPeers.Peer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Carries out the application's decisions to continue although acknowledged commands may be lost (Z-11). */
final class Recovery {
    /** The clocks of two nodes may run 10 % fast and 10 % slow (Z-18). */
    private static final int DRIFT_PERCENT = 23;

    private static final long RETRY_MILLIS = 1000;

    private static final class Request {
        final PendingOperation<Void> operation;
        final boolean isForced;

        /** The end of the newest log that the group was asked to continue from. */
        LogPosition newest = LogPosition.NONE;

        Request(PendingOperation<Void> operation, boolean isForced) {
            this.operation = operation;
            this.isForced = isForced;
        }
    }

    private final Consensus consensus;
    private final Roles roles;
    private final PendingOperations operations;
    private final List<Request> requests = new ArrayList<>();

    /** Whether the application has accepted every loss in advance. */
    boolean isAutomatic;

    /** When the leases of the lost majority have ended, or null unless this member waits for that. */
    private @Nullable Long leasesEndMillis;

    Recovery(Consensus consensus, Roles roles, PendingOperations operations) {
        this.consensus = consensus;
        this.roles = roles;
        this.operations = operations;
    }

    /** @param isForced whether this member is to become the only voter */
    void start(boolean isForced, PendingOperation<Void> operation, ReplicaDiagnosis diagnosis) {
        if (diagnosis.state().isFinal() || diagnosis.state() == State.CONFLICT) {
            operation.giveUp(diagnosis.state(), diagnosis.reason());
            return;
        }
        String objection = isForced ? objectionToForce(diagnosis) : objectionToContinue();
        if (objection != null) {
            operation.fail(new ReplicationException(Kind.INVALID, diagnosis.state(), objection));
            return;
        }
        operation.outcome = Kind.OUTCOME_UNKNOWN;
        operations.addTimed(operation);
        operations.awaitAvailability(operation);
        requests.add(new Request(operation, isForced));
        repeat(diagnosis);
        consensus.requestReview();
    }

    /** Two majorities of the voters' nodes overlap, so only one side of a partition can continue in this way. */
    private @Nullable String objectionToContinue() {
        Voters voters = consensus.configuration().isNone()
                ? consensus.founders
                : consensus.configuration().voters();
        long nodes = consensus.peers.countNodes(voters);
        return !roles.hasLeader() && voters.count() > 0 && nodes < voters.majority()
                ? "The group has " + voters + ", but members run on only " + nodes + " of those nodes. Start "
                        + voters.majority() + " of them, with or without their data, and try again."
                : null;
    }

    /** Only the operator can know that the other voters are gone, so these checks catch just the visible mistakes. */
    private @Nullable String objectionToForce(ReplicaDiagnosis diagnosis) {
        if (!consensus.hasState()) {
            return "This member has no state to continue from. Force the recovery on a member that has its data.";
        }
        if (!diagnosis.rejectsOperations() || consensus.peers.addresses().isEmpty()) {
            return "A recovery can be forced only on a member that is in its group and has no majority. "
                    + diagnosis.reason();
        }
        List<Peer> newer = consensus.peers.matching(peer -> !peer.lineage().isUnrelatedTo(consensus.lineage())
                && peer.report().last().isAfter(consensus.log.last()));
        return newer.isEmpty()
                ? null
                : "The member on node " + newer.get(0).node() + " has a newer state. Force the recovery there.";
    }

    /**
     * Accepts a loss for the application, when no holder can still believe in a lease. A lease needs the confirmation of
     * a majority, so none has been renewed since this member saw the loss. The next leader's own wait is not enough,
     * because its log may lack sessions.
     *
     * <p>A member without state never accepts. It cannot know whether the voters have changed, so a majority of the
     * real ones could be running elsewhere.
     */
    void review(ReplicaDiagnosis diagnosis) {
        long nowMillis = consensus.environment.monotonicMillis();
        if (!isAutomatic || diagnosis.state() != State.STATE_LOST || !consensus.hasState()) {
            leasesEndMillis = null;
        } else if (leasesEndMillis == null) {
            leasesEndMillis = nowMillis + roles.heartbeats.longestLeaseMillis() * (100 + DRIFT_PERCENT) / 100;
        } else if (nowMillis >= leasesEndMillis) {
            leasesEndMillis = nowMillis + RETRY_MILLIS;
            roles.acceptLoss();
        }
    }

    boolean isWaiting() {
        return leasesEndMillis != null;
    }

    /**
     * Renews the decisions. They expire, so that a later loss is not accepted without the application. For the same
     * reason, a decision is not renewed while the newest copy that it has seen is unreachable.
     */
    void repeat(ReplicaDiagnosis diagnosis) {
        requests.removeIf(request -> request.operation.isDone());
        if (requests.isEmpty() || !diagnosis.rejectsOperations()) {
            return;
        }
        LogPosition reachable = consensus.peers.matching(Peer::hasState).stream()
                .map(peer -> peer.report().last())
                .max(Comparator.naturalOrder())
                .orElse(LogPosition.NONE);
        List<Request> valid = requests.stream()
                .filter(request -> !request.newest.isAfter(reachable))
                .toList();
        valid.forEach(request -> request.newest = reachable);
        if (valid.stream().anyMatch(request -> request.isForced)) {
            roles.forceRecovery();
        } else if (!valid.isEmpty()) {
            consensus.outbox.multicast(consensus.envelope(new Continue()));
        }
    }
}
