package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.FlowKeeper;
import carousel.api.process.ThreadPools;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.LoggerFactory;

/**
 * Registers the XDP data plane. If the kernel rejects the program, the plane reports why and the user-space plane
 * handles all packets.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        immediate = true,
        service = {})
public final class XdpComponent {
    /** The OSGi ranking. It is above that of the user-space data plane, because XDP sees packets first. */
    private static final int RANKING = 100;

    private static final long SWEEP_INTERVAL_MILLIS = 600_000;

    private final ScheduledExecutorService timer = ThreadPools.timer("maglev-xdp");
    private final XdpPlane plane = new XdpPlane(
            Pins.FILE_SYSTEM, System::nanoTime, Runtime.getRuntime().availableProcessors());
    private final ServiceRegistration<DataPlane> registration;

    @Activate
    public XdpComponent(BundleContext context) {
        registration = context.registerService(
                DataPlane.class, plane, FrameworkUtil.asDictionary(Map.of(Constants.SERVICE_RANKING, RANKING)));
        var _ = timer.scheduleWithFixedDelay(
                this::sweep, SWEEP_INTERVAL_MILLIS, SWEEP_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Shares the flows with the user-space data plane, which takes the packets that the XDP program passes on. */
    @Reference(policy = ReferencePolicy.DYNAMIC, cardinality = ReferenceCardinality.MULTIPLE)
    void bindPlane(DataPlane other) {
        if (other instanceof FlowKeeper keeper) {
            plane.connect(keeper);
        }
    }

    void unbindPlane(DataPlane other) {
        if (other instanceof FlowKeeper keeper) {
            plane.disconnect(keeper);
        }
    }

    /** Unregisters the data plane. With {@code maglev.persistent}, the XDP program keeps forwarding. */
    @Deactivate
    void deactivate() {
        registration.unregister();
        timer.shutdown();
        plane.close();
    }

    private void sweep() {
        try {
            plane.sweep();
        } catch (RuntimeException e) {
            LoggerFactory.getLogger("MAGLEV").warn("Removing expired connections failed", e);
        }
    }
}
