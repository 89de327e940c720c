package carousel.cluster.internal;

import carousel.cluster.internal.net.AdmissionReply;
import carousel.cluster.internal.net.AdmissionRequest;
import carousel.cluster.internal.net.TlsConnection;
import carousel.cluster.internal.net.TlsListener;
import carousel.cluster.internal.protocol.Change;
import carousel.cluster.internal.protocol.ChangeOptions;
import carousel.cluster.internal.protocol.Edits;
import carousel.cluster.internal.protocol.NodeRuntime;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import carousel.text.Printable;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the join listener: checks the token and adds the peer to the cluster. */
record JoinHandler(ManagedNode node, NodeStore store, NodeRuntime host) implements TlsListener.Handler {
    private static final Logger LOG = LoggerFactory.getLogger("CFG");

    @Override
    public void serve(TlsConnection connection, Runnable authenticated) throws IOException {
        try {
            AdmissionRequest request = connection.receive(AdmissionRequest::read, AdmissionRequest.MAX_BYTES);
            node.tokens().check(request.secret());
            authenticated.run();
            boolean isPrivate = store.isPrivate();
            if (request.kind().isPreview()) {
                Revision preview = edit(node.participant().committed(), request, connection.fingerprint());
                connection.send(new AdmissionReply(preview.withKey(Bytes.EMPTY), isPrivate, ""));
                request = connection.receive(AdmissionRequest::read, AdmissionRequest.MAX_BYTES);
            }
            connection.send(new AdmissionReply(admit(request, connection.fingerprint()), isPrivate, ""));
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
            Revision revision = node.change(
                            request.kind().isReplacement() ? change.with(Change.Condition.ALL_MANAGED) : change,
                            line -> {},
                            line -> {})
                    .next();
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

    private Revision edit(Revision base, AdmissionRequest request, String fingerprint) throws ClusterException {
        if (base.trusts(fingerprint)) {
            throw new ClusterException("This node is already a member.");
        }
        List<String> addresses = List.of(request.addresses().split(",", -1));
        return switch (request.kind()) {
            case ADOPT -> Edits.adopt(base, request.name(), request.filesDigest(), fingerprint);
            case PREVIEW, JOIN, PREVIEW_WITNESS, JOIN_WITNESS ->
                Edits.withRole(
                        Edits.join(
                                base,
                                request.name(),
                                addresses,
                                fingerprint,
                                host.ring().members()),
                        request.name(),
                        request.kind().isWitness());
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
