package carousel.service.cmap.internal;

import carousel.api.config.ReloadPlan;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.service.AbstractClusterService;
import carousel.api.service.ServiceContext;
import carousel.api.totem.Lease;
import carousel.api.totem.LeaseListener;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The cmap service (id 0): maintains the node's keys and exchanges {@code totem.config_version} (config reference 9.5).
 * A node that joins with an older configuration than the other members shuts down before it acts on it.
 */
final class CmapService extends AbstractClusterService implements LeaseListener {
    private static final int FUNCTIONS = 1;
    private static final Logger LOG = SubsystemLog.of("CMAP");
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);
    private static final String VERSION_KEY = "totem.config_version";

    private final NodeAccess node;
    private final NodeKeys keys;
    private @Nullable ServiceContext context;
    /**
     * Whether this node has been in a ring with other nodes. The node compares its {@code config_version} with theirs
     * only the first time.
     */
    private boolean hasJoinedOthers;

    private int members;
    private boolean sent;
    private long highestVersion;

    /** The published time of a failover, or 0. */
    private long failoverMillis;

    CmapService(NodeAccess node, NodeKeys keys) {
        super(CmapMessage.SERVICE_ID, "cmap", "corosync configuration map access");
        this.node = node;
        this.keys = keys;
    }

    @Override
    public int functions() {
        return FUNCTIONS;
    }

    @Override
    public void attach(ServiceContext newContext) {
        context = newContext;
        hasJoinedOthers = false;
        keys.attached(newContext.control());
        failoverMillis = -1;
        leaseChanged(newContext.control().lease());
        node.attached(newContext);
    }

    @Override
    public void detach() {
        node.detached();
        context = null;
    }

    @Override
    public void deliver(int function, int senderNodeId, ByteBuffer message) {
        String error = function == CmapMessage.MCAST ? CmapMessage.validate(message) : "an unknown function";
        if (error != null) {
            LOG.warn(
                    "Dropped a malformed message of type {} from node {}: {}",
                    function,
                    Integer.toUnsignedString(senderNodeId),
                    error);
        } else if (CmapMessage.isSynchronisation(message)) {
            long version = CmapMessage.version(message);
            keys.version(senderNodeId, version);
            highestVersion = Long.compareUnsigned(version, highestVersion) > 0 ? version : highestVersion;
        }
    }

    @Override
    public void syncInit(List<Integer> transitional, List<Integer> newMembers, RingId ring) {
        keys.ringFormed(newMembers, transitional);
        members = newMembers.size();
        highestVersion = 0;
        sent = false;
    }

    @Override
    public boolean syncProcess() {
        ServiceContext ring = context;
        sent |= ring == null || ring.multicast(CmapMessage.synchronisation(ownVersion(ring)), EMPTY);
        return sent;
    }

    private static long ownVersion(ServiceContext ring) {
        String text = ring.control().configuration().keys().get(VERSION_KEY);
        return text == null ? 0 : Long.parseUnsignedLong(text);
    }

    @Override
    public void syncActivate() {
        ServiceContext ring = context;
        if (ring == null || members < 2) {
            return;
        }
        boolean isFirst = !hasJoinedOthers;
        hasJoinedOthers = true;
        long own = ownVersion(ring);
        boolean isOutdated = isFirst && own != 0 && Long.compareUnsigned(own, highestVersion) < 0;
        if (isOutdated && keys.isConfigurationManaged()) {
            LOG.warn(
                    "This node has config_version {}, and another member has {}. It fetches the newer configuration;"
                            + " see \"carousel cluster status\"",
                    Long.toUnsignedString(own),
                    Long.toUnsignedString(highestVersion));
        } else if (isOutdated) {
            LOG.error(
                    "Received config version ({}) is different than my config version ({})! Exiting",
                    Long.toUnsignedString(highestVersion),
                    Long.toUnsignedString(own));
            ring.control().shutDown();
        }
    }

    @Override
    public void synchronised() {
        if (context != null) {
            keys.services(context.control().status().services());
        }
    }

    @Override
    public void configurationChanged(ReloadPlan change) {
        keys.configurationChanged(change);
        keys.failover(failoverMillis, change.next().totem());
    }

    @Override
    public void leaseChanged(Lease lease) {
        if (context != null && lease.times().failoverMillis() != failoverMillis) {
            failoverMillis = lease.times().failoverMillis();
            keys.failover(failoverMillis, context.control().configuration().totem());
        }
    }
}
