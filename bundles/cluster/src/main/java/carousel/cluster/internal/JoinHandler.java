package carousel.cluster.internal;

import carousel.cluster.internal.net.AdmissionReply;
import carousel.cluster.internal.net.AdmissionRequest;
import carousel.cluster.internal.net.TlsConnection;
import carousel.cluster.internal.net.TlsListener;
import carousel.cluster.internal.protocol.ChangeOptions;
import carousel.cluster.internal.protocol.Edits;
import carousel.cluster.internal.protocol.NodeRuntime;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import carousel.text.Printable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermission;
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
            boolean isPrivate =
                    !Files.getPosixFilePermissions(store.configuration()).contains(PosixFilePermission.OTHERS_READ);
            if (request.kind() == AdmissionRequest.Kind.PREVIEW) {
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
            Revision revision = node.change(base -> edit(base, request, fingerprint), ChangeOptions.NONE, line -> {});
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
        return request.kind() == AdmissionRequest.Kind.ADOPT
                ? Edits.adopt(base, request.name(), request.filesDigest(), fingerprint)
                : Edits.join(
                        base,
                        request.name(),
                        List.of(request.addresses().split(",", -1)),
                        fingerprint,
                        host.ring().members());
    }
}
