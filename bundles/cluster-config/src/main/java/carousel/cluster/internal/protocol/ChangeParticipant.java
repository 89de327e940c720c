package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.JoinSecrets;
import carousel.cluster.internal.store.MemberState;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.OtherManagers;
import carousel.cluster.internal.store.Revision;
import carousel.cluster.internal.store.RevisionHistory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the members' requests on this node. It stores each promise and vote before it responds. Thread-safe. */
public final class ChangeParticipant {
    public static final String CONCURRENT_CHANGE =
            "Another change is in progress, such as a join. Try again when it has finished.";

    /** The response to a removal. A node of release 0.8.0 only renames its key file, and responds without it. */
    static final String KEY_ERASED = "The cluster key is erased.";

    private static final Logger LOG = LoggerFactory.getLogger("CFG");

    private final NodeStore store;
    private final NodeRuntime host;
    private final RevisionHistory history;
    private final AtomicLong settledSequence = new AtomicLong();

    // These fields are written with the lock held. Status requests read them without it, so a reload does not delay
    // them.
    private volatile MemberState state;
    private volatile long activeSequence;
    private volatile boolean isRetired;

    /** Whether a join secret of the committed revision was written after the last reload. */
    private boolean hasUnloadedSecret;

    /** Why the last attempt to store, install or reload a decided revision failed, or an empty string. */
    private volatile String problem = "";

    /** The last revision that could not be stored in the history. It limits the log to one warning for each. */
    private long unrecordedSequence;

    public ChangeParticipant(NodeStore store, MemberState state, NodeRuntime host) {
        this.store = store;
        this.state = state;
        this.host = host;
        history = new RevisionHistory(store);
    }

    public RevisionHistory history() {
        return history;
    }

    public MemberState state() {
        return state;
    }

    public Revision committed() {
        return state.committed();
    }

    public int nodeId() {
        return state.local().nodeId();
    }

    public boolean isVoter() {
        return committed().voterIds().contains(nodeId());
    }

    public boolean isRetired() {
        return isRetired;
    }

    /** Returns the newest revision that all nodes are known to have reloaded. It is 0 after a start. */
    long settledSequence() {
        return settledSequence.get();
    }

    void recordSettled(long sequence) {
        settledSequence.accumulateAndGet(sequence, Math::max);
    }

    /** Executes a request of the peer that authenticated with this fingerprint. */
    public MemberReply handle(String fingerprint, MemberRequest request) {
        // One snapshot serves the check and the status, so a node never receives a revision that has removed it.
        MemberState snapshot = state;
        if (isRetired) {
            return MemberReply.unreachable("It has been removed from the cluster.");
        }
        if (!snapshot.committed().trusts(fingerprint)) {
            return MemberReply.unknownSender(snapshot.committed().sequence());
        }
        try {
            return switch (request.kind()) {
                case STATUS -> status(snapshot, fingerprint, request);
                case HISTORY -> earlierRevision(snapshot, request.sequence());
                default -> execute(fingerprint, request);
            };
        } catch (ClusterException e) {
            return new MemberReply(MemberReply.Result.REJECTED, e.reason(), progress(state), null);
        }
    }

    private MemberReply status(MemberState snapshot, String fingerprint, MemberRequest request)
            throws ClusterException {
        String text = problem;
        if (text.isEmpty() && snapshot.isInstalled()) {
            String edits = String.join("\n", edits(snapshot, null));
            text = snapshot.equals(state) ? edits : ""; // A concurrent commit also changes the files.
        }
        Revision newer = snapshot.committed().sequence() > request.sequence() ? snapshot.committed() : null;
        JoinSecrets secrets = secretsFor(fingerprint, snapshot.committed());
        return new MemberReply(MemberReply.Result.OK, text, progress(snapshot), newer, Findings.NONE, secrets);
    }

    /** Returns this node's join secrets for a revision, if the peer with this fingerprint may have them. */
    public JoinSecrets secretsFor(String fingerprint, Revision revision) {
        return revision.isServer(fingerprint) ? secrets(revision) : JoinSecrets.NONE;
    }

    /** Reads this node's join secrets for a revision. A witness passes none on. */
    JoinSecrets secrets(Revision revision) {
        return revision.isWitness(nodeId()) ? JoinSecrets.NONE : JoinSecrets.load(store.disk(), revision);
    }

    /**
     * Stores those of a server's join secrets that this node lacks. It never replaces a file, because the administrator
     * may have changed it. A failure stops no change, because the parent reports a missing secret, and retries.
     *
     * @return whether all missing files were written, and there was at least one
     */
    boolean addSecrets(JoinSecrets offered, Revision revision) {
        // The first check spares the usual call the wait for a reload.
        if (offered.missingOn(store.disk(), revision.text()).isEmpty()) {
            return false;
        }
        synchronized (this) {
            JoinSecrets missing = offered.missingOn(store.disk(), revision.text());
            if (missing.isEmpty() || isRetired || store.isReassigned(state)) {
                return false;
            }
            try {
                store.install(missing, revision.text(), notice -> LOG.warn("{}", notice));
            } catch (ClusterException e) {
                LOG.error("This node cannot store the satellites' join secret. {}", e.reason());
                return false;
            }
            missing.byFile().keySet().forEach(file -> LOG.info("Wrote the satellites' join secret to {}", file));
            if (JoinSecrets.files(committed().text()).stream().anyMatch(missing.byFile()::containsKey)) {
                hasUnloadedSecret = true;
                activeSequence = 0;
            }
            return true;
        }
    }

