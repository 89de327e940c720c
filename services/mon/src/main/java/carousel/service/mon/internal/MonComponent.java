package carousel.service.mon.internal;

import carousel.api.cmap.Icmap;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.os.HostWatchdog;
import carousel.api.internal.os.Watchdogs;
import carousel.api.process.ThreadPools;
import carousel.api.service.ClusterService;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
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
import org.slf4j.LoggerFactory;

/** Registers the resource monitoring service (id 6) and the watchdog service (id 7) with the engine. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {},
        immediate = true)
@Capability(namespace = ClusterService.NAMESPACE, attribute = "name=mon")
@Capability(namespace = ClusterService.NAMESPACE, attribute = "name=wd")
public final class MonComponent {
    private static final Logger LOG = LoggerFactory.getLogger("WD");
    private static final String EXPIRY = "carousel.watchdog.expiry";
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /** How long shutdown waits for pending disk writes. They do not delay closing the watchdog device. */
    private static final long WORKER_TIMEOUT_SECONDS = 2;

    private final ExecutorService worker = ThreadPools.single("carousel-watchdog");
    private final MonService monitoring = new MonService(new MachineReadings(Path.of("/proc")));
    private final WatchdogService watchdog;
    private List<ServiceRegistration<?>> registrations = List.of();

    /** {@code exitStatus} supplies the launcher's exit status. It is null if another application hosts the node. */
    @Activate
    public MonComponent(
            BundleContext bundle,
            @Reference(target = "(carousel.exit.status=true)", cardinality = ReferenceCardinality.OPTIONAL) @Nullable
                    IntSupplier exitStatus) {
        watchdog = new WatchdogService(process(bundle, exitStatus, worker));
    }

    static WatchdogProcess process(BundleContext bundle, @Nullable IntSupplier exitStatus, Executor worker) {
        Bundle framework = bundle.getBundle(Constants.SYSTEM_BUNDLE_ID);
        return new WatchdogProcess(
                worker,
                BOOT_ID,
                KeeperScope.ofThisProcess(),
                () -> framework.getState() == Bundle.STOPPING,
                exitStatus == null ? () -> 0 : exitStatus,
                expiry(framework.getBundleContext()));
    }

    /** Returns {@link WatchdogProcess#expiry}. It is kept as a service of the system bundle, to survive bundle restarts. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // The cast is safe: only this method registers the service.
    private static AtomicReference<@Nullable Runnable> expiry(BundleContext system) {
        try {
            for (ServiceReference<AtomicReference> reference :
                    system.getServiceReferences(AtomicReference.class, "(" + EXPIRY + "=true)")) {
                AtomicReference found = system.getService(reference);
                if (found != null) {
                    return found;
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
        AtomicReference<@Nullable Runnable> expiry = new AtomicReference<>();
        system.registerService(AtomicReference.class, expiry, FrameworkUtil.asDictionary(Map.of(EXPIRY, true)));
        return expiry;
    }

    /**
     * Registers the services. This waits for activation, because the watchdog needs the optional {@code Watchdogs}
     * reference to open its device, and that is bound after the constructor has run.
     */
    @Activate
    void activate(BundleContext bundle) {
        registrations = List.of(
                bundle.registerService(ClusterService.class, monitoring, null),
                bundle.registerService(ClusterService.class, watchdog, null),
                bundle.registerService(ServiceReport.Source.class, watchdog, null),
                bundle.registerService(HostWatchdog.class, watchdog, null));
    }

    @Deactivate
    void deactivate() throws InterruptedException {
        registrations.forEach(ServiceRegistration::unregister);
        worker.shutdown();
        if (!worker.awaitTermination(WORKER_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("Timed out recording the watchdog's state in the state directory. The next start may assume"
                    + " that the watchdog is still armed, and wait before opening it.");
        }
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindMap(Icmap map) {
        monitoring.bind(map);
        watchdog.bind(map);
    }

    void unbindMap(Icmap map) {
        monitoring.unbind(map);
        watchdog.unbind(map);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindWatchdogs(Watchdogs watchdogs) {
        watchdog.bindSystem(watchdogs);
    }

    void unbindWatchdogs(Watchdogs watchdogs) {
        watchdog.unbindSystem(watchdogs);
    }
}
