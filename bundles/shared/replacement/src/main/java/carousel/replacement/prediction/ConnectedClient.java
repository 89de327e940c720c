package carousel.replacement.prediction;

import carousel.api.cmap.CmapValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A process with a connection to the node's IPC server. */
public record ConnectedClient(String name, String processId) {
    /** Matches the key with a connection's process name. The groups are the service id and the process id. */
    private static final Pattern PROCESS_NAME =
            Pattern.compile("stats\\.ipcs\\.service(\\d+)\\.(\\d+)\\.[^.]+\\.procname");

    /** Returns the clients of some services, from the IPC server's statistics. */
    public static List<ConnectedClient> of(Map<String, CmapValue> statistics, IntPredicate isSelectedService) {
        List<ConnectedClient> clients = new ArrayList<>();
        statistics.forEach((key, value) -> {
            Matcher connection = PROCESS_NAME.matcher(key);
            if (connection.matches() && isSelectedService.test(Integer.parseInt(connection.group(1)))) {
                clients.add(new ConnectedClient(value.toString(), connection.group(2)));
            }
        });
        return clients;
    }
}
