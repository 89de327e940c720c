package carousel.cluster.internal.protocol;

import carousel.api.config.ChangeEffect;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.Origin;
import carousel.cluster.internal.store.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Leads a change through its steps, and finishes the changes that other nodes left. Use it from one thread at a time.
 */
public final class ChangeCoordinator {
    /** Computes the desired state from the current one. */
    public interface Edit {
        Revision apply(Revision base) throws ClusterException;
    }

    private final ChangeParticipant local;
    private final Network network;
    private final NodeRuntime host;
    private final RandomGenerator random;
    private final RevisionAgreement agreement;

    public ChangeCoordinator(ChangeParticipant local, Network network, NodeRuntime host, RandomGenerator random) {
        this.local = local;
        this.network = network;
        this.host = host;
        this.random = random;
        agreement = new RevisionAgreement(local, network);
    }

    /**
     * Catches up with the other members, finishes an interrupted change, and requests a new member's vote.
     *
     * @return the members' status before the last two steps
     */
    public MemberReplies recover() throws ClusterException {
        MemberReplies status = agreement.synchronise();
        Revision base = status.revision();
        if (base.isWitness(local.nodeId())) {
            return status;
        }
        Revision pending = local.state().vote().accepted();
        OptionalInt newcomer = newcomer(status);
        if (pending != null && pending.sequence() == base.sequence() + 1) {
            finish(status, agreement.decide(status, pending, false, guard(base, null, ChangeOptions.NONE)));
        } else if (newcomer.isPresent()
                && base.voterIds().stream()
                                .filter(host.ring().members()::contains)
                                .count()
                        >= RevisionAgreement.majority(base)) {
            Change promotion = Change.of(
                    current -> current.member(newcomer.getAsInt()).isEmpty()
                            ? current
                            : Edits.promote(current, newcomer.getAsInt()),
                    ChangeOptions.NONE,
                    "(automatic)",
                    "finish joining");
            change(promotion, line -> {}, line -> {});
        }
        return status;
    }

    /** Returns the member whose vote this node requests: its own, or that of a witness if it is the first server. */
    private OptionalInt newcomer(MemberReplies status) {
        if (!local.isVoter()) {
            return OptionalInt.of(local.nodeId());
        }
        Revision base = status.revision();
        List<Integer> witnesses = base.witnessIds();
        List<Integer> waiting = status.succeeded().stream()
                .filter(id -> witnesses.contains(id) && !base.voterIds().contains(id))
                .toList();
        boolean isFirstServer = base.voterIds().stream()
                .noneMatch(id -> id < local.nodeId()
                        && !witnesses.contains(id)
                        && status.succeeded().contains(id));
        return waiting.stream()
                .filter(id -> isFirstServer && host.ring().members().contains(id))
                .mapToInt(Integer::intValue)
                .findFirst();
    }

    /** Fetches the earlier revisions that this node has missed from the members in a result of {@link #recover}. */
    public void completeHistory(MemberReplies status) throws ClusterException {
        agreement.completeHistory(status);
    }

    /**
     * Returns the newest revision, and completes the history.
     *
     * @param isForced whether to accept that both may be incomplete, without a majority or with older nodes
     * @param advice the last sentence of such an error
     */
    public Revision newest(boolean isForced, String advice) throws ClusterException {
        MemberReplies status = agreement.synchronise();
        Revision base = status.revision();
        if (!isForced) {
            if (!Preflight.hasMajority(status)) {
                throw new ClusterException("This node has no quorum for the configuration: it reaches fewer than "
                        + RevisionAgreement.majority(base) + " of the "
                        + base.voterIds().size()
                        + " nodes, so its copy may be outdated." + status.failures()
                        + "\nStart the missing nodes. " + advice);
            }
            Preflight.checkAllManaged(status, host.ring(), advice);
        }
        try {
            completeHistory(status);
        } catch (ClusterException e) {
            if (!isForced) {
                throw new ClusterException("This node cannot complete its history. " + e.reason() + "\n" + advice);
            }
        }
        return base;
    }

