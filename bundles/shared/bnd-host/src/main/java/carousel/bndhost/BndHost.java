package carousel.bndhost;

import java.util.Map;
import java.util.function.IntConsumer;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.launch.Framework;

/** Lets the engine exit the process, and stops the framework cleanly at every exit, including one by a signal. */
public final class BndHost implements BundleActivator {
    /** Makes bnd's launcher call this activator before it starts the bundles. */
    public static final boolean IMMEDIATE = true;

    private static final long STOP_TIMEOUT_MILLIS = 30_000;

    @Override
    public void start(BundleContext context) {
        Framework framework = context.getBundle().adapt(Framework.class);
        IntConsumer exit = status -> new Thread(() -> System.exit(status), "carousel-exit").start();
        context.registerService(IntConsumer.class, exit, FrameworkUtil.asDictionary(Map.of("carousel.exit", true)));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stopAndWait(framework), "carousel-stop"));
    }

    @Override
    public void stop(BundleContext context) {}

    private static void stopAndWait(Framework framework) {
        try {
            framework.stop();
            framework.waitForStop(STOP_TIMEOUT_MILLIS);
        } catch (BundleException | InterruptedException e) {
            System.err.println("The node did not stop cleanly: " + e);
        }
    }
}
