package carousel.cluster.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.crypto.ClusterSecret;
import carousel.api.internal.Adoption;
import carousel.api.internal.RingEncryption;
import carousel.api.internal.config.ConfigurationReader;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.cluster.internal.net.AdmissionReply;
import carousel.cluster.internal.net.AdmissionRequest;
import carousel.cluster.internal.net.JoinClient;
import carousel.cluster.internal.net.JoinToken;
import carousel.cluster.internal.protocol.ChangeParticipant;
import carousel.cluster.internal.protocol.Edits;
import carousel.cluster.internal.protocol.WitnessRules;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.LocalDisk;
import carousel.cluster.internal.store.MemberState;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Origin;
import carousel.cluster.internal.store.OtherManagers;
import carousel.cluster.internal.store.Revision;
import carousel.cluster.internal.store.RevisionHistory;
import carousel.common.certificate.NodeIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the change protocol if this node has opted in through {@code init}, {@code join} or {@code adopt}. Otherwise
 * it opens no port and starts no thread.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {ClusterComponent.class, QuorumListener.class},
        immediate = true)
public final class ClusterComponent implements QuorumListener {
    public static final String NOT_MANAGED =
            "\"carousel cluster\" does not manage this node. Create a cluster with \"carousel"
                    + " cluster init\", or take over the existing one with \"carousel cluster adopt\". If the other"
                    + " nodes are managed, add the address and the token that \"carousel cluster token\" prints there.";

    public static final String UNENCRYPTED_WARNING =
            "Warning: the ring is unencrypted, so anyone on its network can read its messages.";

    private static final Logger LOG = LoggerFactory.getLogger("CFG");
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

    /** While this key exists, the cmap service does not stop a node that has an older {@code config_version}. */
    private static final String MANAGED_KEY = "runtime.config.cluster_managed";

    private final NodeServices services;
    private final NodeStore store;
    private final Icmap map;
    private volatile @Nullable ManagedNode node;
    private volatile String startProblem = "";

    /** Catches up with the other members. The engine has a higher start level, so it reads the updated files. */
    @Activate
    public ClusterComponent(BundleContext context, @Reference Icmap map) throws InterruptedException {
        this.map = map;
        services = new NodeServices(context);
        store = new NodeStore(
                new LocalDisk(),
                Path.of(Objects.requireNonNullElse(context.getProperty("carousel.conf"), "corosync.conf"))
                        .toAbsolutePath());
        try {
            MemberState state = store.load();
            if (state != null) {
                ManagedNode started = start(store.keepCipher(state, notice -> LOG.error("{}", notice)));
                if (started.participant().isVoter()) {
                    started.awaitCatchUp(CATCH_UP_TIMEOUT);
                }
            }
        } catch (ClusterException e) {
            startProblem = e.reason();
            LOG.error("This node takes no part in \"carousel cluster\" commands. {}", e.reason());
        }
    }

    private ManagedNode start(MemberState state) throws ClusterException {
        try {
            store.makePrivate(state);
        } catch (ClusterException e) {
            LOG.error("Other users may be able to read this node's secrets. {}", e.reason());
        }
        ManagedNode started = new ManagedNode(store, state, new OsgiNodeRuntime(services, store));
        node = started;
        map.set(MANAGED_KEY, CmapValue.unsigned8(1));
        started.start();
        return started;
    }

    @Deactivate
    void close() {
        ManagedNode current = node;
        if (current != null) {
            current.close();
            map.delete(MANAGED_KEY);
        }
    }

    @Override
    public void quorumChanged(QuorumState state) {
        ManagedNode current = node;
        if (current != null) {
            current.ringChanged();
        }
    }

    public NodeStore store() {
        return store;
    }

    public boolean isManaged() {
        return node != null || !startProblem.isEmpty();
    }

    public ManagedNode node() throws ClusterException {
        ManagedNode current = node;
        if (current == null) {
            throw new ClusterException(
                    startProblem.isEmpty() ? NOT_MANAGED + "\n" + OtherManagers.MANUAL_STEPS : startProblem);
        }
        return current;
    }

