package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.message.RaftMessage.Continue;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import carousel.blocks.internal.replication.Voters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the application's decisions to continue although acknowledged commands may be lost (Z-11), or to begin
 * with an empty state (Z-9). Only the second kind can bootstrap a cluster.
 */
final class Recovery {
    enum Goal {
        /** Continue with the newest copy. */
        CONTINUE,
        /** Continue with this member's copy, and with this member as the only voter. */
        FORCE,
        START_EMPTY
    }

    private static final class Request {
        final PendingOperation<Void> operation;
        final Goal goal;

        // The newest log that has been reachable during the call.
        LogPosition newest = LogPosition.NONE;
        ClusterId clusterId = ClusterId.NONE;

        Request(PendingOperation<Void> operation, Goal goal) {
            this.operation = operation;
            this.goal = goal;
        }
    }

    private final Consensus consensus;
    private final Roles roles;
    private final PendingOperations operations;
    private final List<Request> requests = new ArrayList<>();

    /** Whether the application has accepted every loss in advance. */
    private boolean isAutomatic;

    /** The voters' nodes that have been together without a majority, or null while the group can work. */
    private @Nullable List<Integer> witnesses;

    /** When every lease has ended that one of the witnesses can have confirmed. */
    private long leasesEndMillis;

    private boolean hadLeasesEnded;

    /** Whether this member is to accept the present loss by itself. */
    private boolean continuesByItself;

    Recovery(Consensus consensus, Roles roles, PendingOperations operations) {
        this.consensus = consensus;
        this.roles = roles;
        this.operations = operations;
    }

    void enableAutoContinue() {
        isAutomatic = true;
        consensus.requestReview();
    }

    void start(Goal goal, PendingOperation<Void> operation, ReplicaDiagnosis diagnosis) {
        if (diagnosis.state().isFinal() || diagnosis.state() == State.CONFLICT) {
            operation.giveUp(diagnosis.state(), diagnosis.reason());
            return;
        }
        String objection = switch (goal) {
            case CONTINUE -> objectionToContinue(diagnosis);
            case FORCE -> objectionToForce(diagnosis);
            case START_EMPTY -> objectionToEmptyStart();
        };
        if (objection != null) {
            operation.fail(new ReplicationException(Kind.INVALID, diagnosis.state(), objection));
            return;
        }
        operation.outcome = Kind.OUTCOME_UNKNOWN;
        operations.addTimed(operation);
        operations.awaitAvailability(operation);
        requests.add(new Request(operation, goal));
        observe();
        repeat();
        consensus.requestReview();
    }

    private @Nullable String objectionToContinue(ReplicaDiagnosis diagnosis) {
        return diagnosis.rejectsOperations()
                        && consensus.peers().haveAllReported()
                        && roles.candidacy.copies().isEmpty()
                ? "No reachable member has a whole state to continue from. Start a member that has its data, and try"
                        + " again. To begin with an empty state instead, call startEmpty()."
                : lackOfVoters();
    }

    private @Nullable String objectionToEmptyStart() {
        List<Integer> nodes =
                roles.candidacy.copies().stream().map(Peer::node).distinct().toList();
        return nodes.isEmpty()
                ? lackOfVoters()
                : "The members on the nodes " + nodes + " have a state, which an empty start never discards. Call"
                        + " continueAfterLoss() to continue with it, or restart those members without their data.";
    }

    private Voters voters() {
        return consensus.configuration().isNone()
                ? consensus.initialVoters()
                : consensus.configuration().voters();
    }

    /** Two majorities of the voters' nodes overlap, so only one side of a partition can recover. */
    private @Nullable String lackOfVoters() {
        Voters voters = voters();
        long nodes = consensus.peers().countNodes(voters);
        return !roles.hasLeader() && voters.count() > 0 && nodes < voters.majority()
                ? "The group has " + voters + ", but members run on only " + nodes + " of those nodes. Start "
                        + voters.majority() + " of them, with or without their data, and try again."
                : null;
    }

