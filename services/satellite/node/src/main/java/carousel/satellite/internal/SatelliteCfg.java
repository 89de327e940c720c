package carousel.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cfg.Cfg;
import carousel.api.cfg.CfgTrack;
import carousel.api.cfg.NodeLink;
import carousel.api.cfg.NodeState;
import carousel.api.cfg.ReloadResult;
import carousel.api.cfg.ShutdownListener;
import carousel.api.cfg.ShutdownMode;
import carousel.api.loop.EventLoop;
import carousel.satellite.link.Call;
import carousel.satellite.link.Result;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/**
 * The cfg service of a satellite, which controls only the satellite itself. Other nodes' addresses come from the
 * parent. Members of the parent's ring count as connected, because the satellite reaches them through the parent.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = Cfg.class,
        property = {"service.ranking:Integer=100", "carousel.satellite=true"})
public final class SatelliteCfg implements Cfg {
    private final Cfg own;
    private final SatelliteRingFactory satellite;
    private final ParentLink parent;
    private final ParentRequests requests;

    /** Wraps the node's ordinary cfg service. */
    @Activate
    public SatelliteCfg(
            @Reference(target = "(!(carousel.satellite=true))") Cfg own,
            @Reference EventLoop loop,
            @Reference SatelliteRingFactory satellite) {
        this.own = own;
        this.satellite = satellite;
        parent = satellite.parent();
        requests = new ParentRequests(loop, parent);
    }

    @Override
    public CompletableFuture<List<InetAddress>> addresses(int nodeId) {
        return nodeId == parent.nodeId()
                ? own.addresses(nodeId)
                : requests.query(new Call.Addresses(nodeId), Result.Addresses.class, Result.Addresses::addresses);
    }

    @Override
    public CompletableFuture<Void> killNode(int nodeId, String reason) {
        return CompletableFuture.failedFuture(new CorosyncException(
                CorosyncStatus.NOT_SUPPORTED, "A satellite cannot kill nodes. Run the command on a node of the ring."));
    }

    @Override
    public CompletableFuture<ReloadResult> reload() {
        return own.reload().thenApply(result -> {
            satellite.reloaded(result);
            return result;
        });
    }

    @Override
    public CompletableFuture<List<NodeState>> nodes() {
        ParentLink.Route route = parent.route();
        return own.node(parent.nodeId())
                .thenApply(local -> Stream.concat(
                                Stream.of(local), route.members().stream().map(member -> remote(member, local, route)))
                        .sorted(Comparator.comparing(NodeState::nodeId, Integer::compareUnsigned))
                        .toList());
    }

    @Override
    public CompletableFuture<NodeState> node(int nodeId) {
        if (nodeId == parent.nodeId()) {
            return own.node(nodeId);
        }
        ParentLink.Route route = parent.route();
        CompletableFuture<NodeState> state = own.node(parent.nodeId()).thenApply(local -> remote(nodeId, local, route));
        if (route.members().contains(nodeId)) {
            return state;
        }
        // The node is not in the ring. Ask the parent for its addresses to find out whether it is configured at all.
        return addresses(nodeId)
                .thenCompose(known -> state)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        ParentRequests.hasStatus(failure, CorosyncStatus.NOT_EXIST)
                                ? new CorosyncException(
                                        CorosyncStatus.FAILED_OPERATION,
                                        "The parent does not know node " + Integer.toUnsignedString(nodeId) + ".")
                                : failure));
    }

    /** Describes another node by the one link that a satellite has: its connection to the parent. */
    private static NodeState remote(int nodeId, NodeState local, ParentLink.Route route) {
        boolean isReachable = route.members().contains(nodeId);
        NodeLink end = local.links().get(0);
        NodeLink link = new NodeLink(
                end.linkNumber(),
                "tls",
                true,
                isReachable,
                false,
                end.mtuBytes(),
                end.localAddress(),
                route.parentAddress());
        return new NodeState(nodeId, false, isReachable, local.onwireVersion(), List.of(link));
    }

    @Override
    public CompletableFuture<Void> reopenLogFiles() {
        return own.reopenLogFiles();
    }

    @Override
    public CompletableFuture<Void> tryShutdown(ShutdownMode mode) {
        return own.tryShutdown(mode);
    }

    @Override
    public CfgTrack track(ShutdownListener listener) {
        return own.track(listener);
    }
}
