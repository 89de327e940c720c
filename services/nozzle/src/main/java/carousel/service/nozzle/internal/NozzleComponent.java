package carousel.service.nozzle.internal;

import carousel.api.internal.os.VirtualInterfaces;
import carousel.api.process.ThreadPools;
import carousel.api.service.ClusterService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Registers the nozzle service with the engine. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        immediate = true,
        service = {})
@Capability(namespace = ClusterService.NAMESPACE, attribute = "name=nozzle")
public final class NozzleComponent {
    private static final long STOP_TIMEOUT_SECONDS = 30;

    private final ExecutorService worker = ThreadPools.single("carousel-nozzle");
    private final ServiceRegistration<ClusterService> registration;

    @Activate
    public NozzleComponent(BundleContext bundle, @Reference VirtualInterfaces interfaces) {
        registration = bundle.registerService(
                ClusterService.class, new NozzleService(interfaces, new MachineCommands(), worker), null);
    }

    /** Unregisters the service and waits up to 30 seconds for the interface to be removed. */
    @Deactivate
    void deactivate() throws InterruptedException {
        registration.unregister();
        worker.shutdown();
        if (!worker.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            worker.shutdownNow();
        }
    }
}
