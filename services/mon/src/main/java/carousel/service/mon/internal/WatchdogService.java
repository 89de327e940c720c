package carousel.service.mon.internal;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.Icmap;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.log.Priority;
import carousel.api.internal.os.HostWatchdog;
import carousel.api.internal.os.Watchdogs;
import carousel.api.internal.service.NodeFailureListener;
import carousel.api.loop.EventLoop;
import carousel.api.service.ServiceContext;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Corosync's watchdog service (id 7). Sends keepalives to a watchdog device while the event loop runs and no resource
 * has failed, and performs the {@code recovery} action of a failed resource (services reference 8).
 */
final class WatchdogService extends MachineService implements NodeFailureListener, HostWatchdog, ServiceReport.Source {
    private static final Logger LOG = LoggerFactory.getLogger("WD");
    private static final int SERVICE_ID = 7;
    private static final String PREFIX = "resources.";
    private static final Pattern RESOURCE = Pattern.compile("(resources\\.(?:system|process)\\.[^.]+\\.)([^.]+)");

    /** The keys that a monitor updates regularly. A change of any other key restarts the resource's timer. */
    private static final Set<String> READINGS = Set.of("last_updated", "current");

    private final WatchdogProcess process;
    private volatile @Nullable Watchdogs watchdogs;

    // Only the loop writes the following fields.
    private final SortedMap<String, WatchedResource> resources = new TreeMap<>();
    private @Nullable CmapTrack track;

    /** The watchdog device, or null if there is none. It stays open when the cmap service is replaced. */
    private volatile @Nullable WatchdogDevice device;

    private boolean hasJoined;
    private boolean hasFailed;

    /** Set while a device is configured but the native service that opens it is not available yet. */
    private volatile @Nullable Problem missingSystem;

    WatchdogService(WatchdogProcess process) {
        super(SERVICE_ID, "wd", "corosync watchdog service", LOG);
        this.process = process;
    }

    /** Sets the native service that opens devices. A device that is already open is not affected. */
    void bindSystem(Watchdogs system) {
        watchdogs = system;
        onLoop(() -> {
            if (missingSystem != null) {
                restart();
            }
        });
    }

    void unbindSystem(Watchdogs system) {
        if (system.equals(watchdogs)) {
            watchdogs = null;
        }
    }

    @Override
    void start(ServiceContext node, Icmap keys) {
        EventLoop loop = node.loop();
        WatchdogSettings settings = WatchdogSettings.read(keys);
        String path = settings.device();
        if (path != null && device == null) {
            startDevice(path, settings.timeoutSeconds(), node);
        }
        keys.entries(PREFIX).keySet().forEach(key -> {
            Matcher matcher = RESOURCE.matcher(key);
            if (matcher.matches() && matcher.group(2).equals("state")) {
                add(matcher.group(1), keys, loop);
            }
        });
        if (resources.values().stream().noneMatch(WatchedResource::isWatched)) {
            LOG.info("no resources configured.");
        }
        track = keys.trackAll(PREFIX, EnumSet.allOf(CmapEvent.Kind.class), loop, event -> changed(event, keys, loop));
    }

    private void startDevice(String path, int timeoutSeconds, ServiceContext node) {
        Watchdogs system = watchdogs;
        if (process.expiry().get() != null) {
            LOG.error(Priority.ALERT, "NOT tickling the watchdog!");
        } else if (system == null) {
            missingSystem = WatchdogProblems.noNativeBundle(path);
            LOG.warn("Cannot open the watchdog, because the bundle carousel.native is not running.");
        } else {
            WatchdogDevice started = new WatchdogDevice(
                    path, timeoutSeconds, system, node.control().stateDirectory(), process, node.loop());
            device = started;
            started.start();
        }
    }

    private void add(String prefix, Icmap keys, EventLoop loop) {
        WatchedResource resource = new WatchedResource(prefix, keys, loop, this::recover);
        resources.put(prefix, resource);
        resource.start();
    }

