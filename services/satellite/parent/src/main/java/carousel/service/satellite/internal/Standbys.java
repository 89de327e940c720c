package carousel.service.satellite.internal;

import carousel.api.cpg.GroupChange.Reason;
import carousel.service.satellite.internal.config.RebalanceSettings;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.reach.SpareResults;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps standby connections to the satellites that this node would take over if their parent failed. Hundreds of TLS
 * handshakes take seconds, so they are done in advance. Their results show whether this node could take over. Use it on
 * the event loop only.
 */
final class Standbys {
    /** The maximum number of handshakes that may be in progress at the same time. */
    private static final int MAX_CONCURRENT_CONNECTS = RebalanceSettings.MAX_MOVES_PER_SECOND;

    /**
     * In TLS 1.3, this end completes its handshake before the satellite checks this end's certificate. A connection
     * therefore counts only when it has lasted for this many polls, which is at least one second.
     */
    private static final int CONFIRMATION_POLLS = 2;

    private final Function<Satellite, SatelliteConnection> factory;
    private final Dialler dialler;
    private final SpareResults results;
    private final Map<Integer, SatelliteConnection> connections = new HashMap<>();

    /** The satellites in {@link #connections} whose handshake is not complete. */
    private final Set<Integer> connecting = new HashSet<>();

    /** The satellites that were wanted at the last poll, and for which no attempt has been made since. */
    private final Queue<Satellite> unopened = new ArrayDeque<>();

    /** The polls since the handshake of each connection that the satellite may still reject. */
    private final Map<Integer, Integer> unconfirmed = new HashMap<>();

    /** The connections that were made with earlier credentials of this node. A few are reopened at each poll. */
    private final Set<SatelliteConnection> outdated = new LinkedHashSet<>();

    Standbys(Function<Satellite, SatelliteConnection> factory, Dialler dialler, SpareResults results) {
        this.factory = factory;
        this.dialler = dialler;
        this.results = results;
    }

    /** Advances the time by one second, and confirms the connections that their satellites have accepted. */
    void updateResults() {
        results.poll();
        for (int id : List.copyOf(unconfirmed.keySet())) {
            int polls = unconfirmed.merge(id, 1, Integer::sum);
            SatelliteConnection connection = connections.get(id);
            // After one late rejection, only input from the satellite is proof, however slowly the satellite responds.
            if ((polls >= CONFIRMATION_POLLS && !results.wasRejectedLate(id))
                    || (connection != null && connection.hasReceivedKeepalive())) {
                unconfirmed.remove(id);
                results.confirmed(id);
            }
        }
    }

    /**
     * Connects to the wanted satellites, in iteration order, and closes the connections to all others. Retries come last,
     * and take turns, so that silent hosts cannot keep any satellite from being tested.
     *
     * @param isAwaited tests whether a move relies on a satellite's connection, which is then not renewed
     */
    void poll(Set<Satellite> wanted, IntPredicate isAwaited) {
        keepOnly(wanted);
        outdated.stream()
                .filter(connection -> !isAwaited.test(connection.satellite().nodeId()))
                .limit(Math.max(0, MAX_CONCURRENT_CONNECTS - connecting.size()))
                .toList()
                .forEach(this::closeOutdated);
        wanted.stream()
                .filter(satellite -> !connections.containsKey(satellite.nodeId()) && !isBackingOff(satellite.nodeId()))
                .sorted(Comparator.<Satellite, Boolean>comparing(satellite -> results.hasFailed(satellite.nodeId()))
                        .thenComparingLong(satellite -> results.retryDelaySeconds(satellite.nodeId())))
                .forEachOrdered(unopened::add);
        connectMore();
    }

    /**
     * Closes the connections whose satellites are no longer trusted, and schedules those that are outdated. A result
     * without an open connection says nothing about the new credentials.
     */
    void credentialsChanged(Collection<Integer> satellites) {
        pause();
        for (int id : satellites) {
            SatelliteConnection connection = connections.get(id);
            if (connection == null) {
                results.forget(id);
            } else {
                switch (dialler.standing(connection)) {
                    case WITHDRAWN -> closeOutdated(connection);
                    case OUTDATED -> outdated.add(connection);
                    case CURRENT -> outdated.remove(connection);
                }
            }
        }
    }

