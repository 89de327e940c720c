package carousel.service.satellite.internal;

import carousel.api.cpg.GroupChange.Reason;
import carousel.api.internal.NodeNames;
import carousel.api.internal.cpg.GroupRelay;
import carousel.service.satellite.internal.move.Departures;
import carousel.service.satellite.internal.reach.Successors;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.RosterMessage;
import carousel.service.satellite.internal.send.Pacer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Moves this parent's satellites for commands, for rebalancing and for its stop. Use it on the event loop only. */
final class Moves implements Rebalancer.Owner, Departures.Owner {
    private final int nodeId;
    private final Roster roster;
    private final GroupRelay relay;
    private final Map<Integer, SatelliteConnection> connections;
    private final IntPredicate isUnclaimed;
    private final Pacer pacer;
    private final Consumer<Notice> parents;
    private final Supplier<NodeNames> names;
    private final Departures departures;

    /** The new parent of each satellite whose connection is about to end for a move. */
    private final Map<Integer, Integer> nextParents = new HashMap<>();

    /** The satellites that are ready to move, by their next parent. Those of one turn share a mark. */
    private final Map<Integer, List<SatelliteConnection>> ready = new TreeMap<>();

    private boolean isDraining;
    private boolean isStopping;
    private boolean isSpreadWanted;

    /**
     * @param connections a live view of the connections by satellite id
     * @param isUnclaimed tests whether a satellite has moved here, but must not be reported to the roster yet
     */
    Moves(
            int nodeId,
            Roster roster,
            Successors successors,
            GroupRelay relay,
            Map<Integer, SatelliteConnection> connections,
            IntPredicate isUnclaimed,
            Pacer pacer,
            Consumer<Notice> parents,
            Supplier<NodeNames> names) {
        this.nodeId = nodeId;
        this.roster = roster;
        this.relay = relay;
        this.isUnclaimed = isUnclaimed;
        this.connections = connections;
        this.pacer = pacer;
        this.parents = parents;
        this.names = names;
        departures = new Departures(successors, this);
    }

    boolean isDraining() {
        return isDraining;
    }

    /** Returns the satellites that this parent has admitted. */
    List<Integer> held() {
        return connections.keySet().stream().filter(this::isHeld).toList();
    }

    private boolean isHeld(int satellite) {
        SatelliteConnection connection = connections.get(satellite);
        return connection != null && connection.isMember() && !isUnclaimed.test(satellite);
    }

    void received(RosterMessage request) {
        switch (request.kind()) {
            case MOVE -> request.satellites().forEach(satellite -> move(satellite, request.argument()));
            case SPREAD -> isSpreadWanted = true;
            case DRAIN, RESUME -> {
                if (request.argument() == nodeId) {
                    isDraining = isStopping || request.kind() == RosterMessage.Kind.DRAIN;
                    departures.resetDrain();
                    continueDrain();
                }
            }
            case STATE, HELD, RELEASED, UNABLE -> {}
        }
    }

    private void move(int satellite, int target) {
        if (target == nodeId) {
            departures.cancel(satellite);
        } else if (isHeld(satellite)) {
            departures.move(satellite, target);
        }
    }

    void received(int sender, Notice notice) {
        departures.received(sender, notice);
    }

    /** Carries out a pending {@code spread}. Call it only when every satellite is assigned to a parent. */
    void spreadIfWanted() {
        if (isSpreadWanted) {
            isSpreadWanted = false;
            Map<Integer, Integer> targets = roster.spread();
            targets.keySet().removeIf(id -> !isHeld(id));
            departures.balance(targets);
        }
    }

    /** Advances the time by one second. */
    void poll() {
        departures.poll();
        continueDrain();
    }

    private void continueDrain() {
        if (isDraining && roster.isComplete()) {
            departures.drain(held());
        }
    }

    /** Drains this parent permanently. Returns false if it has been called before. */
    boolean beginStop() {
        boolean isFirst = !isStopping;
        isStopping = true;
        isDraining = true;
        return isFirst;
    }

    /** Returns whether every satellite has left, or has no other parent to which it could move. */
    boolean isDrained() {
        return connections.entrySet().stream()
                .allMatch(entry -> !entry.getValue().isInGroups() || departures.isLeftBehind(entry.getKey()));
    }

    void readyToMove(SatelliteConnection connection, int next) {
        if (ready.isEmpty()) {
            pacer.add(_ -> sendMarks());
        }
        ready.computeIfAbsent(next, _ -> new ArrayList<>()).add(connection);
    }

    private void sendMarks() {
        Map<Integer, List<SatelliteConnection>> batches = new TreeMap<>(ready);
        ready.clear();
        batches.forEach((next, batch) -> {
            List<Integer> satellites = new ArrayList<>();
            for (SatelliteConnection connection : batch) {
                int id = connection.satellite().nodeId();
                if (connection.isMember() && departures.commit(id, next)) {
                    nextParents.put(id, next);
                    satellites.add(id);
                } else {
                    connection.stay();
                }
            }
            if (!satellites.isEmpty()) {
                relay.move(satellites, next);
            }
        });
    }

    void unableToMove(int satellite, int next) {
        departures.declined(satellite, next);
    }

    /** Records that a satellite has disconnected. Returns its new parent, or null if it was not released. */
    @Nullable
    Integer disconnected(int satellite) {
        departures.forget(satellite);
        return nextParents.remove(satellite);
    }

    @Override
    public boolean release(int satellite, int next) {
        if (isDraining || !isHeld(satellite) || !movesWithoutLoss(satellite) || departures.isMoving(satellite)) {
            return false;
        }
        departures.balance(Map.of(satellite, next));
        return departures.isMoving(satellite);
    }

    @Override
    public Map<Integer, Integer> departing() {
        return departures.targets();
    }

    @Override
    public boolean movesWithoutLoss(int satellite) {
        return connection(satellite).movesWithoutLoss();
    }

    @Override
    public boolean askToMove(int satellite, int next) {
        return connection(satellite).askToMove(next);
    }

    @Override
    public void disconnect(int satellite, int next) {
        nextParents.put(satellite, next);
        connection(satellite).closeNow(Reason.LEAVE, "it is moving to another parent");
    }

    private SatelliteConnection connection(int satellite) {
        return Objects.requireNonNull(connections.get(satellite));
    }

    @Override
    public void inTurn(int satellite, Runnable release) {
        SatelliteConnection connection = connections.get(satellite);
        if (connection != null) {
            pacer.add(_ -> {
                if (connection.isMember()) {
                    release.run();
                }
            });
        }
    }

    @Override
    public void send(Notice notice) {
        parents.accept(notice);
    }

    @Override
    public NodeNames names() {
        return names.get();
    }
}