    /** Handles a cmap change. As in Corosync, a resource exists for as long as its key {@code state} does. */
    private void changed(CmapEvent event, Icmap keys, EventLoop loop) {
        Matcher matcher = RESOURCE.matcher(event.key());
        if (!matcher.matches()) {
            return;
        }
        String prefix = matcher.group(1);
        String name = matcher.group(2);
        boolean isDeleted = event.kind() == CmapEvent.Kind.DELETE;
        WatchedResource known = resources.get(prefix);
        if (known == null) {
            if (name.equals("state") && !isDeleted) {
                add(prefix, keys, loop);
            }
        } else if (name.equals("state") && isDeleted) {
            resources.remove(prefix);
            known.stop();
        } else if (!READINGS.contains(name)) {
            known.changed();
        }
    }

    static boolean stopsKeepalives(String recovery) {
        return recovery.equals("watchdog") || recovery.equals("quit");
    }

    private void recover(String recovery) {
        WatchdogDevice started = device;
        if (started != null && stopsKeepalives(recovery)) {
            process.expiry().compareAndSet(null, started::disarm);
        } else if (recovery.equals("reboot") || recovery.equals("shutdown")) {
            rebootOrPowerOff(recovery);
        }
    }

    private void rebootOrPowerOff(String recovery) {
        Watchdogs system = watchdogs;
        if (system == null) {
            LOG.error(
                    "Cannot perform the recovery action {}, because the bundle carousel.native is not running.",
                    recovery);
            return;
        }
        try {
            if (recovery.equals("reboot")) {
                system.restart();
            } else {
                system.powerOff();
            }
        } catch (IOException e) {
            LOG.error("The recovery action {} failed: {}", recovery, e.getMessage());
        }
    }

    @Override
    void stop() {
        resources.values().forEach(WatchedResource::stop);
        resources.clear();
        missingSystem = null;
        CmapTrack activeTrack = track;
        track = null;
        if (activeTrack != null) {
            activeTrack.close();
        }
    }

    @Override
    public long resetMillis() {
        WatchdogDevice started = device;
        return started == null ? 0 : started.holds().resetMillis();
    }

    @Override
    public boolean isArming() {
        WatchdogDevice started = device;
        return started != null && started.problem() == null && process.expiry().get() == null && resetMillis() == 0;
    }

    @Override
    public Optional<Hold> hold(BooleanSupplier isOverdue) {
        WatchdogDevice started = device;
        return started == null ? Optional.empty() : started.holds().hold(isOverdue);
    }

    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        WatchdogDevice started = device;
        Problem problem = started == null ? missingSystem : started.problem();
        if (process.expiry().get() != null && (started == null || started.isOpen())) {
            problem = WatchdogProblems.resetPending("the node or a monitored resource has failed");
        }
        return CompletableFuture.completedFuture(ServiceReport.of(problem == null ? List.of() : List.of(problem)));
    }

    @Override
    public void synchronised() {
        hasJoined = true;
    }

    @Override
    public void nodeFailed() {
        WatchdogDevice started = device;
        if (started != null) {
            started.stop();
        }
        if (started != null || process.expiry().get() != null) {
            LOG.error(Priority.ALERT, "The node has failed. The watchdog stays armed and will reset this machine.");
            process.expiry().set(() -> {}); // With this no-op, even a clean shutdown leaves the watchdog armed.
        }
        hasFailed = true;
    }

    @Override
    void detached() {
        // Treat an error exit as a node failure only if the node has joined a ring. As in Corosync, an error during
        // startup must not reset the machine.
        if (!hasFailed && hasJoined && process.exitStatus().getAsInt() != 0) {
            nodeFailed();
        }
        WatchdogDevice started = device;
        device = null;
        hasJoined = false;
        hasFailed = false;
        if (started != null) {
            started.stop();
        }
        Runnable expiry = process.expiry().get();
        if (expiry == null && started != null) {
            process.worker().execute(started::disarm);
        } else if (expiry != null && process.isExiting().getAsBoolean()) {
            process.worker().execute(expiry);
        }
    }
}
