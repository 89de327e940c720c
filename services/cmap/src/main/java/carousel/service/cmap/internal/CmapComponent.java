package carousel.service.cmap.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import carousel.api.internal.CmapRange;
import carousel.api.internal.DirectCmap;
import carousel.api.internal.log.FlightRecorder;
import carousel.api.process.ThreadPools;
import carousel.api.service.ClusterService;
import carousel.api.service.NodeControl;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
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

/** Publishes the {@link Cmap} service (id 0), and handles the keys that trigger a dump or a new ring when set. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = Cmap.class, immediate = true)
@Capability(namespace = ClusterService.NAMESPACE, attribute = "name=cmap")
public final class CmapComponent implements Cmap, DirectCmap {
    /** The polling interval for tracked statistics (services reference 5.3). */
    private static final long POLL_INTERVAL_MILLIS = 1500;

    private static final Set<CmapEvent.Kind> WRITTEN = Set.of(CmapEvent.Kind.ADD, CmapEvent.Kind.MODIFY);

    private final NodeAccess node = new NodeAccess(ThreadPools.shared());
    private final FlightDump flightDump = new FlightDump(node);
    private final Sources sources = new Sources(ThreadPools.shared(), System::nanoTime);
    private final MapAccess access;
    private final List<CmapTrack> triggers;
    private final ServiceRegistration<ClusterService> registration;

    @Reference(
            target = "(carousel.dump=true)",
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    volatile @Nullable Runnable stateDump;

    /** Each gets a key and its new value, and returns why a client must not set them. They do not block. */
    @Reference(target = "(carousel.cmap.veto=true)", policy = ReferencePolicy.DYNAMIC)
    private volatile List<BiFunction<String, String, Optional<String>>> vetoes = List.of();

    @Activate
    public CmapComponent(BundleContext bundle, @Reference KeyStore store) {
        NodeSources.of(node).forEach(sources::add);
        access = new MapAccess(
                store,
                sources,
                node,
                CmapLimits.ofHeap(),
                ThreadPools.shared(),
                CompletableFuture.delayedExecutor(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS, ThreadPools.shared()));
        triggers = List.of(
                store.track(NodeKeys.DUMP_STATE, WRITTEN, ThreadPools.shared(), this::dumpState),
                store.track(NodeKeys.DUMP_FLIGHT_DATA, WRITTEN, Runnable::run, this::dumpFlightData),
                store.track(NodeKeys.FORCE_GATHER, WRITTEN, ThreadPools.shared(), this::forceGather));
        registration = bundle.registerService(ClusterService.class, new CmapService(node, new NodeKeys(store)), null);
    }

    @Deactivate
    void deactivate() {
        registration.unregister();
        triggers.forEach(CmapTrack::close);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE)
    void bindSource(StatisticsSource source) {
        sources.add(source);
    }

    void unbindSource(StatisticsSource source) {
        sources.remove(source);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindRecorder(FlightRecorder recorder) {
        flightDump.bind(recorder);
    }

    void unbindRecorder(FlightRecorder recorder) {
        flightDump.unbind(recorder);
    }

    private void dumpFlightData(CmapEvent event) {
        if (isSetByClient(event)) {
            flightDump.start();
        }
    }

    private void dumpState(CmapEvent event) {
        Runnable dump = stateDump;
        if (dump != null && isSetByClient(event)) {
            dump.run();
        }
    }

    private void forceGather(CmapEvent event) {
        if (isSetByClient(event)) {
            node.execute(NodeControl::gather);
        }
    }

    /**
     * Returns whether a client set the key. The value "no" does not count, because the node writes it as the initial
     * value.
     */
    private static boolean isSetByClient(CmapEvent event) {
        return !CmapValue.of("no").equals(event.newValue());
    }

    @Override
    public CompletableFuture<CmapValue> get(CmapMap map, String key) {
        return access.get(map, key);
    }

    @Override
    public CompletableFuture<CmapValue> get(CmapMap map, String key, CmapType type) {
        return access.get(map, key, type);
    }

    @Override
    public CompletableFuture<Void> set(CmapMap map, String key, CmapValue value) {
        for (BiFunction<String, String, Optional<String>> veto : vetoes) {
            Optional<String> reason = map == CmapMap.ICMAP ? veto.apply(key, value.toString()) : Optional.empty();
            if (reason.isPresent()) {
                return CompletableFuture.failedFuture(new CorosyncException(
                        CorosyncStatus.INVALID_PARAM, "Cannot change " + key + ": " + reason.get()));
            }
        }
        CompletableFuture<Void> set = access.set(map, key, value);
        return map == CmapMap.ICMAP && key.equals(NodeKeys.DUMP_FLIGHT_DATA)
                ? set.thenCompose(done -> flightDump.done())
                : set;
    }

    @Override
    public CompletableFuture<Void> delete(CmapMap map, String key) {
        return access.delete(map, key);
    }

    @Override
    public CompletableFuture<Void> adjust(CmapMap map, String key, int step) {
        return access.adjust(map, key, step);
    }

    @Override
    public CompletableFuture<NavigableMap<String, CmapValue>> entries(CmapMap map, String prefix) {
        return access.entries(map, prefix);
    }

    @Override
    public CompletableFuture<NavigableMap<String, CmapValue>> page(CmapMap map, CmapRange range) {
        return access.page(map, range);
    }

    @Override
    public CmapTrack trackDirectly(
            CmapMap map, String key, boolean isPrefix, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        return access.trackDirectly(map, key, isPrefix, kinds, listener);
    }

    @Override
    public CmapTrack track(CmapMap map, String key, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        return access.track(map, key, kinds, listener);
    }

    @Override
    public CmapTrack trackAll(CmapMap map, String prefix, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        return access.trackAll(map, prefix, kinds, listener);
    }
}
