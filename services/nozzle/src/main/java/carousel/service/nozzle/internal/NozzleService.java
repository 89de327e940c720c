package carousel.service.nozzle.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.os.VirtualInterfaces;
import carousel.api.internal.service.AbstractClusterService;
import carousel.api.internal.service.LocalService;
import carousel.api.knet.Channel;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.process.ThreadStartException;
import carousel.api.service.ServiceContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maintains the virtual Ethernet interface (nozzle) of corosync.conf. Its frames use knet and bypass the ring. */
final class NozzleService extends AbstractClusterService implements LocalService {
    private static final Logger LOG = LoggerFactory.getLogger("TOTEM");
    private static final int SERVICE_ID = 34;

    /** The knet channel that Corosync uses for the nozzle device. */
    private static final int CHANNEL = 1;

    private static final int NODE_ID_OFFSET = 4;
    private static final int ETHERNET_HEADER_BYTES = 14;
    private static final long MIN_RETRY_MILLIS = 100;
    private static final long MAX_RETRY_MILLIS = 30_000;

    private final VirtualInterfaces interfaces;
    private final ExternalCommands commands;
    private final Executor worker;

    // Confined to the event loop.

    private @Nullable ServiceContext context;
    private @Nullable Channel channel;
    private @Nullable LoopTimer retry;

    /** Whether a configuration has named an interface. Until then, no task is submitted, so no thread is started. */
    private boolean isUsed;

    /** The open interface, or null. Only the worker thread writes this field. */
    private volatile @Nullable Nozzle open;

    // Confined to the worker thread.

    private Path scripts = Path.of("updown.d");

    /** The last valid settings; null if the node should have no interface. */
    private @Nullable NozzleSettings wanted;

    private long retryMillis = MIN_RETRY_MILLIS;
    private String lastFailure = "";

    /**
     * Creates a service that is not attached to a node yet.
     *
     * @param commands runs {@code ip} and the administrator's scripts
     * @param worker runs tasks one at a time; the tasks may block
     */
    NozzleService(VirtualInterfaces interfaces, ExternalCommands commands, Executor worker) {
        super(SERVICE_ID, "nozzle", "nozzle");
        this.interfaces = interfaces;
        this.commands = commands;
        this.worker = worker;
    }

    @Override
    public void attach(ServiceContext newContext) {
        context = newContext;
        EventLoop loop = newContext.loop();
        retry = loop.newTimer(() -> retry(loop));
        channel = newContext.control().openChannel(CHANNEL, (source, frame) -> received(frame));
        apply(newContext, newContext.control().configuration());
    }

    @Override
    public void detach() {
        context = null;
        Channel closing = channel;
        channel = null;
        if (closing != null) {
            closing.close();
        }
        LoopTimer timer = retry;
        retry = null;
        if (timer != null) {
            timer.cancel();
        }
        worker.execute(() -> {
            wanted = null;
            takeDown();
        });
    }

    /** Applies the nozzle section even if it is unchanged, because a setup that failed earlier may succeed now. */
    @Override
    public void configurationReread(ReloadPlan change) {
        if (context != null) {
            apply(context, change.next());
        }
    }

    private void apply(ServiceContext node, ClusterConfiguration configuration) {
        isUsed |= configuration.keys().containsKey("nozzle.name");
        if (!isUsed) {
            return;
        }
        int nodeId = node.nodeId();
        EventLoop loop = node.loop();
        worker.execute(() -> {
            try {
                wanted = NozzleSettings.read(configuration.keys(), nodeId); // may look up a host name
            } catch (NozzleSettings.InvalidSettingsException e) {
                LOG.error("{}", e.getMessage());
                return;
            }
            scripts = configuration.file().resolveSibling("updown.d");
            retryMillis = MIN_RETRY_MILLIS;
            lastFailure = "";
            reconcile(loop);
        });
    }

    private void startRetryTimer(long delayMillis) {
        if (retry != null) {
            retry.start(TimeUnit.MILLISECONDS.toNanos(delayMillis));
        }
    }