    private MemberReply earlierRevision(MemberState snapshot, long maxSequence) {
        Revision revision = history.entries(snapshot.committed()).stream()
                .filter(entry -> entry.sequence() <= maxSequence)
                .findFirst()
                .flatMap(entry -> history.read(entry.sequence()))
                .orElse(null);
        return new MemberReply(MemberReply.Result.OK, "", progress(snapshot), revision);
    }

    private synchronized MemberReply execute(String fingerprint, MemberRequest request) throws ClusterException {
        if (isRetired || !committed().trusts(fingerprint)) {
            throw new ClusterException(CONCURRENT_CHANGE);
        }
        if (!committed().isServer(fingerprint) && !isLocal(fingerprint)) {
            throw new ClusterException("It accepts no change from a witness.");
        }
        List<String> warnings = new ArrayList<>();
        Findings findings = Findings.NONE;
        switch (request.kind()) {
            case VALIDATE -> {
                NodeRuntime.Validation validation = validate(request);
                warnings.addAll(validation.warnings());
                findings = validation.findings();
            }
            case PREPARE -> prepare(request);
            case ACCEPT -> accept(request);
            case COMMIT -> {
                warnings.addAll(commit(request.requiredRevision()));
                addSecrets(request.secrets(), committed());
            }
            case RETIRE -> {
                if (retire()) {
                    warnings.add(KEY_ERASED);
                }
            }
            case ACTIVATE -> activate();
            case STATUS, HISTORY -> {}
        }
        Revision accepted =
                request.kind() == MemberRequest.Kind.PREPARE ? state.vote().accepted() : null;
        return new MemberReply(MemberReply.Result.OK, String.join("\n", warnings), progress(state), accepted, findings);
    }

    private boolean isLocal(String fingerprint) {
        return committed()
                .member(nodeId())
                .filter(self -> self.fingerprint().equals(fingerprint))
                .isPresent();
    }

    private MemberReply.Progress progress(MemberState snapshot) {
        Revision revision = snapshot.committed();
        return new MemberReply.Progress(
                revision.sequence(),
                revision.id(),
                revision.text().version(),
                snapshot.vote().promised(),
                snapshot.vote().acceptedBallot(),
                activeSequence == revision.sequence(),
                settledSequence());
    }

    private NodeRuntime.Validation validate(MemberRequest request) throws ClusterException {
        checkCurrent(request, true);
        checkNotReassigned();
        Revision next = request.requiredRevision();
        if (!state.isInstalled()) {
            commit(committed());
        }
        List<String> edits = edits(state, next);
        if (!edits.isEmpty() && !request.options().overwrites()) {
            throw new ClusterException(String.join("\n", edits));
        }
        Optional<ConfigText> replaced = edits.isEmpty() ? Optional.empty() : store.currentText();
        if (replaced.isPresent() && !replaced.get().hasHeaderOf(committed().text())) {
            OtherManagers.checkHeader(replaced.get(), store.configuration().toString());
        }
        String keyFile = state.local().keyFile();
        return new SecretCheck(store.disk(), committed(), next, request.secrets())
                .run(text -> host.validate(
                        NodeStore.localText(text, keyFile),
                        NodeStore.keyFile(keyFile),
                        request.options().isForced()));
    }

    /** Describes the edits by hand or by other tools that the next revision would discard. */
    private List<String> edits(MemberState snapshot, @Nullable Revision next) throws ClusterException {
        List<String> edits = new ArrayList<>();
        if (store.isTextEdited(snapshot)
                && (next == null
                        || store.currentText()
                                .filter(text -> NodeStore.isSameFile(text, next.text())
                                        || NodeStore.isSameFile(
                                                ImpliedTimes.madeExplicit(
                                                        snapshot.committed().text(), text),
                                                next.text()))
                                .isEmpty())) {
            edits.add(store.configuration() + " was edited by hand or by another tool. "
                    + (snapshot.committed().isWitness(nodeId())
                            ? "A witness cannot apply its edits. To discard them, make a change with --overwrite on a server."
                            : "To keep the edit, run \"carousel cluster apply " + store.configuration()
                                    + "\" on that node. To discard it, make a change with --overwrite."));
        }
        if (store.isKeyEdited(snapshot)
                && (next == null || next.key().equals(snapshot.committed().key()))) {
            edits.add(NodeStore.keyFile(snapshot.local().keyFile())
                    + " was replaced by hand or by another tool. Run \"carousel cluster rotate-key\".");
        }
        return edits;
    }

    private void prepare(MemberRequest request) throws ClusterException {
        MemberState.Vote vote = state.vote();
        // Rejecting an equal ballot keeps a restarted proposer from using it for a second proposal.
        checkCurrent(request, request.ballot() > vote.promised());
        state = store.save(state.with(new MemberState.Vote(request.ballot(), vote.acceptedBallot(), vote.accepted())));
    }