    /** @param own the new proposal of this node, if any. Every other proposal is that of an interrupted change */
    private RevisionAgreement.Guard guard(Revision base, @Nullable Revision own, ChangeOptions options) {
        return (value, reachable) -> {
            if (!options.isForced()) {
                new VoteChange(base, value, !value.equals(own)).check(reachable, host::hasQuorum);
            }
        };
    }

    /**
     * Passes a decision to the nodes that could stay quorate with the old votes, before any other node learns it. If
     * one of them has been cut off meanwhile, the others therefore keep the old votes too.
     *
     * @return the responses of these nodes
     */
    private MemberReplies handOver(MemberReplies status, Revision decided) throws ClusterException {
        Revision base = status.revision();
        MemberReplies replies = new MemberReplies(base, new TreeMap<>());
        List<Integer> first = new VoteChange(base, decided).firstToLearn(status.succeeded());
        if (!first.isEmpty() && decided.member(local.nodeId()).isEmpty()) {
            throw new ClusterException("An interrupted change removes this node. A node that stays must finish it.");
        }
        for (int id : first) {
            replies = replies.updatedBy(
                    decided.member(id).isPresent()
                            ? agreement.send(MemberRequest.Kind.COMMIT, decided, List.of(id))
                            : agreement.send(MemberRequest.Kind.RETIRE, base, List.of(id)));
            if (!replies.failed().isEmpty()) {
                throw ClusterException.undecided("The change is decided, but " + base.name(id)
                        + " has not confirmed it, and could stay quorate with the old votes. The nodes finish the change"
                        + " when it responds. If it has stopped permanently, run \"carousel cluster remove --force\""
                        + " for it." + replies.failures());
            }
        }
        return replies;
    }

    private void finish(MemberReplies status, Revision decided) throws ClusterException {
        handOver(status, decided);
        agreement.send(MemberRequest.Kind.COMMIT, decided, status.succeeded());
        agreement.synchronise();
    }

    /**
     * Makes a change on all nodes.
     *
     * @param preview receives the lines up to the decision: warnings, changed settings and effects
     * @param output receives the lines about the outcome
     */
    public ChangeResult change(Change change, Consumer<String> preview, Consumer<String> output)
            throws ClusterException {
        WitnessRules.requireServer(local.committed(), local.nodeId());
        ChangeOptions options = change.options();
        MemberReplies status = agreement.synchronise();
        Revision base = status.revision();
        if (change.conditions().contains(Change.Condition.ALL_MANAGED)) {
            Preflight.checkAllManaged(status, host.ring(), "Nothing was changed.");
        }
        Revision edited = change.edit().apply(base);
        boolean isClean = status.where(reply -> reply.isOk()
                        && (!reply.text().isEmpty()
                                || !reply.isUpToDate(base)
                                || reply.progress().acceptedBallot() != 0))
                .isEmpty();
        if (edited.equals(base) && isClean && status.succeeded().size() >= RevisionAgreement.majority(base)) {
            output.accept("The cluster already has this configuration (config_version "
                    + base.text().version() + ").");
            return new ChangeResult(ChangeResult.State.UNCHANGED, base, base, List.of());
        }
        Revision next =
                successor(base, edited).with(Origin.now(base.name(local.nodeId()), change.user(), change.action()));
        Preflight preflight = new Preflight(status, next, host.ring(), options);
        preflight.check();
        VoteChange votes = new VoteChange(base, next);
        if (options.isForced()) {
            votes.risk(status.succeeded(), host::hasQuorum)
                    .ifPresent(risk -> preview.accept("Warning: --force overrides this check. " + risk));
        } else {
            votes.check(status.succeeded(), host::hasQuorum);
        }
        List<ChangeEffect> effects = preflight.effects(validate(preflight, preview));
        preflight.show(effects, preview);
        if (options.isDryRun()) {
            output.accept("This was a dry run. Nothing was changed.");
            return new ChangeResult(ChangeResult.State.DRY_RUN, base, next, effects);
        }
        if (change.conditions().contains(Change.Condition.NOT_DISRUPTIVE)
                && effects.stream().anyMatch(ChangeEffect::isDisruptive)) {
            return new ChangeResult(ChangeResult.State.UNCONFIRMED, base, next, effects);
        }
        evacuate(preflight, output);
        Revision decided = agreement.decide(status, next, !Preflight.hasMajority(status), guard(base, next, options));
        if (!decided.equals(next)) {
            finish(status, decided);
            throw new ClusterException(
                    "Another change was in progress and was applied first. This one was not applied; try again.");
        }
        rollOut(preflight, decided, output);
        return new ChangeResult(ChangeResult.State.APPLIED, base, next, effects);
    }

