package carousel.engine.internal.ring;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.NodeNames;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.knet.Connectivity;
import carousel.api.internal.knet.Knet;
import carousel.api.internal.knet.KnetFactory;
import carousel.api.internal.knet.KnetListener;
import carousel.api.internal.log.Priority;
import carousel.api.internal.totem.RingStore;
import carousel.api.internal.totem.Totem;
import carousel.api.internal.totem.TotemFactory;
import carousel.api.internal.totem.TotemListener;
import carousel.api.internal.totem.TotemNetwork;
import carousel.api.knet.LinkStatus;
import carousel.api.loop.EventLoop;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;

/** Connects the ring to the link manager and passes datagrams between them. */
public final class RingOverLinks implements KnetListener, TotemNetwork {
    private static final Logger LOG = SubsystemLog.of("TOTEM");

    /**
     * The datagram size that the kernel can still send in one system call (64 KiB): 44 packets at an MTU of 1500 with
     * the largest encryption overhead. A longer datagram would need a second call.
     */
    private static final int PREFERRED_DATAGRAM_BYTES = 58 << 10;

    private final int nodeId;
    private final Knet knet;
    private final Totem totem;
    private final MembershipTrace trace;
    private final Runnable afterHeartbeat;

    /**
     * Creates the link manager and the ring member, without starting them.
     *
     * @param listener receives the ring's messages and membership changes
     * @param afterHeartbeat runs after each heartbeat of the links
     */
    public RingOverLinks(
            ClusterConfiguration configuration,
            EventLoop loop,
            KnetFactory knetFactory,
            TotemFactory totemFactory,
            RingStore ringStore,
            TotemListener listener,
            Runnable afterHeartbeat) {
        this.afterHeartbeat = afterHeartbeat;
        nodeId = configuration.local().nodeId();
        trace = new MembershipTrace(loop);
        LOG.info(Priority.NOTICE, "Initializing transport (Kronosnet).");
        knet = knetFactory.open(configuration.knet(), loop, this);
        LOG.info("totemknet initialized");
        Totem opened = null;
        try {
            opened = totemFactory.open(configuration.totem(), loop, this, ringStore, listener);
        } finally {
            if (opened == null) {
                knet.close();
            }
        }
        totem = opened;
    }

    public Knet knet() {
        return knet;
    }

    public MembershipTrace trace() {
        return trace;
    }

    public void setLinkEnabled(int linkNumber, boolean enabled) {
        List<LinkStatus> links = linksToPeers(linkNumber);
        if (links.isEmpty()) {
            throw new CorosyncException(CorosyncStatus.NOT_EXIST, "There is no link " + linkNumber + " to any node.");
        }
        links.forEach(link -> knet.setLinkEnabled(link.hostId(), linkNumber, enabled));
        if (!enabled && linksToPeers(linkNumber).stream().anyMatch(LinkStatus::enabled)) {
            throw new CorosyncException(
                    CorosyncStatus.NOT_SUPPORTED, "Links can be disabled only with the knet transport.");
        }
    }

    private List<LinkStatus> linksToPeers(int linkNumber) {
        return knet.links().stream()
                .filter(link -> link.linkNumber() == linkNumber && link.hostId() != nodeId)
                .toList();
    }

    public Totem totem() {
        return totem;
    }

    @Override
    public void broadcast(ByteBuffer datagram, boolean loopback) {
        trace.sent(0, datagram);
        knet.broadcast(datagram, loopback);
    }

    @Override
    public void unicast(int targetNodeId, ByteBuffer datagram) {
        trace.sent(targetNodeId, datagram);
        knet.unicast(targetNodeId, datagram);
    }

    @Override
    public int preferredDatagramBytes() {
        return PREFERRED_DATAGRAM_BYTES;
    }

    @Override
    public boolean accepts(int sourceHostId, ByteBuffer datagram) {
        return TotemTarget.isFor(nodeId, datagram);
    }

    @Override
    public void received(int sourceHostId, ByteBuffer datagram) {
        if (sourceHostId != nodeId) {
            trace.received(sourceHostId, datagram);
        }
        totem.received(sourceHostId, datagram); // A leaving node still needs the token for its last messages.
    }

    @Override
    public void reachabilityChanged(int hostId, boolean reachable) {
        // As in Corosync, the state of the links does not change the membership.
    }

    @Override
    public boolean isMember(int hostId) {
        return totem.status().members().contains(hostId);
    }

    @Override
    public Connectivity connectivity() {
        return knet.connectivity();
    }

    @Override
    public void connectivityChanged() {
        totem.connectivityChanged();
    }

    @Override
    public void afterHeartbeat() {
        totem.afterHeartbeat();
        afterHeartbeat.run();
    }

    public void releaseQuarantine(int quarantinedNodeId, NodeNames names) {
        if (!totem.releaseQuarantine(quarantinedNodeId)) {
            throw new CorosyncException(
                    CorosyncStatus.NOT_EXIST, names.describe(quarantinedNodeId) + " is not quarantined.");
        }
    }
}
