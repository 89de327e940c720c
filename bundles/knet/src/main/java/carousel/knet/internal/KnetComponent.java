package carousel.knet.internal;

import carousel.api.compression.CompressionProvider;
import carousel.api.crypto.CryptoProvider;
import carousel.api.internal.ProviderLosses;
import carousel.api.internal.ProviderTrials;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.knet.Knet;
import carousel.api.internal.knet.KnetFactory;
import carousel.api.internal.knet.KnetListener;
import carousel.api.internal.providers.ProviderStatus;
import carousel.api.internal.providers.ProviderUse;
import carousel.api.knet.KnetSettings;
import carousel.api.loop.EventLoop;
import carousel.api.node.Node;
import carousel.api.transport.TransportProvider;
import carousel.knet.internal.endpoint.InterfaceNumbers;
import carousel.knet.internal.endpoint.SystemInterfaceNumbers;
import carousel.knet.internal.provider.ProviderOrigin;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Version;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;

/**
 * Opens link managers and passes them the available transport, crypto and compression providers. Providers can change
 * on any thread, and each link manager is notified on its own event loop. It always reads the newest set, so the order
 * of the notifications does not matter.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {
            KnetFactory.class,
            ProviderUse.class,
            ProviderTrials.class,
            ProviderLosses.class,
            ServiceReport.Source.class
        },
        immediate = true)
public final class KnetComponent
        implements KnetFactory, ProviderUse, ProviderTrials, ProviderLosses, ServiceReport.Source {
    private static final Logger LOG = SubsystemLog.of("KNET");

    private final RankedProviders<TransportProvider> transports = new RankedProviders<>();
    private final RankedProviders<CompressionProvider> compressions = new RankedProviders<>();
    private final RankedProviders<CryptoProvider> cryptos = new RankedProviders<>();
    private final InterfaceNumbers interfaces = new SystemInterfaceNumbers();
    private final List<KnetHandle> handles = new CopyOnWriteArrayList<>();

    /** The node, or null until it is ready. While it is null, providers may still be starting. */
    private final AtomicReference<@Nullable Node> readyNode = new AtomicReference<>();

    /** Starts the on-demand bundles that a text names, without blocking. Only the launcher provides it. */
    @Reference(target = "(carousel.demand=background)", cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable Consumer<String> demand;

    private final LongFunction<ProviderOrigin> origins;

    /** Creates the component for a tool or test that has no framework. */
    public KnetComponent() {
        this(id -> ProviderOrigin.UNKNOWN);
    }

    @Activate
    public KnetComponent(BundleContext context) {
        this(id -> describe(id, context.getBundle(id)));
    }

    /** @param origins describes the bundle with an id */
    KnetComponent(LongFunction<ProviderOrigin> origins) {
        this.origins = origins;
    }

    @Override
    public List<ProviderStatus> providerStatuses() {
        return handles.stream()
                .flatMap(handle -> handle.providerReport().statuses().stream())
                .toList();
    }

    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        return CompletableFuture.completedFuture(
                ServiceReport.of(handles.stream().flatMap(KnetHandle::problems).toList()));
    }

    @Override
    public Optional<String> awaitFailure(long bundleId) throws InterruptedException {
        for (KnetHandle handle : handles) {
            List<String> causes = new CopyOnWriteArrayList<>();
            CountDownLatch done = new CountDownLatch(1);
            Runnable query = () -> handle.whenTried(bundleId, cause -> {
                cause.ifPresent(causes::add);
                done.countDown();
            });
            if (handle.loop().tryExecute(query) && !handle.loop().await(done)) {
                return Optional.of("the event loop is blocked");
            }
            if (!causes.isEmpty()) {
                return Optional.of(causes.get(0));
            }
        }
        return Optional.empty();
    }

    @Override
    public CompletionStage<List<String>> lossesWithout(Set<Long> bundleIds) {
        CompletableFuture<List<String>> losses = CompletableFuture.completedFuture(List.of());
        for (KnetHandle handle : handles) {
            losses = losses.thenApplyAsync(
                    earlier -> Stream.concat(earlier.stream(), handle.lossesWithout(bundleIds).stream())
                            .toList(),
                    handle.loop());
        }
        return losses;
    }

    @Override
    public Knet open(KnetSettings settings, EventLoop loop, KnetListener listener) {
        KnetHandle handle = new KnetHandle(settings, loop, listener, interfaces, handles::remove);
        Consumer<String> launcher = demand;
        if (launcher != null) {
            handle.setMissingModelListener(launcher);
        }
        handles.add(handle);
        if (loop.inEventLoop()) {
            handle.start(providers());
        } else {
            loop.execute(() -> handle.start(providers()));
        }
        if (readyNode.get() != null) {
            loop.execute(handle::startupFinished);
        }
        return handle;
    }

    @Reference(
            target = "(" + Node.READY + "=true)",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindReadyNode(Node node) {
        readyNode.set(node);
        for (KnetHandle handle : handles) {
            handle.loop().tryExecute(handle::startupFinished);
        }
    }

    void unbindReadyNode(Node node) {
        readyNode.compareAndSet(node, null);
    }

    /** Closes the link managers that are still open. */
    @Deactivate
    void deactivate() {
        for (KnetHandle handle : handles) {
            runAndWait(handle, handle::close);
        }
    }

    /** Adds a transport. It is public so that tools can assemble a link manager without a framework. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindTransport(TransportProvider provider, Map<String, Object> properties) {
        transports.add(provider, properties, origin(properties));
        providerAdded();
    }

    /** Removes a transport, and blocks until no link manager uses it. */
    public void unbindTransport(TransportProvider provider) {
        transports.remove(provider);
        providerRemoved();
    }

    /** Adds a compression model. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindCompression(CompressionProvider provider, Map<String, Object> properties) {
        compressions.add(provider, properties, origin(properties));
        providerAdded();
    }

    void unbindCompression(CompressionProvider provider) {
        compressions.remove(provider);
        providerRemoved();
    }

    /** Adds a crypto model. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindCrypto(CryptoProvider provider, Map<String, Object> properties) {
        cryptos.add(provider, properties, origin(properties));
        providerAdded();
    }

    void unbindCrypto(CryptoProvider provider) {
        cryptos.remove(provider);
        providerRemoved();
    }

    private ProviderSet providers() {
        IdentityHashMap<Object, ProviderOrigin> known = new IdentityHashMap<>();
        return new ProviderSet(
                transports.bestFirst(known),
                compressions.bestFirst(known),
                cryptos.bestFirst(known),
                provider -> known.getOrDefault(provider, ProviderOrigin.UNKNOWN));
    }

    /** Runs on the thread that binds a provider, because the event loop must not wait for the framework's locks. */
    private ProviderOrigin origin(Map<String, Object> properties) {
        return properties.get("service.bundleid") instanceof Long id ? origins.apply(id) : ProviderOrigin.UNKNOWN;
    }

    private static ProviderOrigin describe(long id, @Nullable Bundle bundle) {
        if (bundle == null) {
            return new ProviderOrigin(id, "(id " + id + ")");
        }
        String name = String.valueOf(bundle.getSymbolicName());
        Version version = bundle.getVersion();
        String location = bundle.getLocation();
        ProviderOrigin.Source source = switch (location.substring(0, location.indexOf(':') + 1)) {
            case SPARE_SCHEME -> ProviderOrigin.Source.SPARE;
            case "reference:" -> ProviderOrigin.Source.DISTRIBUTION;
            case "cluster:" -> ProviderOrigin.Source.CLUSTER;
            default -> ProviderOrigin.Source.LOCAL;
        };
        HexFormat hex = HexFormat.of();
        String sortable = hex.toHexDigits(version.getMajor())
                + hex.toHexDigits(version.getMinor())
                + hex.toHexDigits(version.getMicro())
                + version.getQualifier();
        String title = name + (source == ProviderOrigin.Source.SPARE ? ", spare copy of " : " ") + version;
        return new ProviderOrigin(id, name, sortable, source, title + " (id " + id + ")");
    }

    private void providerAdded() {
        for (KnetHandle handle : handles) {
            try {
                handle.providerAdded(this::providers);
            } catch (RejectedExecutionException e) {
                LOG.debug(
                        "A new transport, crypto or compression provider is not used, because the event loop"
                                + " has stopped",
                        e);
            }
        }
    }

    /** Blocks until no link manager uses the removed provider, so that its bundle can stop safely. */
    private void providerRemoved() {
        for (KnetHandle handle : handles) {
            runAndWait(handle, () -> handle.useProviders(providers()));
        }
    }

    private static void runAndWait(KnetHandle handle, Runnable task) {
        EventLoop loop = handle.loop();
        if (loop.inEventLoop()) {
            task.run();
            return;
        }
        CountDownLatch done = new CountDownLatch(1);
        try {
            loop.execute(() -> {
                try {
                    task.run();
                } finally {
                    done.countDown();
                }
            });
            if (!loop.await(done)) {
                LOG.warn("A removed transport, crypto or compression provider may still be in use, because the event"
                        + " loop has stopped or is blocked");
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("Not waiting for the links to release a removed provider, because the event loop has stopped", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