    /** A removed node loses its lease immediately, which would leave its singletons only two seconds to stop. */
    private void evacuate(Preflight change, Consumer<String> output) throws ClusterException {
        for (int id : change.removed()) {
            try {
                host.evacuate(id);
            } catch (ClusterException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                output.accept("Warning: the singletons of "
                        + change.status().revision().name(id) + " did not move as planned: " + e.reason());
            }
        }
    }

    private Revision successor(Revision base, Revision edited) throws ClusterException {
        Revision next = edited.numbered(base.sequence() + 1, random.nextLong());
        if (edited.text().equals(base.text()) && !edited.members().equals(base.members())) {
            return next; // An adoption must leave corosync.conf as the unmanaged nodes have it.
        }
        ConfigText text = next.text()
                .withVersion(Math.max(base.text().version(), edited.text().version()) + 1);
        if (text.bytes().length() > ConfigText.MAX_BYTES) {
            throw new ClusterException("The configuration would have more than " + ConfigText.MAX_BYTES + " bytes.");
        }
        return next.with(text);
    }

    private MemberReplies validate(Preflight change, Consumer<String> output) throws ClusterException {
        Revision base = change.status().revision();
        MemberReplies replies = network.call(
                base,
                change.participants(),
                new MemberRequest(MemberRequest.Kind.VALIDATE, base.sequence(), 0, change.next(), change.options()));
        if (!replies.failed().isEmpty()) {
            throw new ClusterException("The change was rejected. Nothing was changed." + replies.failures());
        }
        List<String> rejections = HostRejections.check(replies, change.options().isForced());
        output.accept("Validated on " + base.names(replies.succeeded()) + ".");
        replies.messages(replies.succeeded()).forEach(warning -> output.accept("Warning from " + warning));
        rejections.forEach(warning -> output.accept("Warning: " + warning));
        return replies;
    }

    /** @param next the decided revision, with its signature */
    private void rollOut(Preflight change, Revision next, Consumer<String> output) throws ClusterException {
        Revision base = change.status().revision();
        // A removed node may already have stopped, and a promotion would only be attempted again.
        boolean isReversible = change.removed().isEmpty() && next.voterIds().equals(base.voterIds());
        MemberReplies first = handOver(change.status(), next);
        first.messages(first.succeeded()).forEach(output);
        MemberReplies replies = agreement.send(MemberRequest.Kind.COMMIT, next, change.participants());
        replies.messages(replies.succeeded()).forEach(output);
        if (!replies.succeeded().isEmpty() && (replies.rejected().isEmpty() || !isReversible)) {
            retire(change, first, output);
            // A promoted witness reloads first, so that its vote is counted before the others expect it.
            List<Integer> promoted = next.witnessIds().stream()
                    .filter(id ->
                            next.voterIds().contains(id) && !base.voterIds().contains(id))
                    .filter(replies.succeeded()::contains)
                    .toList();
            if (!promoted.isEmpty()) {
                agreement.send(MemberRequest.Kind.ACTIVATE, next, promoted);
            }
            replies = activate(replies);
        }
        if (!replies.rejected().isEmpty() && isReversible) {
            throw rollBack(base, replies);
        }
        if (!replies.rejected().isEmpty() || replies.succeeded().isEmpty()) {
            throw ClusterException.undecided(
                    "The change is decided, but these nodes could not apply it yet. They keep trying."
                            + replies.failures());
        }
        if (replies.failed().isEmpty() && !next.text().equals(base.text())) {
            try {
                host.reloadRing();
            } catch (ClusterException e) {
                output.accept("Warning: the final reload of the ring failed: " + e.reason());
            }
        }
        List<Integer> absent = new ArrayList<>(next.memberIds());
        absent.removeAll(replies.succeeded());
        if (!absent.isEmpty()) {
            output.accept("Not reachable: " + next.names(absent) + ". A node catches up when it returns.");
        }
        output.accept(
                "Applied config_version " + next.text().version() + " on " + next.names(replies.succeeded()) + ".");
    }

