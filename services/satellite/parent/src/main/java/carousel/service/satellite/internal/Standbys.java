package carousel.service.satellite.internal;

import carousel.api.cpg.GroupChange.Reason;
import carousel.service.satellite.internal.config.RebalanceSettings;
import carousel.service.satellite.internal.config.Satellite;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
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
    private final Dialler dialler;
    private final Map<Integer, SatelliteConnection> connections = new HashMap<>();

    /** The satellites in {@link #connections} whose handshake is not complete. */
    private final Set<Integer> connecting = new HashSet<>();

    /** The satellites that were wanted at the last poll, and for which no attempt has been made since. */
    private final Queue<Satellite> unopened = new ArrayDeque<>();

    /** The remaining backoff of each satellite, in polls. */
    private final Map<Integer, Integer> backoffPolls = new HashMap<>();

    Standbys(Function<Satellite, SatelliteConnection> factory, Dialler dialler) {
        this.factory = factory;
        this.dialler = dialler;
    }

    /** Connects to the wanted satellites, in iteration order, and closes the connections to all others. */
    void poll(Set<Satellite> wanted) {
        keepOnly(wanted);
        backoffPolls.replaceAll((id, polls) -> polls - 1);
        backoffPolls.values().removeIf(polls -> polls == 0);
        for (Satellite satellite : wanted) {
            if (!connections.containsKey(satellite.nodeId()) && !isBackingOff(satellite.nodeId())) {
                unopened.add(satellite);
            }
        }
        connectMore();
    }

    /** Starts no handshake before the next {@link #poll}. */
    void pause() {
        unopened.clear();
    }

    /** Starts the next handshake when one has succeeded. After a failure, the next poll does that. */
    void ready(SatelliteConnection connection) {
        connecting.remove(connection.satellite().nodeId());
        connectMore();
    }

    private void connectMore() {
        for (int free = MAX_CONCURRENT_CONNECTS - connecting.size(); free > 0 && !unopened.isEmpty(); free--) {
            Satellite satellite = unopened.remove();
            SatelliteConnection connection = factory.apply(satellite);
            connection.standBy();
            connections.put(satellite.nodeId(), connection);
            connecting.add(satellite.nodeId());
            dialler.connect(connection);
        }
    }

    void keepOnly(Set<Satellite> wanted) {
        pause();
        for (SatelliteConnection connection : List.copyOf(connections.values())) {
            if (!wanted.contains(connection.satellite())) {
                take(connection.satellite().nodeId());
                connection.close(Reason.LEAVE, "the spare connection is no longer needed");
            }
        }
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
        connecting.remove(satellite);
        return connections.remove(satellite);
    }

    void lost(SatelliteConnection connection) {
        int id = connection.satellite().nodeId();
        if (connections.remove(id, connection)) {
            connecting.remove(id);
            backoffPolls.put(id, BACKOFF_POLLS);
        }
    }
}
