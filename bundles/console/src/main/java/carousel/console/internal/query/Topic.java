package carousel.console.internal.query;

import carousel.api.internal.maglev.BalancerStatus;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.JsonBytes;
import com.google.gson.JsonElement;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The kinds of data that a page can request from a node. The names are part of the protocol between consoles. */
public enum Topic {
    PROCESS(ProcessDetails.class),
    CLIENTS(Client[].class),
    LOG(NodeQueries.LogLine[].class),
    CONFIGURATION(NodeQueries.Setting[].class),
    GROUPS(GroupList.class),
    APPLICATIONS(ApplicationDetails[].class),
    SATELLITES(SatelliteTopic.class),
    BALANCER(BalancerStatus.class);

    private record Response(@Nullable JsonElement data) {}

    private final Class<?> type;

    Topic(Class<?> type) {
        this.type = type;
    }

    /** Returns whether viewers are denied the data, because it may hold secrets that no filter can recognize. */
    public boolean requiresOperator() {
        return this == LOG || this == CONFIGURATION;
    }

    static byte[] encode(Object data) {
        return JsonBytes.of(Map.of("data", data));
    }

    /**
     * Checks another node's response, and returns it with exactly the fields that the page expects.
     *
     * @throws ConsoleException if it is malformed
     */
    public byte[] validate(byte[] response) {
        JsonElement data = JsonBytes.read(response, Response.class).data();
        if (data == null) {
            throw new ConsoleException("The node's response has no data.");
        }
        return encode(JsonBytes.readComplete(data, type));
    }
}
