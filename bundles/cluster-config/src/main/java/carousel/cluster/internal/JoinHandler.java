package carousel.cluster.internal;

import carousel.cluster.internal.net.AdmissionReply;
import carousel.cluster.internal.net.AdmissionRequest;
import carousel.cluster.internal.net.TlsConnection;
import carousel.cluster.internal.net.TlsListener;
import carousel.cluster.internal.protocol.Change;
import carousel.cluster.internal.protocol.ChangeCoordinator;
import carousel.cluster.internal.protocol.ChangeOptions;
import carousel.cluster.internal.protocol.ChangeParticipant;
import carousel.cluster.internal.protocol.Edits;
import carousel.cluster.internal.protocol.FormerIds;
import carousel.cluster.internal.protocol.NodeRuntime;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.JoinSecrets;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import carousel.text.Printable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the join listener: checks the token and adds the peer to the cluster. */
record JoinHandler(ManagedNode node, NodeStore store, NodeRuntime host) implements TlsListener.Handler {
    private static final Logger LOG = LoggerFactory.getLogger("CFG");

    /** Leaves the last attempt a minute before the client's timeout. */
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(2);

    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    @Override
    public void serve(TlsConnection connection, Runnable authenticated) throws IOException {
        try {
            AdmissionRequest request = connection.receive(AdmissionRequest::read, AdmissionRequest.MAX_BYTES);
            node.tokens().check(request.secret());
            authenticated.run();
            boolean isAdopted = store.isAdopted();
            if (request.kind().isPreview()) {
                Revision preview = edit(node.participant().committed(), request, connection.fingerprint());
                connection.send(new AdmissionReply(preview.withKey(Bytes.EMPTY), isAdopted, ""));
                request = connection.receive(AdmissionRequest::read, AdmissionRequest.MAX_BYTES);
            }
            Revision admitted = admit(request, connection.fingerprint());
            JoinSecrets secrets = node.participant().secretsFor(connection.fingerprint(), admitted);
            connection.send(new AdmissionReply(admitted, isAdopted, "", secrets));
        } catch (ClusterException e) {
            connection.send(new AdmissionReply(null, false, e.reason()));
            throw new IOException(e.reason(), e); // The listener logs a rejected token, with a rate limit.
        }
    }

    private Revision admit(AdmissionRequest request, String fingerprint) throws ClusterException {
        node.tokens().use(request.secret());
        try {
            String action = request.kind() == AdmissionRequest.Kind.ADOPT
                    ? "adopt "
                    : request.kind().isReplacement()
                            ? "join --replace "
                            : request.kind().isWitness() ? "join --witness " : "join ";
            // A new node could not get its vote without quorum, so only a replacement overrides that check.
            boolean isForced = request.isForced() && request.kind().isReplacement();
            Change change = Change.of(
                    base -> edit(base, request, fingerprint),
                    new ChangeOptions(false, isForced, false),
                    request.user(),
                    action + request.name() + (isForced ? " --force" : ""));
            if (!request.isForced()) {
                change = change.with(Change.Condition.SAFE_PROMOTION);
            }
            Revision revision = changeWhenPossible(
                    request.kind().isReplacement() ? change.with(Change.Condition.ALL_MANAGED) : change);
            LOG.info("Admitted node {} to the cluster with a join token", Printable.of(request.name()));
            return revision;
        } catch (ClusterException e) {
            LOG.warn("Node {} could not join: {}", Printable.of(request.name()), Printable.of(e.reason()));
            if (!e.isUndecided()) {
                node.tokens().restore(request.secret());
            }
            throw e;
        } finally {
            node.updateListeners();
        }
    }

    /** Repeats a change that another one has prevented, so that several machines can join concurrently. */
    private Revision changeWhenPossible(Change change) throws ClusterException {
        long deadlineNanos = System.nanoTime() + RETRY_TIMEOUT.toNanos();
        while (true) {
            boolean wasAnotherJoining = isAnotherJoining();
            try {
                return node.change(change, line -> {}, line -> {}).next();
            } catch (ClusterException e) {
                boolean isTransient = e.reason().contains(ChangeParticipant.CONCURRENT_CHANGE)
                        || e.reason().equals(ChangeCoordinator.OVERTAKEN)
                        || wasAnotherJoining
                        || isAnotherJoining();
                if (!isTransient
                        || e.isUndecided()
                        || System.nanoTime() - deadlineNanos > 0
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
            // The random part keeps two members from interrupting each other's ballots repeatedly.
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(RETRY_DELAY_NANOS, 2 * RETRY_DELAY_NANOS));
        }
    }

    /** Returns whether a new node is in the ring without its vote. It may not respond yet, and is about to change votes. */
    private boolean isAnotherJoining() {
        Set<Integer> ring = host.ring().members();
        return node.participant().committed().members().stream()
                .anyMatch(member -> !member.isVoter() && ring.contains(member.id()));
    }

    private Revision edit(Revision base, AdmissionRequest request, String fingerprint) throws ClusterException {
        if (base.trusts(fingerprint)) {
            throw new ClusterException("This node is already a member.");
        }
        List<String> addresses = List.of(request.addresses().split(",", -1));
        return switch (request.kind()) {
            case ADOPT -> Edits.adopt(base, request.name(), request.filesDigest(), fingerprint);
            case PREVIEW, JOIN, PREVIEW_WITNESS, JOIN_WITNESS -> {
                Revision joined = Edits.join(
                        base,
                        request.name(),
                        addresses,
                        fingerprint,
                        host.ring().members(),
                        request.nodeId());
                yield Edits.withRole(
                        FormerIds.replaced(
                                joined, request.name(), node.participant().history()),
                        request.name(),
                        request.kind().isWitness());
            }
            case PREVIEW_REPLACE, REPLACE ->
                Edits.replace(
                        base,
                        request.name(),
                        request.addresses().isEmpty() ? List.of() : addresses,
                        fingerprint,
                        host.ring().members());
        };
    }
}