    /** Returns whether this node encrypts all ring traffic. */
    public boolean isEncrypted() throws ClusterException {
        return RingEncryption.isOn(services.running());
    }

    /** Rejects a command on a machine that would act with the TLS key and the votes of another member. */
    public void requireOwnState() throws ClusterException {
        ChangeParticipant participant = node().participant();
        if (services.running().local().nodeId() != participant.nodeId()) {
            throw new ClusterException("This node runs with another id than the one with which it was set up. "
                    + store.adviceForClone(participant.committed().name(participant.nodeId())));
        }
    }

    /**
     * Makes this running node a member, without changing its corosync.conf or its failure detection.
     *
     * @param token a token from the member at {@code address}, or null on the first node
     * @return whether the member at {@code address} has another default mode of failure detection than this node
     */
    public synchronized boolean adopt(String address, @Nullable JoinToken token, int port, String user)
            throws ClusterException {
        if (node != null) {
            throw new ClusterException("This node is already managed. To start over, delete " + store.directory()
                    + " and restart the node.");
        }
        ClusterConfiguration running = services.running();
        ConfigText text = store.readText(store.configuration());
        String keyFile = text.value("totem", "keyfile").orElse("");
        OtherManagers.check(store, NodeStore.keyFile(keyFile));
        Edits.checkSupported(text);
        Bytes key = store.disk().read(NodeStore.keyFile(keyFile));
        int nodeId = running.local().nodeId();
        if (key == null) {
            throw new ClusterException("The cluster has no key file. Create one and turn on encryption first "
                    + "(docs/operating/encryption.md).");
        }
        if (!isLoaded(running)
                || !running.key().equals(ClusterSecret.of(key.array()))
                || ListedNode.find(text, nodeId).isEmpty()) {
            throw new ClusterException(
                    "The node does not run with its current files. Run \"corosync-cfgtool -R\" first.");
        }
        // With a token, the cluster is already managed, and cannot change its file before this node is.
        if (token == null && RingEncryption.isOffByOmission(running)) {
            throw new ClusterException("The ring is unencrypted, although it has a key file. Before you adopt it, "
                    + RingEncryption.REMEDY + ". To leave it unencrypted, set \"crypto_cipher: none\".");
        }
        NodeIdentity identity = NodeIdentity.generate();
        Revision revision = Revision.first(
                text, key, new ClusterMember(nodeId, identity.fingerprint(), ClusterMember.Role.VOTER), port);
        revision = revision.with(Origin.now(revision.name(nodeId), user, "adopt"));
        boolean othersHaveMarker = true;
        if (token == null) {
            WitnessRules.requireServer(revision, nodeId);
        } else {
            try (JoinClient client = new JoinClient(address, port, token, identity)) {
                AdmissionReply reply = client.request(
                        AdmissionRequest.Kind.ADOPT,
                        revision.name(nodeId),
                        List.of(),
                        Edits.filesDigest(text, key),
                        user);
                revision = reply.granted();
                othersHaveMarker = reply.isAdopted();
            }
        }
        store.disk().delete(store.tokenFile());
        new RevisionHistory(store).clear();
        boolean needsMarker = Adoption.needsMarker(running, othersHaveMarker);
        store.setAdopted(needsMarker);
        start(store.save(
                MemberState.initial(new MemberState.Local(nodeId, keyFile, new Bytes(identity.encode())), revision)));
        return token != null && needsMarker != othersHaveMarker;
    }

    private boolean isLoaded(ClusterConfiguration running) throws ClusterException {
        try {
            return services.get(ConfigurationReader.class)
                    .reread(running, services.nodeName())
                    .next()
                    .keys()
                    .equals(running.keys());
        } catch (ConfigurationException e) {
            throw new ClusterException(String.valueOf(e.getMessage()));
        }
    }
}