    private void accept(MemberRequest request) throws ClusterException {
        checkCurrent(request, request.ballot() >= state.vote().promised());
        addSecrets(request.secrets(), request.requiredRevision()); // They must survive the loss of the initiator.
        state = store.save(
                state.with(new MemberState.Vote(request.ballot(), request.ballot(), request.requiredRevision())));
    }

    private void checkCurrent(MemberRequest request, boolean isBallotCurrent) throws ClusterException {
        if (request.sequence() > committed().sequence() && !problem.isEmpty()) {
            throw new ClusterException(problem);
        }
        if (request.sequence() != committed().sequence() || !isBallotCurrent) {
            throw new ClusterException(CONCURRENT_CHANGE);
        }
    }

    private void checkNotReassigned() throws ClusterException {
        if (store.isReassigned(state)) {
            throw new ClusterException(store.configuration()
                    + " has another cluster_name, so it is left unchanged. Restore the name, or delete "
                    + store.directory() + " and restart the node.");
        }
    }

    /** Stores a decided revision unless it is old, and completes the installation. Returns notices about backups. */
    synchronized List<String> commit(Revision revision) throws ClusterException {
        if (isRetired
                || revision.member(nodeId()).isEmpty()
                || !revision.nodeIds().containsAll(revision.memberIds())) {
            throw new ClusterException("The configuration does not list this node and all other members.");
        }
        List<String> notices = new ArrayList<>();
        try {
            if (revision.sequence() > committed().sequence()) {
                state = store.save(new MemberState(state.local(), revision, MemberState.Vote.NONE, state.installed()));
            }
            if (!state.isInstalled()) {
                checkNotReassigned();
                state = store.install(state, notices::add);
                problem = "";
                LOG.info("Wrote config_version {} to {}", committed().text().version(), store.configuration());
            }
            return notices;
        } catch (ClusterException e) {
            throw remember(e);
        } finally {
            addToHistory(committed(), notices);
            notices.forEach(notice -> LOG.warn("{}", notice));
        }
    }

    /** A failure does not stop the change, because the other members have the revision, and the next commit retries. */
    private void addToHistory(Revision revision, List<String> notices) {
        try {
            history.add(revision);
        } catch (ClusterException e) {
            if (unrecordedSequence != revision.sequence()) {
                notices.add("The history of this node lacks config_version "
                        + revision.text().version() + ". " + e.reason());
            }
            unrecordedSequence = revision.sequence();
        }
    }

    private void activate() throws ClusterException {
        Revision revision = committed();
        if (activeSequence == revision.sequence() || host.ring().members().isEmpty()) {
            return; // A node that is still starting activates the revision when it has formed a ring.
        }
        commit(revision);
        try {
            // Reloading an edited file would activate settings that the other nodes do not have.
            if ((hasUnloadedSecret || !host.isRunning(revision))
                    && edits(state, null).isEmpty()) {
                host.activate(revision);
            }
        } catch (ClusterException e) {
            throw remember(new ClusterException("The reload failed: " + e.reason()
                    + "\nIf \"carousel check\" accepts the file on that node, restart the node."));
        }
        activeSequence = revision.sequence();
        hasUnloadedSecret = false;
        problem = "";
    }

    private ClusterException remember(ClusterException failure) {
        if (!failure.reason().equals(problem)) {
            LOG.error("This node cannot apply the cluster's configuration. {}", failure.reason());
        }
        problem = failure.reason();
        return failure;
    }

    /**
     * Stops this node after its removal, and erases its key, its join secrets and its configuration, which has the
     * applications' passwords. A configuration that was edited by hand exists nowhere else, so it is only moved aside.
     *
     * @return whether this call has erased the key. Files that now belong to another cluster stay as they are
     */
    synchronized boolean retire() throws ClusterException {
        if (isRetired) {
            return false;
        }
        isRetired = true;
        boolean ownsFiles = !store.isReassigned(state);
        try {
            if (ownsFiles) {
                LOG.warn(
                        "This node was removed from the cluster. It erases {} and the cluster key, and stops",
                        store.configuration());
                if (store.isTextEdited(state)) {
                    store.moveAside(store.configuration(), ".removed")
                            .ifPresent(copy -> LOG.warn("The file was edited by hand, so it is kept as {}", copy));
                } else {
                    store.disk().delete(store.configuration());
                }
                eraseSecrets();
                store.eraseKey(state);
            }
            store.disk().delete(store.tokenFile());
            store.disk().delete(store.stateFile());
            store.setAdopted(false);
            history.clear();
            return ownsFiles;
        } finally {
            if (ownsFiles) {
                host.stop();
            }
        }
    }

    private void eraseSecrets() {
        for (String file : JoinSecrets.files(committed().text())) {
            try {
                store.disk().delete(Path.of(file));
            } catch (ClusterException e) {
                LOG.error("This removed node keeps the satellites' join secret. {} Delete it yourself.", e.reason());
            }
        }
    }
}