    /** Only the operator can know that the other voters are gone, so these checks catch just the visible mistakes. */
    private @Nullable String objectionToForce(ReplicaDiagnosis diagnosis) {
        if (!consensus.hasState() || consensus.isCopyPartial()) {
            return "This member has no state to continue from. Force the recovery on a member that has its data.";
        }
        if (!diagnosis.rejectsOperations() || consensus.peers().addresses().isEmpty()) {
            return "A recovery can be forced only on a member that is in its group and has no majority. "
                    + diagnosis.reason();
        }
        List<Peer> newer = consensus
                .peers()
                .matching(peer -> !peer.clusterId().isUnrelatedTo(consensus.clusterId())
                        && peer.report().last().isAfter(consensus.log().last()));
        return newer.isEmpty()
                ? null
                : "The member on node " + newer.get(0).node() + " has a newer state. Force the recovery there.";
    }

    /**
     * Notes since when no lease can have been renewed. A lease needs the confirmation of a majority, which overlaps the
     * nodes that a recovery needs. The next leader's own wait is not enough, because its log may lack sessions.
     *
     * <p>A member without state never accepts a loss by itself. It cannot know whether the voters have changed, so a
     * majority of the real ones could be running elsewhere.
     */
    void review(ReplicaDiagnosis diagnosis) {
        List<Integer> present = diagnosis.rejectsOperations()
                ? consensus.peers().addresses().stream()
                        .map(GroupMember::nodeId)
                        .filter(voters()::allows)
                        .distinct()
                        .toList()
                : null;
        if (!Objects.equals(present, witnesses)) {
            witnesses = present;
            leasesEndMillis = consensus.environment().monotonicMillis()
                    + SessionLog.withDrift(roles.heartbeats.longestLeaseMillis());
        }
        continuesByItself = isAutomatic && diagnosis.state() == State.STATE_LOST && consensus.hasState();
        if (haveLeasesEnded() && !hadLeasesEnded) {
            repeat();
        }
        hadLeasesEnded = haveLeasesEnded();
    }

    private boolean haveLeasesEnded() {
        return witnesses != null && consensus.environment().monotonicMillis() >= leasesEndMillis;
    }

    boolean isWaiting() {
        return continuesByItself;
    }

    /** Records the newest copy for each call. Call this before the member's availability can complete the calls. */
    void observe() {
        requests.removeIf(request -> request.operation.isDone());
        Peer newest = requests.isEmpty() ? null : newestCopy();
        for (Request request : requests) {
            if (request.clusterId.isUnrelatedTo(consensus.clusterId())) {
                request.operation.fail(new ReplicationException(
                        Kind.OUTCOME_UNKNOWN,
                        State.JOINING,
                        "Other members have begun a new state during the recovery, without the copy"
                                + " that it has seen."));
            } else if (request.goal != Goal.START_EMPTY
                    && newest != null
                    && newest.report().last().isAfter(request.newest)) {
                request.newest = newest.report().last();
                request.clusterId = newest.clusterId();
            }
        }
    }

    private @Nullable Peer newestCopy() {
        return roles.candidacy.copies().stream()
                .max(Comparator.comparing(peer -> peer.report().last()))
                .orElse(null);
    }

    /**
     * Announces the decisions when no holder can still believe in a lease, and renews them. They expire, so that a
     * later loss is not accepted without the application.
     */
    void repeat() {
        if (!haveLeasesEnded()) {
            return;
        }
        List<Request> pending =
                requests.stream().filter(request -> !request.operation.isDone()).toList();
        Set<Goal> goals = pending.stream().map(request -> request.goal).collect(Collectors.toSet());
        LogPosition newest = pending.stream()
                .map(request -> request.newest)
                .min(Comparator.naturalOrder())
                .orElse(LogPosition.NONE);
        if (goals.contains(Goal.FORCE)) {
            roles.forceRecovery(newest);
        } else if (goals.contains(Goal.START_EMPTY)) {
            consensus.outbox().multicast(consensus.envelope(new Continue(LogPosition.NONE, true)));
        } else if (!newest.equals(LogPosition.NONE)) {
            consensus.outbox().multicast(consensus.envelope(new Continue(newest, false)));
        } else if (continuesByItself) {
            roles.acceptLoss(LogPosition.NONE);
        }
    }
}
