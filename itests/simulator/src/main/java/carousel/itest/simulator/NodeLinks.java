package carousel.itest.simulator;

import carousel.api.internal.knet.ConnectivitySettings;
import carousel.api.internal.knet.Knet;
import carousel.api.internal.knet.KnetFactory;
import carousel.api.internal.knet.KnetListener;
import carousel.api.internal.knet.LinkSettings;
import carousel.api.internal.totem.FailoverSettings;
import carousel.api.internal.totem.Totem;
import carousel.api.knet.KnetSettings;
import carousel.api.totem.TotemSettings;
import carousel.knet.internal.KnetComponent;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The real link layer of one incarnation of a node. It connects knet to the ring in the same way as the engine. */
final class NodeLinks implements KnetListener {
    // Corosync's defaults for an interface.
    private static final int PRIORITY = 1;
    private static final int PING_PRECISION = 2048;
    private static final int PONG_COUNT = 2;

    private final int nodeId;
    private final LinkLayer layer;
    private final List<Integer> allNodeIds;
    private @Nullable Totem totem;

    final SimulatedTransport transport;
    final Knet knet;

    NodeLinks(Simulation simulation, SimulatedNode node, SimulatedLoop loop, LinkLayer layer) {
        this.layer = layer;
        nodeId = node.id();
        allNodeIds = simulation.nodes().stream().map(SimulatedNode::id).toList();
        transport = new SimulatedTransport(simulation.network, node, isDaemon());
        KnetFactory factory = isOlder() ? OlderRelease.knet(transport) : currentKnet(transport);
        knet = factory.open(KnetSettings.defaults(nodeId), loop, this);
    }

    private static KnetFactory currentKnet(SimulatedTransport transport) {
        KnetComponent component = new KnetComponent();
        component.bindTransport(transport, Map.of());
        return component;
    }

    /** Opens the links to all other nodes. Corosync derives their heartbeat from the effective token timeout. */
    void open(Totem ring, TotemSettings settings, DetectionSetting detection) {
        totem = ring;
        configureFailover(settings, detection);
        for (int peer : peers()) {
            knet.addHost(peer, "node" + peer);
            for (int link = 0; link < layer.links(); link++) {
                knet.addLink(peer, linkSettings(peer, link, settings.tokenMillis()));
            }
        }
    }

    /** Passes the times to the ring. Daemons have no choice. */
    void configureFailover(TotemSettings settings, DetectionSetting detection) {
        if (totem == null || isDaemon()) {
            return;
        }
        Map<Integer, Integer> votes = new TreeMap<>();
        layer.votes().forEach((id, count) -> votes.put(id, count.intValue()));
        FailoverSettings adaptive = new FailoverSettings(
                true, layer.baseTokenMillis(), layer.times().adaptiveMillis(), layer.quarantineMillis(), votes, (int)
                        layer.totalVotes());
        long tokenMillis = settings.tokenMillis();
        FailoverSettings times = detection == DetectionSetting.ADAPTIVE
                ? adaptive
                : adaptive.tolerant(settings, tokenMillis / (2 * PONG_COUNT), tokenMillis / PONG_COUNT);
        boolean hasLease = detection != DetectionSetting.DEFAULT;
        knet.connectivity().configure(new ConnectivitySettings(true, layer.baseTokenMillis(), 0, 0, hasLease));
        totem.setFailover(hasLease ? times : times.onlyEarlyRetransmission());
    }

    private LinkSettings linkSettings(int peer, int link, long tokenMillis) {
        return new LinkSettings(
                link,
                transport.name(),
                SimulatedTransport.address(nodeId, link),
                SimulatedTransport.address(peer, link),
                PRIORITY,
                tokenMillis / (2 * PONG_COUNT),
                tokenMillis / PONG_COUNT,
                PING_PRECISION,
                PONG_COUNT);
    }

    void setLinkEnabled(int link, boolean enabled) {
        peers().forEach(peer -> knet.setLinkEnabled(peer, link, enabled));
    }

    private List<Integer> peers() {
        return allNodeIds.stream().filter(id -> id != nodeId).toList();
    }

    private boolean isOlder() {
        return layer.olderNodes().contains(nodeId);
    }

    private boolean isDaemon() {
        return layer.daemons().contains(nodeId);
    }

    @Override
    public void received(int sourceHostId, ByteBuffer datagram) {
        if (totem != null) {
            totem.received(sourceHostId, datagram);
        }
    }

    @Override
    public void reachabilityChanged(int hostId, boolean reachable) {
        // The engine does not pass this to the ring either.
    }

    @Override
    public void connectivityChanged() {
        if (totem != null) {
            totem.connectivityChanged();
        }
    }

    @Override
    public void afterHeartbeat() {
        if (totem != null) {
            totem.afterHeartbeat();
        }
    }
}
