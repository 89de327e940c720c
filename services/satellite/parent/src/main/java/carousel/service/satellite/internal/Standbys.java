package carousel.service.satellite.internal;

import carousel.api.cpg.GroupChange.Reason;
import carousel.service.satellite.internal.config.RebalanceSettings;
import carousel.service.satellite.internal.config.Satellite;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps standby connections to the satellites that this node would take over if their parent failed. Hundreds of TLS
 * handshakes take seconds, so they are done in advance. Use it on the event loop only.
 */
final class Standbys {
    /** The maximum number of handshakes that may be in progress at the same time. */
    private static final int MAX_CONCURRENT_CONNECTS = RebalanceSettings.MAX_MOVES_PER_SECOND;

    /** The number of polls to wait before reconnecting to a satellite whose connection ended. */
    private static final int BACKOFF_POLLS = 10;

    private final Function<Satellite, SatelliteConnection> factory;
    private final Map<Integer, SatelliteConnection> connections = new TreeMap<>();

    /** The remaining backoff of each satellite, in polls. */
    private final Map<Integer, Integer> backoffPolls = new HashMap<>();

    Standbys(Function<Satellite, SatelliteConnection> factory) {
        this.factory = factory;
    }

    /** Connects to more of the wanted satellites, in iteration order, and closes the connections to all others. */
    void poll(Set<Satellite> wanted, Dialler dialler) {
        keepOnly(wanted);
        backoffPolls.replaceAll((id, polls) -> polls - 1);
        backoffPolls.values().removeIf(polls -> polls == 0);
        int connecting = connections.size() - ready();
        for (Satellite satellite : wanted) {
            int id = satellite.nodeId();
            if (connecting < MAX_CONCURRENT_CONNECTS && !connections.containsKey(id) && !backoffPolls.containsKey(id)) {
                connecting++;
                SatelliteConnection connection = factory.apply(satellite);
                connection.standBy();
                connections.put(id, connection);
                dialler.connect(connection);
            }
        }
    }

    void keepOnly(Set<Satellite> wanted) {
        for (SatelliteConnection connection : List.copyOf(connections.values())) {
            if (!wanted.contains(connection.satellite())) {
                connections.remove(connection.satellite().nodeId());
                connection.close(Reason.LEAVE, "the spare connection is no longer needed");
            }
        }
    }

    /** Returns the number of connections that have completed their handshake. */
    int ready() {
        return (int) connections.values().stream()
                .filter(SatelliteConnection::isStandingBy)
                .count();
    }

    /** Returns whether the connection to a satellite has completed its handshake. */
    boolean isReady(int satellite) {
        SatelliteConnection connection = connections.get(satellite);
        return connection != null && connection.isStandingBy();
    }

    /** Returns whether the connection to a satellite has recently failed. */
    boolean isBackingOff(int satellite) {
        return backoffPolls.containsKey(satellite);
    }

    /** Removes the connection to a satellite and passes its ownership to the caller. Returns null if there is none. */
    @Nullable
    SatelliteConnection take(int satellite) {
        return connections.remove(satellite);
    }

    void lost(SatelliteConnection connection) {
        int id = connection.satellite().nodeId();
        if (connections.remove(id, connection)) {
            backoffPolls.put(id, BACKOFF_POLLS);
        }
    }
}
