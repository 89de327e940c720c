package carousel.karaf.internal;

import carousel.api.process.ThreadPools;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.IntConsumer;
import org.osgi.annotation.bundle.Header;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hosts a node in Karaf and places its files in Karaf's directories. Where a daemon would exit, only the node stops,
 * because the process belongs to Karaf.
 */
@Header(name = Constants.BUNDLE_ACTIVATOR, value = "${@class}")
public final class KarafHost implements BundleActivator {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final String ENGINE = "carousel.engine";

    @Override
    public void start(BundleContext context) {
        setDefault(context, "carousel.conf", context.getProperty("karaf.etc") + "/corosync.conf");
        // The property is also set after an update of this bundle, when a running node's directory must not move.
        if (context.getProperty("carousel.state") == null) {
            Path state = StateDirectory.prepare(
                    Path.of(context.getProperty("karaf.base")), Path.of(context.getProperty("karaf.data")));
            System.setProperty("carousel.state", state.toString());
        }
        // Carousel's own shell server would bypass Karaf's users and roles.
        setDefault(context, "carousel.shell.server", "false");
        // Use a new thread: the caller is the event loop or the engine's startup, and stopping the engine waits for
        // both.
        IntConsumer exit = status -> ThreadPools.startWhenPossible("carousel-stop", () -> stopEngine(context, status));
        context.registerService(IntConsumer.class, exit, FrameworkUtil.asDictionary(Map.of("carousel.exit", true)));
    }

    /**
     * Gives a framework property a value unless it has one. The value is set as a system property, because a running
     * OSGi framework looks there for properties that it lacks.
     */
    private static void setDefault(BundleContext context, String property, String value) {
        if (context.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    private static void stopEngine(BundleContext context, int status) {
        try {
            for (Bundle bundle : context.getBundles()) {
                if (ENGINE.equals(bundle.getSymbolicName())) {
                    bundle.stop(Bundle.STOP_TRANSIENT);
                }
            }
            LOG.warn("The node stopped with status {}. Run \"bundle:start {}\" to restart it.", status, ENGINE);
        } catch (BundleException | IllegalStateException e) {
            LOG.error(
                    "The node must stop with status {}, but stopping the bundle {} failed: {}",
                    status,
                    ENGINE,
                    e.getMessage());
        }
    }

    @Override
    public void stop(BundleContext context) {
        // Keep the system properties that start() set, because the node may still be running.
    }
}