    private void retry(EventLoop loop) {
        try {
            worker.execute(() -> reconcile(loop));
        } catch (RejectedExecutionException e) {
            // The retry timer can fire after the bundle has stopped, because a killed node does not detach its
            // services.
            LOG.debug("The virtual interface is not created, because its bundle has stopped.");
        }
    }

    /** Handles a unicast or broadcast frame from another node. */
    private void received(ByteBuffer frame) {
        Nozzle nozzle = open;
        if (nozzle != null) {
            nozzle.write(frame);
        }
    }

    /** Sends a local frame. The last two bytes of its destination MAC address are the id of the receiving node. */
    private void send(ByteBuffer frame) {
        Channel current = channel;
        if (current == null || frame.remaining() < ETHERNET_HEADER_BYTES) {
            return;
        }
        boolean isMulticast = (frame.get(frame.position()) & 1) != 0;
        if (isMulticast) {
            current.broadcast(frame);
        } else {
            current.unicast(frame.getShort(frame.position() + NODE_ID_OFFSET) & 0xffff, frame);
        }
    }

    // ---- methods that run on the worker thread

    /** Replaces the interface unless it works and has the wanted settings. */
    private void reconcile(EventLoop loop) {
        NozzleSettings settings = wanted;
        Nozzle before = open;
        if (before != null && before.isReading() && before.settings().equals(settings)) {
            return;
        }
        takeDown();
        if (settings == null) {
            return;
        }
        VirtualInterfaces.VirtualInterface device = null;
        try {
            device = interfaces.open(settings.name());
            setUp(settings);
            Nozzle nozzle = new Nozzle(settings, device, loop, this::send);
            nozzle.start();
            open = nozzle;
            runScript("up", settings);
            LOG.info(
                    "The virtual interface {} has the address {}/{}",
                    settings.name(),
                    settings.address(),
                    settings.prefixLength());
        } catch (IOException | ThreadStartException e) {
            if (device != null) {
                device.close();
            }
            retryLater(settings, String.valueOf(e.getMessage()), loop);
        }
    }

    @SuppressWarnings("TimeUnitConversionChecker") // the constant is a whole number of the larger unit
    private void retryLater(NozzleSettings settings, String failure, EventLoop loop) {
        if (!failure.equals(lastFailure)) {
            lastFailure = failure;
            LOG.error(
                    "Cannot create the virtual interface {}: {}. Retrying at least every {} s.",
                    settings.name(),
                    failure,
                    TimeUnit.MILLISECONDS.toSeconds(MAX_RETRY_MILLIS));
        }
        long delayMillis = retryMillis;
        retryMillis = Math.min(2 * retryMillis, MAX_RETRY_MILLIS);
        loop.tryExecute(() -> startRetryTimer(delayMillis));
    }

    private void setUp(NozzleSettings settings) throws IOException {
        String name = settings.name();
        run("ip", "link", "set", "dev", name, "address", settings.hardwareAddress());
        List<String> address = new ArrayList<>(
                List.of("ip", "address", "add", settings.address() + "/" + settings.prefixLength(), "dev", name));
        if (settings.address().contains(":")) {
            address.add("nodad"); // the node id makes the address unique, so duplicate detection would only delay it
        }
        run(address.toArray(String[]::new));
        runScript("pre-up", settings);
        run("ip", "link", "set", "dev", name, "up");
    }

    private void takeDown() {
        Nozzle nozzle = open;
        open = null;
        if (nozzle != null) {
            runScript("down", nozzle.settings());
            nozzle.close();
            runScript("post-down", nozzle.settings());
            LOG.info("The virtual interface {} was removed", nozzle.settings().name());
        }
    }

    private void run(String... command) throws IOException {
        try {
            commands.run(List.of(command));
        } catch (IOException e) {
            throw new IOException(String.join(" ", command) + ": " + e.getMessage(), e);
        }
    }

    /** Runs the administrator's script for a stage, if it exists. A failure is logged and otherwise ignored. */
    private void runScript(String stage, NozzleSettings settings) {
        Path script = scripts.resolve(stage + ".d").resolve(settings.name());
        if (Files.exists(script)) {
            try {
                commands.run(List.of(script.toString()));
            } catch (IOException e) {
                LOG.error("{} has failed: {}", script, e.getMessage());
            }
        }
    }
}
