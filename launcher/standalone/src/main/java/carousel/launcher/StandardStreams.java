package carousel.launcher;

import java.io.InputStream;
import java.io.PrintStream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;

/**
 * Restores the process's standard streams before Gogo starts. Gogo replaces them while it runs. A command that ends
 * after Gogo has stopped puts those replacements back, and Gogo would then refuse to start again.
 */
final class StandardStreams {
    private static final String GOGO = "org.apache.felix.gogo.runtime";

    private StandardStreams() {}

    /** Call it before any bundle starts. */
    static void watch(BundleContext system) {
        InputStream input = System.in;
        PrintStream output = System.out;
        PrintStream errors = System.err;
        system.addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTING
                    && GOGO.equals(event.getBundle().getSymbolicName())) {
                System.setIn(input);
                System.setOut(output);
                System.setErr(errors);
            }
        });
    }
}
