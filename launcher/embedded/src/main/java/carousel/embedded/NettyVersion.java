package carousel.embedded;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import org.slf4j.LoggerFactory;

/** Detects a Netty that is too old, typically because a parent POM or BOM of the application selects it. */
final class NettyVersion {
    /** The version that Carousel is built and tested with. */
    static final String RECOMMENDED = "4.2.22.Final";

    private static final String VERSIONS = "META-INF/io.netty.versions.properties";
    private static final String CLASS_ADDED_IN_4_2 = "io/netty/channel/IoHandler.class";
    private static final List<String> ARTIFACTS = List.of(
            "netty-common",
            "netty-buffer",
            "netty-resolver",
            "netty-transport",
            "netty-handler",
            "netty-transport-classes-epoll",
            "netty-transport-native-unix-common");

    private NettyVersion() {}

    /**
     * Checks the Netty artifacts that a node uses, without loading any of their classes.
     *
     * @throws IncompatibleNettyException if one is older than 4.2, or Netty is missing
     */
    static void check(ClassLoader classPath) {
        Properties versions = versions(classPath);
        List<String> outdated = new ArrayList<>();
        for (String artifact : ARTIFACTS) {
            String version = versions.getProperty(artifact + ".version", "");
            if (version.startsWith("4.0.") || version.startsWith("4.1.")) {
                outdated.add(artifact + " " + version);
            }
        }
        // A merged jar may have lost the version files, so also look for a class.
        if (!outdated.isEmpty() || classPath.getResource(CLASS_ADDED_IN_4_2) == null) {
            throw new IncompatibleNettyException(
                    "Carousel needs Netty 4.2, but the application has "
                            + (outdated.isEmpty() ? "an older version or none" : String.join(", ", outdated)) + ".",
                    "With Spring Boot's parent POM or Gradle plugin, set the property netty.version to " + RECOMMENDED
                            + ". Otherwise import io.netty:netty-bom:" + RECOMMENDED + " before any other BOM.");
        }
    }

    private static Properties versions(ClassLoader classPath) {
        Properties versions = new Properties();
        try {
            List<URL> files = Collections.list(classPath.getResources(VERSIONS));
            Collections.reverse(files); // The first jar wins, as it does for classes.
            for (URL file : files) {
                try (InputStream in = file.openStream()) {
                    versions.load(in);
                }
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(Carousel.class).warn("Cannot read Netty's version: {}", e.toString());
        }
        return versions;
    }
}