    /** Reloads this node first. For a key change, that reloads the whole ring, and the others only confirm it. */
    private MemberReplies activate(MemberReplies committed) {
        List<Integer> nodes = committed.succeeded();
        agreement.send(
                MemberRequest.Kind.ACTIVATE,
                committed.revision(),
                nodes.stream().filter(id -> id == local.nodeId()).toList());
        return committed.updatedBy(agreement.send(MemberRequest.Kind.ACTIVATE, committed.revision(), nodes));
    }

    /** @param first the responses to {@link #handOver}, which may already have stopped some nodes */
    private void retire(Preflight change, MemberReplies first, Consumer<String> output) {
        Revision base = change.status().revision();
        List<Integer> running = change.removed().stream()
                .filter(change.status().succeeded()::contains)
                .filter(id -> !first.succeeded().contains(id))
                .toList();
        MemberReplies replies = first.updatedBy(agreement.send(MemberRequest.Kind.RETIRE, base, running));
        replies.messages(replies.rejected()).forEach(warning -> output.accept("Warning from " + warning));
        for (int id : change.removed()) {
            output.accept(
                    replies.succeeded().contains(id)
                            ? "Stopped " + base.name(id) + ". Run \"systemctl disable corosync\" there."
                            : "Could not stop " + base.name(id)
                                    + ". If it returns, run \"systemctl disable --now corosync\" there.");
        }
        if (!change.removed().isEmpty()) {
            output.accept("A removed machine still knows the cluster key. To replace it, run \"carousel "
                    + "cluster rotate-key\".");
        }
    }

    /** Restores the previous content as a new revision, because a decided revision cannot be withdrawn. */
    private ClusterException rollBack(Revision previous, MemberReplies failure) {
        Revision failed = failure.revision();
        String obstacle = "Another change was applied in the meantime.";
        try {
            Revision restored = successor(failed, previous)
                    .with(Origin.now(failed.name(local.nodeId()), "(automatic)", "undo the failed change"));
            MemberReplies status = agreement.send(
                    MemberRequest.Kind.STATUS, failed, failure.byNode().keySet());
            // The failed reload may have cost the ring its quorum, so only the votes of the responding nodes count.
            Revision decided = agreement.decide(
                    status,
                    restored,
                    false,
                    (value, reachable) -> new VoteChange(failed, value).check(reachable, () -> true));
            handOver(status, decided);
            activate(agreement.send(MemberRequest.Kind.COMMIT, decided, status.succeeded()));
            if (decided.equals(restored)) {
                return new ClusterException(
                        "The change failed and was rolled back. The previous configuration is now config_version "
                                + restored.text().version() + "." + failure.failures());
            }
        } catch (ClusterException e) {
            obstacle = "Too few nodes could store the rollback safely.";
        }
        return ClusterException.undecided("The change failed on some nodes and could not be rolled back. " + obstacle
                + " Fix the cause, and check with \"carousel cluster status\" that all nodes have the same version."
                + failure.failures());
    }
}
