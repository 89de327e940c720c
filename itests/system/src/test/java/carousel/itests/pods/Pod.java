package carousel.itests.pods;

import carousel.blocks.Codec;
import carousel.blocks.DistributedMap;
import carousel.blocks.NotAppliedException;
import carousel.blocks.OutcomeUnknownException;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * The application of {@link StatefulSetIT}. It writes new keys to a map and prints each acknowledged key. It takes the
 * commands {@code add ID ADDRESS}, {@code keys} and {@code crash} from its standard input.
 */
public final class Pod {
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(50);

    private Pod() {}

    /** Takes the service's name, the data directory and a prefix for the keys. */
    public static void main(String[] arguments) throws IOException {
        ClusterNode node = Carousel.cluster("orders")
                .discover(arguments[0], 3)
                .dataDirectory(Path.of(arguments[1]))
                .sharedSecret(new byte[128])
                .failureTimeout(Duration.ofSeconds(2))
                .timeout(Duration.ofMinutes(5))
                .set("system.sched_rr", "no")
                .start();
        System.out.println("started as node " + node.id() + " of "
                + node.status().nodeNames().keySet());
        DistributedMap<String> map = node.map("orders", Codec.STRING);
        new Thread(() -> write(map, arguments[2])).start();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null && !line.equals("crash"); line = input.readLine()) {
            String[] words = line.split(" ", -1);
            if (words[0].equals("add")) {
                node.addMember(Integer.parseInt(words[1]), words[2]);
                System.out.println("added " + words[1]);
            } else {
                System.out.println(
                        "keys " + String.join(" ", map.getByPrefix("").keySet()) + " end");
            }
        }
        Runtime.getRuntime().halt(1);
    }

    private static void write(DistributedMap<String> map, String prefix) {
        for (long number = 0; ; number++) {
            try {
                map.put(prefix + number, "");
                System.out.println("acknowledged " + prefix + number + ".");
            } catch (NotAppliedException | OutcomeUnknownException e) {
                System.out.println("not acknowledged: " + e.getMessage());
            }
            LockSupport.parkNanos(WRITE_INTERVAL.toNanos());
        }
    }
}
