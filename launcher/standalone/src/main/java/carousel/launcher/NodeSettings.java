package carousel.launcher;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Constants;

/**
 * The directories, configuration and name with which a node starts.
 *
 * @param home the distribution's directory
 * @param etc the directory with the user's settings
 * @param deploy the directory for hot deployment
 * @param state the state directory
 * @param configuration the corosync.conf, or null for the default one-node cluster
 * @param nodeName the local node's name in the configuration, or null to find the node by host name or address
 */
record NodeSettings(
        Path home,
        Path etc,
        Path deploy,
        Path state,
        @Nullable Path configuration,
        @Nullable String nodeName) {
    private static final String DEFAULT_NODE_NAME = "node1";

    /** Completes the arguments with the distribution's own directories. */
    static NodeSettings of(Path distribution, NodeArguments arguments) {
        Path home = absolute(distribution);
        Path configuration = arguments.configuration();
        return new NodeSettings(
                home,
                directory(arguments.etc(), home, "etc"),
                directory(arguments.deploy(), home, "deploy"),
                directory(arguments.state(), home, "state"),
                configuration == null ? null : absolute(configuration),
                arguments.nodeName());
    }

    private static Path directory(@Nullable Path chosen, Path home, String name) {
        return chosen == null ? home.resolve(name) : absolute(chosen);
    }

    static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    /** Returns the framework's properties for a node that keeps all its files in the state directory. */
    Map<String, String> frameworkProperties() throws NodeFailure {
        return frameworkProperties(state);
    }

    /**
     * Returns the framework properties: those of {@code framework.properties}, and the node's paths and name.
     *
     * @param work the directory for the files that are recreated at each start
     * @throws NodeFailure if a settings file cannot be read or the work directory cannot be written
     */
    Map<String, String> frameworkProperties(Path work) throws NodeFailure {
        Map<String, String> own = new HashMap<>();
        own.put("carousel.home", home.toString());
        own.put("carousel.etc", etc.toString());
        own.put("carousel.deploy", deploy.toString());
        own.put("carousel.state", state.toString());
        if (configuration != null) {
            own.put("carousel.conf", configuration.toString());
            if (nodeName != null) {
                own.put("carousel.node", nodeName);
            }
        } else {
            String name = nodeName == null ? DEFAULT_NODE_NAME : nodeName;
            own.put("carousel.conf", defaultConfiguration(name, work).toString());
            own.put("carousel.node", name);
        }
        Map<String, String> all = new HashMap<>(own);
        Properties file = files().properties("framework.properties");
        for (String key : file.stringPropertyNames()) {
            all.put(key, substitute(file.getProperty(key), own));
        }
        all.put(Constants.FRAMEWORK_STORAGE, cache(work).toString());
        all.replace("felix.fileinstall.tmpdir", state + "/tmp", work + "/tmp");
        // A copy of the defaults of 0.8.0 has this value, with which File Install would never scan again.
        all.remove("felix.fileinstall.poll", "0");
        // Without NIO, File Install reports every file as changed at each recursive scan.
        if ("recurse".equals(all.get("felix.fileinstall.subdir.mode"))) {
            all.put("felix.fileinstall.disableNio2", "false");
        }
        // Let Declarative Services cache parsed component descriptors, so that a prebuilt bundle cache includes them.
        all.put("ds.cache.metadata", "true");
        return all;
    }

    /** Returns the directory of the framework's bundle cache. */
    static Path cache(Path work) {
        return work.resolve("cache");
    }

    /** Returns the bundle cache that {@code carousel-archive} has prebuilt, or null if it is missing or outdated. */
    @Nullable
    Path preparedCache() {
        String directory = System.getProperty("carousel.bundle-cache");
        return directory == null ? null : Path.of(directory);
    }

    /** Returns the start levels by symbolic name. The key {@code default} applies to all other bundles. */
    Properties startLevels() throws NodeFailure {
        return files().properties("start-levels.properties");
    }

    private SettingsFiles files() {
        return new SettingsFiles(home, etc);
    }

    /** Writes a copy of the default configuration with the node's name filled in, and returns its path. */
    private Path defaultConfiguration(String name, Path work) throws NodeFailure {
        Path template = files().file("corosync.conf");
        Path filled = work.resolve("corosync.conf");
        try {
            // ISO 8859-1 preserves every byte, and corosync.conf may contain any.
            String text = Files.readString(template, StandardCharsets.ISO_8859_1);
            String bytesOfName = new String(name.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
            Files.writeString(
                    filled, substitute(text, Map.of("carousel.node", bytesOfName)), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new NodeFailure(
                    NodeFailure.OTHER,
                    "cannot create the default configuration from " + template + ": " + NodeFailure.reason(e));
        }
        return filled;
    }

    private static String substitute(String text, Map<String, String> values) {
        String result = text;
        for (Map.Entry<String, String> value : values.entrySet()) {
            result = result.replace("${" + value.getKey() + "}", value.getValue());
        }
        return result;
    }
}
