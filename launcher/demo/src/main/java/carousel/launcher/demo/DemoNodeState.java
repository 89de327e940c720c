package carousel.launcher.demo;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The latest state that a node reported.
 *
 * @param name the node name
 * @param ring the {@link RingSummary}, or empty if the node is down
 * @param links the links to the other nodes
 * @param savings the fields of {@code savings:status}, by name
 * @param perSecond the rate of operations
 */
record DemoNodeState(String name, String ring, List<LinkSummary> links, Map<String, String> savings, long perSecond) {
    static DemoNodeState down(String name) {
        return new DemoNodeState(name, "", List.of(), Map.of(), 0);
    }

    /** Parses {@code name=value} pairs that are separated by spaces. */
    static Map<String, String> savings(List<String> lines) {
        return lines.stream()
                .flatMap(line -> Arrays.stream(line.split(" ", -1)))
                .map(field -> field.split("=", 2))
                .filter(pair -> pair.length == 2)
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (a, b) -> b));
    }

    boolean isDown() {
        return ring.isEmpty();
    }

    boolean isSynchronised() {
        return "true".equals(savings.get("synchronised"));
    }

    /** Returns whether this node has pending operations, or customers that will submit more. */
    boolean hasPendingOperations() {
        return !"0".equals(savings.get("customers")) || !"0".equals(savings.get("pending"));
    }

    long operations() {
        return Long.parseLong(savings.getOrDefault("operations", "0"));
    }

    /** Returns the balance and digest of each checkpoint, by number of operations. */
    TreeMap<Long, String> checkpoints() {
        TreeMap<Long, String> points = new TreeMap<>();
        for (String point : savings.getOrDefault("checkpoints", "").split(",", -1)) {
            String[] parts = point.split(":", 2);
            if (parts.length == 2) {
                points.put(Long.parseLong(parts[0]), parts[1]);
            }
        }
        return points;
    }
}
