package carousel.cluster.internal.protocol;

import carousel.api.config.ChangeEffect;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Origin;
import carousel.cluster.internal.store.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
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

    public static final String OVERTAKEN =
            "Another change was in progress and was applied first. This one was not applied; try again.";

    private static final String AUTOMATIC = "(automatic)";
    private static final String UNDO = "undo the failed change";
    private static final String FORCE_ADVICE =
            "\nUse --force only if the missing nodes are powered off, and the services"
                    + " that need quorum are stopped or protected by fencing.";

    private final ChangeParticipant local;
    private final NodeRuntime host;
    private final RandomGenerator random;
    private final RevisionAgreement agreement;

    public ChangeCoordinator(ChangeParticipant local, Network network, NodeRuntime host, RandomGenerator random) {
        this.local = local;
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
                    AUTOMATIC,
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

    private void finish(MemberReplies status, Revision decided) throws ClusterException {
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
        Revision edited = ImpliedTimes.madeExplicit(base, change.edit().apply(base));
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
        List<ChangeEffect> effects = preflight.effects(validate(preflight, preflight.participants(), preview), host);
        if (change.conditions().contains(Change.Condition.SAFE_PROMOTION)) {
            checkPromotion(status, next);
        }
        List<Revision> steps = plan(preflight, preview);
        int count = steps.size();
        next = steps.get(count - 1);
        new Preflight(status, next, preflight.ring(), options).show(effects, preview);
        if (count > 1) {
            preview.accept("The votes change in " + count + " steps, so that only one partition can be quorate.");
        }
        if (options.isDryRun()) {
            output.accept("This was a dry run. Nothing was changed.");
            return new ChangeResult(ChangeResult.State.DRY_RUN, base, next, effects);
        }
        if (change.conditions().contains(Change.Condition.NOT_DISRUPTIVE)
                && effects.stream().anyMatch(ChangeEffect::isDisruptive)) {
            return new ChangeResult(ChangeResult.State.UNCONFIRMED, base, next, effects);
        }
        evacuate(preflight, output);
        if (count == 1) {
            apply(preflight, output);
        } else {
            applySteps(status, steps, options, output);
        }
        return new ChangeResult(ChangeResult.State.APPLIED, base, next, effects);
    }

    /** Checks a promotion at the admission, because it happens later in the background, where it has no user to ask. */
    private void checkPromotion(MemberReplies status, Revision admitted) throws ClusterException {
        List<Integer> added = new ArrayList<>(admitted.nodeIds());
        added.removeAll(status.revision().nodeIds());
        for (int id : added) {
            VotesInUse inUse = agreement.votesInUse(status).after(admitted);
            Optional<String> risk = inUse.risk(Edits.promote(admitted, id));
            if (risk.isPresent()) {
                throw new ClusterException(
                        risk.get() + " Nothing was changed." + (inUse.lagging().isEmpty() ? FORCE_ADVICE : ""));
            }
        }
    }

    /** Returns the revisions that make up a change. The last has its content. */
    private List<Revision> plan(Preflight change, Consumer<String> preview) throws ClusterException {
        Revision base = change.status().revision();
        Revision target = change.next();
        List<Revision> contents = new ArrayList<>();
        if (change.mayNeedSteps()) {
            try {
                contents.addAll(VoteSteps.before(target, agreement.votesInUse(change.status())));
            } catch (ClusterException e) {
                if (!change.options().isForced()) {
                    throw new ClusterException(e.reason() + " Nothing was changed." + FORCE_ADVICE);
                }
                preview.accept("Warning: --force overrides this check. " + e.reason());
            }
        }
        if (contents.isEmpty()) {
            return List.of(target);
        }
        contents.add(target.with(target.text().withVersion(target.text().version() - 1)));
        List<Revision> steps = new ArrayList<>();
        Revision step = base;
        for (Revision content : contents) {
            step = successor(step, content).with(target.origin().asStep(steps.size() + 1, contents.size()));
            steps.add(step);
        }
        return List.copyOf(steps);
    }

    /** Applies each step when the previous one is in effect. Every step is a safe place to stop. */
    private void applySteps(MemberReplies first, List<Revision> steps, ChangeOptions options, Consumer<String> output)
            throws ClusterException {
        Revision target = steps.get(steps.size() - 1);
        for (int done = 0; done < steps.size(); done++) {
            Revision step = steps.get(done);
            try {
                MemberReplies status = done == 0 ? first : confirm(steps.get(done - 1), step);
                Preflight rest = new Preflight(status, target, host.ring(), options);
                rest.check();
                // The validation of the target has already accepted any edits by hand, which the last step restores.
                Preflight preflight = new Preflight(
                        status,
                        step,
                        rest.ring(),
                        new ChangeOptions(false, options.isForced(), options.overwrites() || done == 0));
                validate(preflight, rest.participants(), line -> {});
                apply(preflight, output);
            } catch (ClusterException e) {
                throw done == 0 ? e : stopSteps(first.revision(), steps, done, e);
            }
        }
    }

    /** Undoes the finished steps if the next one was rolled back, and returns the error of the command. */
    private ClusterException stopSteps(Revision start, List<Revision> steps, int done, ClusterException cause) {
        Revision last = steps.get(done - 1);
        Revision current = local.committed();
        String message = "The change stopped after step " + done + " of " + steps.size() + ". "
                + cause.reason().replace("Nothing was changed", "Nothing more was changed");
        boolean hasSameNodes =
                current.members().equals(start.members()) && current.nodeIds().equals(start.nodeIds());
        boolean isRolledBack =
                current.sequence() == last.sequence() + 2 && NodeStore.isSameFile(current.text(), last.text());
        if (isRolledBack && hasSameNodes && !last.origin().user().equals(AUTOMATIC)) {
            try {
                Edit undo = base -> Edits.withExplicitCipher(
                        Edits.unchangedSince(current, base).with(start.text()));
                Revision restored = change(Change.of(undo, ChangeOptions.NONE, AUTOMATIC, UNDO), line -> {}, line -> {})
                        .next();
                return new ClusterException(message + "\nThe earlier steps were rolled back too, up to config_version "
                        + restored.text().version() + ".");
            } catch (ClusterException e) {
                message += "\nThe earlier steps could not be rolled back. " + e.reason();
            }
        }
        long version = start.text().version();
        return ClusterException.undecided(message + "\nThe finished steps stay in effect. "
                + (hasSameNodes
                        ? "Repeat the command, or run \"carousel cluster rollback " + version + "\"."
                        : "Remove any remaining nodes. If \"carousel cluster diff " + version
                                + "\" shows a new quorum.expected_votes, delete it with \"carousel cluster edit\"."));
    }

    /** Returns the members' status, if it shows that the next step can follow the previous one. */
    private MemberReplies confirm(Revision previous, Revision next) throws ClusterException {
        MemberReplies status = agreement.synchronise();
        Edits.unchangedSince(previous, status.revision());
        Optional<String> risk = agreement.votesInUse(status).risk(next);
        if (risk.isPresent()) {
            throw new ClusterException(risk.get() + status.failures());
        }
        // A reload only queues a node's new votes. This message passes through the ring after them.
        host.reloadRing();
        return status;
    }

    private void apply(Preflight change, Consumer<String> output) throws ClusterException {
        MemberReplies status = change.status();
        Revision next = change.next();
        Revision decided = agreement.decide(
                status, next, !Preflight.hasMajority(status), guard(status.revision(), next, change.options()));
        if (!decided.equals(next)) {
            finish(status, decided);
            throw new ClusterException(OVERTAKEN);
        }
        rollOut(change, decided, output);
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

    private MemberReplies validate(Preflight change, List<Integer> nodeIds, Consumer<String> output)
            throws ClusterException {
        Revision base = change.status().revision();
        MemberReplies replies = agreement.call(
                base,
                nodeIds,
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
        MemberReplies replies = agreement.send(MemberRequest.Kind.COMMIT, next, change.participants());
        replies.messages(replies.succeeded()).forEach(output);
        if (!replies.succeeded().isEmpty() && (replies.rejected().isEmpty() || !isReversible)) {
            retire(change, output);
            replies = activate(base, replies);
        }
        if (!replies.rejected().isEmpty() && isReversible) {
            throw rollBack(base, replies);
        }
        if (!replies.rejected().isEmpty() || replies.succeeded().isEmpty()) {
            throw ClusterException.undecided(
                    "The change is decided, but these nodes could not apply it yet. They keep trying."
                            + replies.failures());
        }
        if (replies.failed().isEmpty()
                && !next.text().equals(base.text())
                && !change.next().origin().hasLaterStep()) {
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

    private MemberReplies activate(Revision base, MemberReplies committed) {
        List<Integer> nodes = committed.succeeded();
        VoteWeights before = VoteWeights.of(base);
        VoteWeights after = VoteWeights.of(committed.revision());
        // A node reloads its own votes first, so that the ring counts them before it expects their new sum.
        List<Integer> changed = nodes.stream()
                .filter(id -> before.votesOf(id) != after.votesOf(id))
                .toList();
        if (!changed.isEmpty()) {
            agreement.send(MemberRequest.Kind.ACTIVATE, committed.revision(), changed);
        }
        // For a key change, this node reloads the whole ring, and the others only confirm it.
        agreement.send(
                MemberRequest.Kind.ACTIVATE,
                committed.revision(),
                nodes.stream().filter(id -> id == local.nodeId()).toList());
        return committed.updatedBy(agreement.send(MemberRequest.Kind.ACTIVATE, committed.revision(), nodes));
    }

    private void retire(Preflight change, Consumer<String> output) {
        Revision base = change.status().revision();
        List<Integer> running = change.removed().stream()
                .filter(change.status().succeeded()::contains)
                .toList();
        MemberReplies replies = agreement.send(MemberRequest.Kind.RETIRE, base, running);
        replies.messages(replies.rejected()).forEach(warning -> output.accept("Warning from " + warning));
        for (int id : change.removed()) {
            output.accept(
                    replies.succeeded().contains(id)
                            ? "Stopped " + base.name(id) + ". Run \"systemctl disable corosync\" there."
                            : "Could not stop " + base.name(id)
                                    + ". If it returns, run \"systemctl disable --now corosync\" there.");
        }
        List<Integer> erased = replies.where(reply -> reply.text().equals(ChangeParticipant.KEY_ERASED));
        List<Integer> keeping = new ArrayList<>(change.removed());
        keeping.removeAll(erased);
        if (!erased.isEmpty()) {
            output.accept("Erased the cluster key on " + base.names(erased) + ".");
        }
        if (!keeping.isEmpty()) {
            output.accept("Warning: the cluster key could not be erased on " + base.names(keeping)
                    + ". Replace it with \"carousel cluster rotate-key\".");
        }
    }

    /** Restores the previous content as a new revision, because a decided revision cannot be withdrawn. */
    private ClusterException rollBack(Revision previous, MemberReplies failure) {
        Revision failed = failure.revision();
        String obstacle = "Another change was applied in the meantime.";
        try {
            Revision restored = successor(failed, Edits.withExplicitCipher(previous))
                    .with(Origin.now(failed.name(local.nodeId()), AUTOMATIC, UNDO));
            MemberReplies status = agreement.send(
                    MemberRequest.Kind.STATUS, failed, failure.byNode().keySet());
            // The failed reload may have cost the ring its quorum, so only the votes of the responding nodes count.
            Revision decided = agreement.decide(
                    status,
                    restored,
                    false,
                    (value, reachable) -> new VoteChange(failed, value, true).check(reachable, () -> true));
            activate(failed, agreement.send(MemberRequest.Kind.COMMIT, decided, status.succeeded()));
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
