package carousel.launcher;

import carousel.text.ConfigLine;
import carousel.text.ConfigParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the features in corosync.conf that process every packet in Java, and so need the optimising compiler. A wrong
 * result costs CPU time, and changes nothing else.
 *
 * <p>carousel-node runs this class in a JVM of its own, if the file contains one of the words that the script lists. The
 * class therefore uses no lambda, stream or regular expression, whose initialisation would delay the start.
 */
public final class PacketFeatures {
    private static final Set<String> PROVIDERS_IN_JAVA = Set.of("tls", "lzo2", "lzma", "bzip2");

    private PacketFeatures() {}

    /** Prints the first such feature in the corosync.conf that the argument names, or nothing. */
    public static void main(String[] arguments) throws IOException {
        System.out.print(firstIn(Path.of(arguments[0])).orElse(""));
    }

    /** Returns the name of the first such feature in a corosync.conf. */
    static Optional<String> firstIn(Path configuration) throws IOException {
        for (ConfigParser parser = ConfigurationPreview.open(configuration); parser.hasNext(); ) {
            ConfigLine line = parser.next();
            String path = line.path().toLowerCase(Locale.ROOT);
            if (isWithin(path, "satellites")) {
                return Optional.of("satellites");
            }
            if (isWithin(path, "maglev.pool")) {
                return Optional.of("load balancing");
            }
            if ((path.endsWith("transport") || path.endsWith("compression_model"))
                    && PROVIDERS_IN_JAVA.contains(line.value().toLowerCase(Locale.ROOT))) {
                return Optional.of(line.value());
            }
        }
        return Optional.empty();
    }

    private static boolean isWithin(String path, String section) {
        return path.equals(section) || path.startsWith(section + ".");
    }
}
