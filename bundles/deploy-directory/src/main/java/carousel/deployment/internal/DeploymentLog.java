package carousel.deployment.internal;

import carousel.replacement.BundleReplacer;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the deployment, replacement, stop and removal of bundles. {@link BundleReplacer} logs a start after its checks. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {},
        immediate = true)
public final class DeploymentLog implements SynchronousBundleListener {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    private final BundleContext context;

    @Activate
    public DeploymentLog(BundleContext context) {
        this.context = context;
        context.addBundleListener(this);
    }

    @Deactivate
    public void close() {
        context.removeBundleListener(this);
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        String message = message(event);
        if (!message.isEmpty()) {
            LOGGER.info("{}", message);
        }
    }

    /**
     * Returns the log message for an event, or an empty string if it is not logged. The distribution's own bundles,
     * which are installed by reference, are not logged.
     */
    static String message(BundleEvent event) {
        Bundle bundle = event.getBundle();
        if (bundle.getLocation().startsWith("reference:")
                || bundle.getBundleId() == 0
                || BundleReplacer.isCopy(bundle)) {
            return "";
        }
        String name = "bundle " + bundle.getSymbolicName() + " " + bundle.getVersion();
        return switch (event.getType()) {
            case BundleEvent.INSTALLED -> name + " was deployed from " + bundle.getLocation();
            case BundleEvent.UPDATED -> name + " was replaced from " + bundle.getLocation();
            case BundleEvent.UNINSTALLED -> name + " was removed";
            case BundleEvent.STOPPED -> name + " is stopped";
            default -> "";
        };
    }
}
