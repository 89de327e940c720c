package carousel.knet.internal;

import carousel.api.compression.CompressionProvider;
import carousel.api.crypto.CryptoProvider;
import carousel.api.knet.Knet;
import carousel.api.knet.KnetFactory;
import carousel.api.knet.KnetListener;
import carousel.api.knet.KnetSettings;
import carousel.api.loop.EventLoop;
import carousel.api.node.Node;
import carousel.api.transport.TransportProvider;
import carousel.knet.internal.endpoint.InterfaceNumbers;
import carousel.knet.internal.endpoint.SystemInterfaceNumbers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens link managers and passes them the available transport, crypto and compression providers. Providers can change
 * on any thread, and each link manager is notified on its own event loop. It always reads the newest set, so the order
 * of the notifications does not matter.
 */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = KnetFactory.class, immediate = true)
public final class KnetComponent implements KnetFactory {
    private static final Logger LOG = LoggerFactory.getLogger("KNET");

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
        transports.add(provider, properties);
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
        compressions.add(provider, properties);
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
        cryptos.add(provider, properties);
        providerAdded();
    }

    void unbindCrypto(CryptoProvider provider) {
        cryptos.remove(provider);
        providerRemoved();
    }

    private ProviderSet providers() {
        return new ProviderSet(transports.bestFirst(), compressions.bestFirst(), cryptos.bestFirst());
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
