package carousel.engine.internal;

import carousel.api.config.LoggingConfiguration;
import carousel.api.config.SystemConfiguration;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.log.FlightRecorder;
import carousel.api.internal.log.LogTargets;
import carousel.api.internal.os.LocalDatagrams;
import carousel.api.internal.os.ProcessControl;
import carousel.api.loop.EventLoop;
import carousel.common.log.Futures;
import carousel.engine.internal.process.RealTimeSetup;
import carousel.engine.internal.process.SystemdNotifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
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

/**
 * Applies the configuration to the log, the operating system and the service manager. The services behind these are
 * optional and may be replaced at run time. A replacement receives the current settings immediately.
 */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = ProcessEnvironment.class)
public final class ProcessEnvironment {
    private static final Logger LOG = SubsystemLog.of("MAIN");

    private static final long FLIGHT_DATA_SECONDS = 2;

    private final EventLoop loop;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable LocalDatagrams datagrams;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable FlightRecorder flightRecorder;

    /**
     * Preloads the node's classes, so that it needs no disk access later. Null unless Carousel's launcher provides it.
     */
    @Reference(
            target = "(carousel.resident=true)",
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable Runnable residentCode;

    private final SystemdNotifier serviceManager =
            new SystemdNotifier(System.getenv(SystemdNotifier.ADDRESS_VARIABLE), () -> datagrams);

    private @Nullable ServiceRegistration<Runnable> drainProgress;

    // The next four fields are guarded by this object's lock.
    private @Nullable LogTargets targets;
    private @Nullable ProcessControl process;
    private @Nullable LoggingConfiguration logging;
    private @Nullable SystemConfiguration system;

    @Activate
    public ProcessEnvironment(@Reference EventLoop loop) {
        this.loop = loop;
    }

    /** Registers the service that the launcher calls while a stopping node waits for its applications. */
    @Activate
    void activate(BundleContext bundle) {
        drainProgress = bundle.registerService(
                Runnable.class,
                serviceManager::draining,
                FrameworkUtil.asDictionary(Map.of("carousel.draining", true)));
    }

    @Deactivate
    void deactivate() {
        if (drainProgress != null) {
            drainProgress.unregister();
        }
    }

    /**
     * Applies the logging settings, at startup and at each reload.
     *
     * @throws IOException with Corosync's message if a file cannot be opened; the log targets are then unchanged
     */
    synchronized void log(LoggingConfiguration settings) throws IOException {
        if (targets != null) {
            targets.apply(settings);
        }
        logging = settings;
    }

    /**
     * Requests real-time scheduling and locked memory, once per process. A denied request is logged, and the node
     * continues.
     */
    synchronized void applySystemSettings(SystemConfiguration settings) {
        system = settings;
        if (process == null) {
            LOG.info(
                    "Running without real-time scheduling and locked memory, because the bundle carousel.native is not active");
        } else {
            new RealTimeSetup(process, loop).apply(settings);
        }
    }

    /**
     * Writes the flight data (the blackbox) after a fatal error. Waits at most two seconds for the disk, because the
     * process is about to exit.
     *
     * @param directory the node's state directory
     */
    void writeFlightData(Path directory) {
        FlightRecorder recorder = flightRecorder;
        if (recorder == null) {
            return;
        }
        try {
            LOG.error("The flight data are in {}", recorder.dump(directory).get(FLIGHT_DATA_SECONDS, TimeUnit.SECONDS));
        } catch (ExecutionException e) {
            LOG.error("{}", Futures.cause(e).getMessage());
        } catch (TimeoutException e) {
            LOG.error("The flight data were not written to {} within {} s", directory, FLIGHT_DATA_SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Preloads the node's code into memory. This reads the disk, so do not call it on the event loop. */
    void loadCode() {
        Runnable load = residentCode;
        if (load != null) {
            load.run();
        }
    }

    /** Notifies the service manager that the services are synchronised. */
    void ready() {
        serviceManager.ready();
    }

    /** Notifies the service manager that the process is about to exit. */
    void stopping() {
        serviceManager.stopping();
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    synchronized void bindTargets(LogTargets service) {
        targets = service;
        if (logging != null) {
            try {
                service.apply(logging);
            } catch (IOException e) {
                LOG.error("{}", e.getMessage());
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // compares instances
    synchronized void unbindTargets(LogTargets service) {
        if (targets == service) {
            targets = null;
        }
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    synchronized void bindProcess(ProcessControl service) {
        process = service;
        if (system != null) {
            new RealTimeSetup(service, loop).apply(system);
        }
    }

    @SuppressWarnings("ReferenceEquality") // compares instances
    synchronized void unbindProcess(ProcessControl service) {
        if (process == service) {
            process = null;
        }
    }
}
