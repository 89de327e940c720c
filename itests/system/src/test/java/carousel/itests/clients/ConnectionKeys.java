package carousel.itests.clients;

import carousel.itests.fixture.Clients;
import carousel.itests.fixture.MapText;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The values of {@code stats.ipcs.*}.
 *
 * @param active the number of open connections, including that of the querying client
 * @param closed the number of closed connections
 * @param values the counters of one client's connection, by the last component of their keys
 */
record ConnectionKeys(long active, long closed, Map<String, String> values) {
    /** Reads the keys of the only client with this process name. */
    static ConnectionKeys of(Clients clients, int node, String program) throws IOException, InterruptedException {
        MapText text = MapText.of(clients.run(node, "corosync-cmapctl", "-m", "stats", "stats.ipcs.")
                .output());
        String name = text.keys().stream()
                .filter(key -> key.endsWith(".procname") && value(text, key).equals(program))
                .findFirst()
                .orElseThrow(() -> new IOException("nothing of " + program + ": " + text));
        String prefix = name.substring(0, name.length() - "procname".length());
        Map<String, String> values = new TreeMap<>();
        text.keys().stream()
                .filter(key -> key.startsWith(prefix))
                .forEach(key -> values.put(key.substring(prefix.length()), value(text, key)));
        return new ConnectionKeys(
                Long.parseLong(value(text, "stats.ipcs.global.active")),
                Long.parseLong(value(text, "stats.ipcs.global.closed")),
                values);
    }

    private static String value(MapText text, String key) {
        return text.text(key).replaceFirst("\\(\\w+\\) ", "");
    }

    Set<String> names() {
        return values.keySet();
    }

    long number(String name) {
        return Long.parseLong(values.getOrDefault(name, "-1"));
    }
}