    private void closeOutdated(SatelliteConnection connection) {
        take(connection.satellite().nodeId());
        results.forget(connection.satellite().nodeId());
        connection.close(Reason.LEAVE, "the parent's key or certificates changed");
    }

    /** Returns the number of connections that still have to be reopened with new credentials. */
    int outdatedCount() {
        return outdated.size();
    }

    /** Starts no handshake before the next {@link #poll}. */
    void pause() {
        unopened.clear();
    }

    /** Starts the next handshake when one has succeeded. After a failure, the next poll does that. */
    void ready(SatelliteConnection connection) {
        int id = connection.satellite().nodeId();
        connecting.remove(id);
        unconfirmed.put(id, 0);
        connectMore();
    }

    private void connectMore() {
        int free = MAX_CONCURRENT_CONNECTS - connecting.size();
        while (free > 0 && !unopened.isEmpty()) {
            Satellite satellite = unopened.remove();
            // A later poll finds the result of a name's lookup.
            if (!connections.containsKey(satellite.nodeId()) && dialler.isResolved(satellite, null)) {
                open(satellite);
                free--;
            }
        }
    }

    private void open(Satellite satellite) {
        SatelliteConnection connection = factory.apply(satellite);
        connection.standBy();
        connections.put(satellite.nodeId(), connection);
        connecting.add(satellite.nodeId());
        dialler.connect(connection);
    }

    /** Opens a new connection now, unless one is in its handshake. Returns false if this node has no credentials. */
    boolean reopen(Satellite satellite) {
        if (dialler.isReady() && !connecting.contains(satellite.nodeId())) {
            SatelliteConnection old = take(satellite.nodeId());
            if (old != null) {
                old.close(Reason.LEAVE, "the spare connection is being reopened");
            }
            open(satellite);
        }
        return dialler.isReady();
    }

    /** Offers the connection to a satellite for a move. The satellite responds. */
    void offer(int satellite) {
        SatelliteConnection connection = connections.get(satellite);
        if (connection != null) {
            connection.offer();
        }
    }

    boolean contains(SatelliteConnection connection) {
        return connection.equals(connections.get(connection.satellite().nodeId()));
    }

    void keepOnly(Set<Satellite> wanted) {
        pause();
        for (SatelliteConnection connection : List.copyOf(connections.values())) {
            if (!wanted.contains(connection.satellite())) {
                take(connection.satellite().nodeId());
                results.closed(connection.satellite().nodeId());
                connection.close(Reason.LEAVE, "the spare connection is no longer needed");
            }
        }
    }

    /** Returns whether the connection to a satellite has completed its handshake, and no earlier failure still counts. */
    boolean isReady(int satellite) {
        return isOpen(satellite) && !results.hasFailed(satellite);
    }

    /** Returns whether the connection to a satellite has completed its handshake. */
    boolean isOpen(int satellite) {
        SatelliteConnection connection = connections.get(satellite);
        return connection != null && connection.isStandingBy();
    }

    /** Returns whether the connection to a satellite has recently failed. */
    boolean isBackingOff(int satellite) {
        return results.retryDelaySeconds(satellite) > 0;
    }

    /** Removes the connection to a satellite and passes its ownership to the caller. Returns null if there is none. */
    @Nullable
    SatelliteConnection take(int satellite) {
        connecting.remove(satellite);
        unconfirmed.remove(satellite);
        SatelliteConnection connection = connections.remove(satellite);
        outdated.remove(connection);
        return connection;
    }

    /** Handles the end of a connection that this instance {@link #contains}. */
    void lost(SatelliteConnection connection, String reason) {
        int id = connection.satellite().nodeId();
        connections.remove(id);
        outdated.remove(connection);
        boolean wasConnecting = connecting.remove(id);
        boolean wasUnconfirmed = unconfirmed.remove(id) != null;
        if (wasConnecting || wasUnconfirmed) {
            results.failed(id, connection.hasAuthenticationFailed(), wasUnconfirmed, reason);
        } else {
            results.lost(id);
        }
    }
}
