package carousel.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Links the bundle classes that the JVM has loaded, according to its log ({@code -Xlog:class+load:file=FILE:none}). A
 * class data sharing archive includes only linked classes. Classes that were loaded only because others refer to them
 * would otherwise be read again at every start.
 */
final class LoadedClasses {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String SOURCE = " source: file:";

    private LoadedClasses() {}

    static void link(BundleContext context, Path log) {
        Map<String, Bundle> bundles = new HashMap<>();
        for (Bundle bundle : context.getBundles()) {
            bundles.put(fileName(bundle.getLocation()), bundle);
        }
        try (Stream<String> lines = Files.lines(log)) {
            lines.forEach(line -> {
                int source = line.indexOf(SOURCE);
                Bundle bundle = source < 0 ? null : bundles.get(fileName(line));
                if (bundle != null) {
                    link(bundle, line.substring(0, source));
                }
            });
        } catch (IOException e) {
            LOGGER.warn(
                    "The class archive that speeds up startup will be incomplete, because the class loading log"
                            + " cannot be read: {}",
                    NodeFailure.reason(e));
        }
    }

    private static String fileName(String location) {
        return location.substring(location.lastIndexOf('/') + 1);
    }

    /** Links a class by requesting its methods, which forces the JVM to link it. */
    private static void link(Bundle bundle, String name) {
        try {
            var unusedMethods = bundle.loadClass(name).getDeclaredMethods();
        } catch (ClassNotFoundException | LinkageError e) {
            LOGGER.debug("{} is not archived", name, e);
        }
    }
}
