package carousel.launcher.archive;

import carousel.launcher.resident.ResidentCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes the set of classes that the JVM archives when the training run of {@code carousel-archive} exits. */
public final class Training {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String SOURCE = " source: file:";

    private Training() {}

    /**
     * Loads and links the remaining classes, if this process is the training run.
     *
     * @throws IOException if the archive would be incomplete
     */
    public static void finish(ClassArchive archive, BundleContext context) throws IOException {
        if (archive.trainingLog() == null) {
            return;
        }
        ResidentCode.saveJdkIndex(Path.of(context.getProperty(Constants.FRAMEWORK_STORAGE)));
        linkBundleClasses(context, archive.trainingLog());
        if (archive.sharedJar() != null) {
            loadSharedClasses(archive.sharedJar());
        }
    }

    /**
     * Links the bundle classes that the JVM has loaded, according to its log ({@code -Xlog:class+load:file=FILE:none}).
     * The archive includes the class of a bundle's class loader only if it is linked.
     */
    private static void linkBundleClasses(BundleContext context, Path log) throws IOException {
        Map<String, Bundle> bundles = new HashMap<>();
        for (Bundle bundle : context.getBundles()) {
            bundles.put(SharedClasses.fileName(bundle.getLocation()), bundle);
        }
        try (Stream<String> lines = Files.lines(log)) {
            lines.forEach(line -> {
                int source = line.indexOf(SOURCE);
                Bundle bundle = source < 0 ? null : bundles.get(SharedClasses.fileName(line));
                if (bundle != null) {
                    link(bundle, line.substring(0, source));
                }
            });
        }
    }

    /** Links a class by requesting its methods, which forces the JVM to link it. */
    private static void link(Bundle bundle, String name) {
        try {
            var unusedMethods = bundle.loadClass(name).getDeclaredMethods();
        } catch (ClassNotFoundException | LinkageError e) {
            LOGGER.debug("{} is not archived", name, e);
        }
    }

    /** Loads every shared class. The event loop would read a class that the archive lacks from the disk. */
    private static void loadSharedClasses(Path jar) throws IOException {
        for (String name : SharedJar.classes(jar)) {
            try {
                ClassLoader.getSystemClassLoader().loadClass(name);
            } catch (ClassNotFoundException | LinkageError e) {
                LOGGER.debug("{} is not archived, because it needs a missing optional library", name, e);
            }
        }
    }
}
