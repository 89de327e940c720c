package carousel.sample.java;

import carousel.embedded.Carousel;
import carousel.embedded.NodeBuilder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * The command line of all samples.
 *
 * @param dataDirectory keeps the locks, maps and counters when all processes stop. Each process needs its own
 * @param key the file with the cluster's key, for example from {@code openssl rand -out authkey 128}
 * @param members the addresses of all members
 */
record SampleNode(Path dataDirectory, Path key, List<String> members) {
    static SampleNode parse(String[] arguments) {
        if (arguments.length < 3) {
            System.err.println("Arguments: DATA_DIRECTORY KEY_FILE ADDRESS...");
            System.exit(2);
        }
        List<String> members = Arrays.stream(arguments).skip(2).toList();
        return new SampleNode(Path.of(arguments[0]), Path.of(arguments[1]), members);
    }

    NodeBuilder builder(String cluster) {
        return Carousel.cluster(cluster)
                .members(members.toArray(String[]::new))
                .sharedSecret(key)
                .dataDirectory(dataDirectory);
    }
}
