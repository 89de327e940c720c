package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.JoinSecrets;
import carousel.cluster.internal.store.Revision;
import carousel.cluster.internal.store.RevisionHistory;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides revisions and distributes them. Each revision is one instance of single-decree Paxos among the voters of its
 * predecessor. Any node can therefore finish a change whose initiator has died. Use it from one thread at a time.
 */
final class RevisionAgreement {
    private static final int NODE_ID_BITS = 16;
    private static final int MAX_BALLOTS = 3;

    /** Vetoes a proposal, which may be that of an interrupted change, just before the voters store it. */
    interface Guard {
        /** Throws to veto. {@code reachable} has the nodes that have not failed to respond during this change. */
        void check(Revision value, List<Integer> reachable) throws ClusterException;
    }

    private final ChangeParticipant local;
    private final Network network;

    RevisionAgreement(ChangeParticipant local, Network network) {
        this.local = local;
        this.network = network;
    }

    /** Queries all members and stores the newest revision that any of them has. Retires this node if it was removed. */
    private MemberReplies fetch() throws ClusterException {
        while (true) {
            Revision own = local.committed();
            MemberReplies replies = send(MemberRequest.Kind.STATUS, own, own.memberIds());
            if (!replies.where(reply -> reply.result() == MemberReply.Result.UNKNOWN_SENDER
                            && reply.progress().sequence() >= own.sequence())
                    .isEmpty()) {
                local.retire();
            }
            if (local.isRetired()) {
                throw new ClusterException("This node was removed from the cluster.");
            }
            Optional<Revision> newer = replies.byNode().values().stream()
                    .flatMap(reply -> Stream.ofNullable(reply.revision()))
                    .filter(revision -> revision.sequence() > own.sequence())
                    .max(Comparator.comparingLong(Revision::sequence));
            if (newer.isPresent()) {
                local.commit(newer.get());
            } else if (!fetchSecrets(replies)) {
                return replies;
            }
        }
    }

    /** Stores the join secrets that this node lacks, and returns whether that has changed its status. */
    private boolean fetchSecrets(MemberReplies status) {
        Revision revision = status.revision();
        return !revision.isWitness(local.nodeId())
                && status.byNode().values().stream()
                        .anyMatch(
                                reply -> !reply.conflictsWith(revision) && local.addSecrets(reply.secrets(), revision));
    }

    /** Sends the join secrets to the servers that are up to date, but lack one. Others get them with the revision. */
    private void shareSecrets(MemberReplies status) {
        Revision revision = status.revision();
        JoinSecrets own = local.secrets(revision);
        List<Integer> lacking = status
                .where(reply -> reply.isUpToDate(revision)
                        && !reply.secrets()
                                .byFile()
                                .keySet()
                                .containsAll(own.byFile().keySet()))
                .stream()
                .filter(id -> !revision.isWitness(id))
                .toList();
        if (!lacking.isEmpty()) {
            send(
                    MemberRequest.Kind.ACTIVATE,
                    revision,
                    send(MemberRequest.Kind.COMMIT, revision, lacking).succeeded());
        }
    }

    /** Brings all reachable members to the newest decided revision, and returns their status. */
    MemberReplies synchronise() throws ClusterException {
        MemberReplies status = fetch();
        shareSecrets(status);
        Revision newest = status.revision();
        // The others reject the requests of a witness, and fetch its revision themselves.
        List<Integer> outdated = status.where(reply -> reply.isOk() && !reply.isUpToDate(newest)).stream()
                .filter(id -> id == local.nodeId() || !newest.isWitness(local.nodeId()))
                .toList();
        if (outdated.isEmpty()) {
            return status;
        }
        // All files are written before the first reload, because a key change reloads the whole ring.
        MemberReplies activated = send(
                MemberRequest.Kind.ACTIVATE,
                newest,
                send(MemberRequest.Kind.COMMIT, newest, outdated).succeeded());
        SortedMap<Integer, MemberReply> repaired = new TreeMap<>(activated.byNode());
        repaired.values().removeIf(reply -> !reply.isOk());
        return status.updatedBy(new MemberReplies(newest, repaired));
    }

