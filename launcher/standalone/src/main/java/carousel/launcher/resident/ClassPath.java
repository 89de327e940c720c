package carousel.launcher.resident;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads all classes of selected class path jars in advance, so that the node need not read them from disk later. */
final class ClassPath {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String SUFFIX = ".class";

    /** Jar entries with these prefixes are not preloaded, because a running node never uses them. */
    private static final List<String> UNUSED =
            List.of("META-INF/", "carousel/launcher/shell/", "carousel/launcher/jar/", "carousel/text/command/");

    private ClassPath() {}

    /** Makes the class loader open all its jars now. It opens them lazily, and a search that fails visits every one. */
    static void openJars() {
        var unusedNothing = ClassPath.class.getResource("absent");
    }

    /** Loads, but does not initialise, all classes of the jars that contain the given classes. */
    static void load(Class<?>... members) {
        for (Class<?> member : members) {
            try {
                loadJarOf(member);
            } catch (IOException | URISyntaxException e) {
                LOGGER.warn(
                        "The jar of {} cannot be loaded in advance, so a stalled disk may stop the node: {}",
                        member.getName(),
                        e.toString());
            }
        }
    }

    private static void loadJarOf(Class<?> member) throws IOException, URISyntaxException {
        ClassLoader loader = member.getClassLoader();
        File file = new File(
                member.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (ZipFile jar = new ZipFile(file)) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                String name = entry.getName();
                if (name.endsWith(SUFFIX) && !name.endsWith("-info.class") && !isUnused(name)) {
                    load(name.substring(0, name.length() - SUFFIX.length()).replace('/', '.'), loader);
                }
            }
        }
    }

    private static boolean isUnused(String name) {
        for (String prefix : UNUSED) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    private static void load(String name, ClassLoader loader) {
        try {
            loader.loadClass(name);
        } catch (ClassNotFoundException | LinkageError e) {
            LOGGER.trace("Not preloading the class {}, because it needs a missing optional library", name);
        }
    }
}
