package carousel.service.cfg.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cfg.Cfg;
import carousel.api.cfg.CfgTrack;
import carousel.api.cfg.NodeState;
import carousel.api.cfg.ReloadResult;
import carousel.api.cfg.ShutdownListener;
import carousel.api.cfg.ShutdownMode;
import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.internal.AddressSource;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.log.LogTargets;
import carousel.api.process.ThreadPools;
import carousel.api.service.ClusterService;
import carousel.common.log.Futures;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;

/** Publishes the {@link Cfg} service and registers it with the engine as Corosync's service id 1. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = Cfg.class, immediate = true)
@Capability(namespace = ClusterService.NAMESPACE, attribute = "name=cfg")
public final class CfgComponent implements Cfg {
    private static final Logger LOG = SubsystemLog.of("CFG");
    private static final String SHUTDOWN_TIMEOUT = "cfg.shutdown_timeout";
    private static final long SHUTDOWN_TIMEOUT_MILLIS = 5000;

    private final ReloadKeys reloadKeys = new ReloadKeys();
    private final CfgService service = new CfgService(ThreadPools.shared(), reloadKeys);
    private final ShutdownVote vote = new ShutdownVote(ThreadPools.shared(), this::shutdownTimeoutMillis);
    private final ServiceRegistration<ClusterService> registration;

    @Activate
    public CfgComponent(BundleContext bundle) {
        registration = bundle.registerService(ClusterService.class, service, null);
    }

    @Deactivate
    void deactivate() {
        registration.unregister();
    }

    /** The service that reopens log files, or null if none is running. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable LogTargets logTargets;

    /**
     * Provides the addresses of satellites, the nodes that attach through a ring member instead of joining the ring.
     */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable AddressSource otherAddresses;

    private volatile @Nullable Icmap icmap;

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindIcmap(Icmap map) {
        icmap = map;
        reloadKeys.bind(map);
    }

    void unbindIcmap(Icmap map) {
        if (map.equals(icmap)) {
            icmap = null;
        }
        reloadKeys.unbind(map);
    }

    private long shutdownTimeoutMillis() {
        Icmap map = icmap;
        return map != null
                        && map.get(SHUTDOWN_TIMEOUT) instanceof CmapValue.IntegerValue timeout
                        && timeout.type() == CmapType.UINT32
                ? timeout.number()
                : SHUTDOWN_TIMEOUT_MILLIS;
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE)
    void bindListener(ShutdownListener listener) {
        vote.add(listener);
    }

    void unbindListener(ShutdownListener listener) {
        vote.remove(listener);
    }

    @Override
    public CompletableFuture<ReloadResult> reload() {
        return service.request(service::reload);
    }

    @Override
    public CompletableFuture<List<NodeState>> nodes() {
        return service.request(service::nodes);
    }

    @Override
    public CompletableFuture<NodeState> node(int nodeId) {
        return nodes().thenApply(nodes -> nodes.stream()
                .filter(node -> node.nodeId() == nodeId)
                .findFirst()
                .orElseThrow(() -> new CorosyncException(CorosyncStatus.FAILED_OPERATION, CfgService.unknown(nodeId))));
    }

    @Override
    public CompletableFuture<List<InetAddress>> addresses(int nodeId) {
        CompletableFuture<List<InetAddress>> listed =
                service.request((ring, result) -> service.addresses(ring, nodeId, result));
        AddressSource source = otherAddresses;
        return source == null
                ? listed
                : listed.exceptionallyCompose(failure -> source.addresses(nodeId)
                        .thenCompose(found -> found.isEmpty() ? listed : CompletableFuture.completedFuture(found)));
    }

    @Override
    public CompletableFuture<Void> reopenLogFiles() {
        LogTargets targets = logTargets;
        if (targets == null) {
            return CompletableFuture.failedFuture(new CorosyncException(
                    CorosyncStatus.NOT_EXIST, "Cannot reopen the log files: the logging service is not running."));
        }
        // Switch threads: the log thread completes this future, and a blocking callback must not stall logging.
        return targets.reopen()
                .handleAsync(
                        (_, failure) -> {
                            if (failure != null) {
                                throw new CorosyncException(
                                        CorosyncStatus.FAILED_OPERATION,
                                        "A log file cannot be opened: " + failure.getMessage());
                            }
                            return null;
                        },
                        ThreadPools.shared());
    }

    @Override
    public CompletableFuture<Void> killNode(int nodeId, String reason) {
        byte[] bytes = reason.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_REASON_BYTES) {
            return CompletableFuture.failedFuture(new CorosyncException(
                    CorosyncStatus.NAME_TOO_LONG,
                    "The reason has " + bytes.length + " bytes, expected at most " + MAX_REASON_BYTES + "."));
        }
        return service.request((ring, result) -> service.killNode(ring, nodeId, bytes, result));
    }

    @Override
    public CfgTrack track(ShutdownListener listener) {
        vote.add(listener);
        return new CfgTrack() {
            @Override
            public void close() {
                vote.remove(listener);
            }

            @Override
            public void leave() {
                vote.excludeFromFutureVotes(listener);
            }
        };
    }

    @Override
    public CompletableFuture<Void> tryShutdown(ShutdownMode mode) {
        CompletableFuture<Void> voteResult = vote.start(mode);
        CompletableFuture<Void> done =
                voteResult.thenCompose(allowed -> service.<Void>request((ring, result) -> service.shutDown(result)));
        Futures.whenDone(done, LOG, "Withdrawing the shutdown request", (none, failure) -> {
            if (done.isCancelled()) {
                voteResult.cancel(false);
            }
        });
        return done;
    }
}
