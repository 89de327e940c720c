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
 * What a node is started with.
 *
 * @param home the distribution's folder
 * @param etc the folder with the user's settings
 * @param deploy the folder with the bundles that come and go while the node runs
 * @param state the instance's state folder
 * @param configuration corosync.conf; null to use the distribution's own, a cluster of one
 * @param nodeName the name that identifies the local node in the configuration; null to ask the system
 */
record NodeSettings(
        Path home,
        Path etc,
        Path deploy,
        Path state,
        @Nullable Path configuration,
        @Nullable String nodeName) {
    private static final String DEFAULT_NODE_NAME = "node1";

    /** Returns the framework's properties for a node that keeps all its files in the state directory. */
    Map<String, String> frameworkProperties() throws NodeFailure {
        return frameworkProperties(state);
    }

    /**
     * The framework's properties: those of {@code framework.properties} and what bundles are told of the node.
     *
     * @param work the directory for the files that are written again at each start
     * @throws NodeFailure when a file of the distribution cannot be read or the state folder not be written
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
        // The component runtime keeps the descriptors that it has read in the cache, and finds them in a prepared one.
        all.put("ds.cache.metadata", "true");
        return all;
    }

    /** Where the framework keeps what it knows of the bundles. */
    static Path cache(Path work) {
        return work.resolve("cache");
    }

    /** What {@code carousel-archive} has prepared for this distribution and {@code carousel-node} has found to fit, or null. */
    @Nullable
    Path preparedCache() {
        String directory = System.getProperty("carousel.bundle-cache");
        return directory == null ? null : Path.of(directory);
    }

    /** Start levels by symbolic name; {@code default} for all others. */
    Properties startLevels() throws NodeFailure {
        return files().properties("start-levels.properties");
    }

    private SettingsFiles files() {
        return new SettingsFiles(home, etc);
    }

    /** The distribution's configuration does not name the node; that is filled in here. */
    private Path defaultConfiguration(String name, Path work) throws NodeFailure {
        Path template = files().file("corosync.conf");
        Path filled = work.resolve("corosync.conf");
        try {
            // Byte by byte: in which form the file is saved is for its reader to judge.
            String text = Files.readString(template, StandardCharsets.ISO_8859_1);
            String bytesOfName = new String(name.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
            Files.writeString(
                    filled, substitute(text, Map.of("carousel.node", bytesOfName)), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new NodeFailure(
                    NodeFailure.OTHER,
                    "the default configuration cannot be made from " + template + ": " + NodeFailure.reason(e));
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