    /** Copies the revisions that this node has missed from the histories of the members that responded. */
    void completeHistory(MemberReplies status) throws ClusterException {
        Revision newest = status.revision();
        RevisionHistory history = local.history();
        history.add(newest); // The commit may have failed to.
        long oldest = RevisionHistory.oldestSequence(newest);
        for (int peer : status.where(reply -> reply.isOk() && !reply.conflictsWith(newest))) {
            if (peer == local.nodeId() || newest.isWitness(peer)) {
                continue; // A history has no signatures, and a rollback would apply its content.
            }
            for (long wanted = newest.sequence() - 1; wanted >= oldest; wanted--) {
                if (history.entry(wanted).isPresent()) {
                    continue;
                }
                MemberRequest request =
                        new MemberRequest(MemberRequest.Kind.HISTORY, wanted, 0, null, ChangeOptions.NONE);
                Revision found = network.call(newest, List.of(peer), request).byNode().values().stream()
                        .flatMap(reply -> Stream.ofNullable(reply.revision()))
                        .findFirst()
                        .orElse(null);
                if (found == null || found.sequence() > wanted || found.sequence() < oldest) {
                    break;
                }
                history.add(found);
                wanted = found.sequence();
            }
        }
    }

    /** Sends a request about a decided revision to those of the nodes that are its members. */
    MemberReplies send(MemberRequest.Kind kind, Revision revision, Collection<Integer> nodeIds) {
        MemberReplies replies = call(
                revision,
                revision.memberIds().stream().filter(nodeIds::contains).toList(),
                MemberRequest.of(kind, revision));
        if (local.settledSequence() < revision.sequence()) {
            recordSettled(replies);
        }
        return replies;
    }

    private void recordSettled(MemberReplies replies) {
        Revision revision = replies.revision();
        List<Integer> witnesses = revision.witnessIds();
        replies.byNode().forEach((id, reply) -> {
            if (reply.isUpToDate(revision) && !witnesses.contains(id)) {
                local.recordSettled(reply.progress().settledSequence());
            }
        });
        if (VotesInUse.laggingNodes(replies).isEmpty()) {
            local.recordSettled(revision.sequence());
        }
    }

    /** Returns the votes that the nodes may be counting, according to a result of {@link #synchronise}. */
    VotesInUse votesInUse(MemberReplies status) throws ClusterException {
        if (local.settledSequence() < status.revision().sequence()
                && !VotesInUse.laggingNodes(status).isEmpty()) {
            completeHistory(status);
        }
        return VotesInUse.of(status, local.history(), local.settledSequence());
    }

    /** Sends a request. If it contains a revision, that revision's servers also receive this node's join secrets. */
    MemberReplies call(Revision revision, List<Integer> nodeIds, MemberRequest request) {
        Revision content = request.revision();
        JoinSecrets secrets = content == null ? JoinSecrets.NONE : local.secrets(content);
        if (content == null || secrets.isEmpty()) {
            return screenedCall(revision, nodeIds, request);
        }
        // A node that the revision removes still votes on it, and needs no secret.
        Map<Boolean, List<Integer>> byRight = nodeIds.stream()
                .collect(Collectors.partitioningBy(id -> content.member(id).isPresent() && !content.isWitness(id)));
        return screenedCall(revision, byRight.getOrDefault(true, List.of()), request.with(secrets))
                .updatedBy(screenedCall(revision, byRight.getOrDefault(false, List.of()), request));
    }

    private MemberReplies screenedCall(Revision revision, List<Integer> nodeIds, MemberRequest request) {
        return WitnessRules.screen(network.call(revision, nodeIds, request), local.nodeId(), network);
    }

    /** Lets the servers store a proposal first, because a witness could not finish one that only it holds. */
    private MemberReplies accept(Revision base, List<Integer> voters, long ballot, Revision value) {
        MemberRequest request =
                new MemberRequest(MemberRequest.Kind.ACCEPT, base.sequence(), ballot, value, ChangeOptions.NONE);
        List<Integer> witnesses =
                voters.stream().filter(base.witnessIds()::contains).toList();
        MemberReplies servers =
                call(base, voters.stream().filter(id -> !witnesses.contains(id)).toList(), request);
        return witnesses.isEmpty() || servers.succeeded().isEmpty()
                ? servers
                : servers.updatedBy(call(base, witnesses, request));
    }

