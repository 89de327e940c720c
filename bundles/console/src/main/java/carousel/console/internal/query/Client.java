package carousel.console.internal.query;

import carousel.api.cmap.CmapValue;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A process that is connected through Corosync's C libraries, with the totals of its connections. */
record Client(String name, long processId, List<String> services, long requests, long queuedEvents) {
    static final String PREFIX = "stats.ipcs.";

    /** Group 1 is the prefix of a connection's keys, group 2 the service id, and group 3 the process id. */
    private static final Pattern NAME_KEY =
            Pattern.compile("(stats\\.ipcs\\.service(\\d+)\\.(\\d+)\\.\\w+\\.)procname");

    private static final Map<String, String> SERVICES =
            Map.of("0", "cmap", "1", "cfg", "2", "cpg", "3", "quorum", "5", "votequorum");

    /** Returns the clients that the statistics under {@link #PREFIX} describe, sorted by name. */
    static List<Client> listOf(Map<String, CmapValue> statistics) {
        Map<Long, Client> clients = new TreeMap<>();
        statistics.forEach((key, value) -> {
            Matcher connection = NAME_KEY.matcher(key);
            if (connection.matches()) {
                Client client = new Client(
                        value.toString(),
                        Long.parseLong(connection.group(3)),
                        List.of(SERVICES.getOrDefault(connection.group(2), "service " + connection.group(2))),
                        count(statistics.get(connection.group(1) + "requests")),
                        count(statistics.get(connection.group(1) + "queued")));
                clients.merge(client.processId, client, Client::plus);
            }
        });
        return clients.values().stream()
                .sorted(Comparator.comparing(Client::name))
                .toList();
    }

    private static long count(@Nullable CmapValue counter) {
        return counter == null ? 0 : Long.parseUnsignedLong(counter.toString());
    }

    private Client plus(Client other) {
        return new Client(
                name,
                processId,
                Stream.concat(services.stream(), other.services.stream())
                        .distinct()
                        .sorted()
                        .toList(),
                requests + other.requests,
                queuedEvents + other.queuedEvents);
    }
}