    static int majority(Revision revision) {
        return revision.voterIds().size() / 2 + 1;
    }

    /**
     * Decides the successor of the revision in {@code status}.
     *
     * @param isForced whether the voters of the proposal decide unanimously, instead of a majority of the current
     *     voters. That is safe only if the other nodes are down. A removal then also overrides an earlier proposal
     * @return the decided revision, which is another one if an earlier proposal may already have been decided
     */
    Revision decide(MemberReplies status, Revision proposal, boolean isForced, Guard guard) throws ClusterException {
        Revision base = status.revision();
        List<Integer> voters = (isForced ? proposal : base)
                .voterIds().stream().filter(status.succeeded()::contains).toList();
        int needed = isForced ? proposal.voterIds().size() : majority(base);
        boolean isForcedRemoval = isForced && !proposal.nodeIds().containsAll(base.nodeIds());
        Revision signed = WitnessRules.sign(base, proposal, network);
        boolean isProposed = false;
        MemberReplies last = status;
        for (int attempt = 0; attempt < MAX_BALLOTS; attempt++) {
            long ballot = nextBallot(last);
            last = call(
                    base,
                    voters,
                    new MemberRequest(MemberRequest.Kind.PREPARE, base.sequence(), ballot, null, ChangeOptions.NONE));
            if (last.succeeded().size() >= needed) {
                Revision value = isForcedRemoval ? signed : lastAccepted(last).orElse(signed);
                try {
                    guard.check(value, reachable(status, last));
                } catch (ClusterException e) {
                    if (isProposed) {
                        break; // Some nodes may have stored the proposal in an earlier attempt.
                    }
                    throw value.equals(proposal) ? e : blockedBy(value, e);
                }
                isProposed |= value.equals(proposal);
                last = accept(base, voters, ballot, value);
                if (last.succeeded().size() >= needed) {
                    return value;
                }
            }
            if (!isProposed) {
                // Giving up lets the competing proposer finish, and no node has stored this proposal.
                throw new ClusterException(
                        "Too few nodes agreed to the change. Nothing was changed." + last.failures());
            }
            Optional<Revision> decided = decidedElsewhere(base, voters);
            if (decided.isPresent()) {
                return decided.get();
            }
        }
        throw ClusterException.undecided(
                "The change was interrupted. It takes effect either on all nodes or on none when "
                        + "they can communicate again. Check with \"carousel cluster status\"."
                        + last.failures());
    }

    private static List<Integer> reachable(MemberReplies status, MemberReplies promises) {
        return status.updatedBy(promises).where(reply -> reply.isOk() || reply.result() == MemberReply.Result.REJECTED);
    }

    private static ClusterException blockedBy(Revision interrupted, ClusterException veto) {
        return new ClusterException("An interrupted change ("
                + interrupted.origin().describe() + ") must be finished first. " + veto.reason());
    }

    private long nextBallot(MemberReplies replies) {
        long highest = replies.byNode().values().stream()
                .mapToLong(reply -> reply.progress().promised())
                .max()
                .orElse(0);
        return (((highest >>> NODE_ID_BITS) + 1) << NODE_ID_BITS) | local.nodeId();
    }

    private static Optional<Revision> lastAccepted(MemberReplies promises) {
        return promises.byNode().values().stream()
                .filter(reply -> reply.isOk() && reply.revision() != null)
                .max(Comparator.comparingLong(reply -> reply.progress().acceptedBallot()))
                .map(MemberReply::revision);
    }

    private Optional<Revision> decidedElsewhere(Revision base, List<Integer> voters) {
        return send(MemberRequest.Kind.STATUS, base, voters).byNode().values().stream()
                .flatMap(reply -> Stream.ofNullable(reply.revision()))
                .filter(revision -> revision.sequence() == base.sequence() + 1)
                .findFirst();
    }
}
