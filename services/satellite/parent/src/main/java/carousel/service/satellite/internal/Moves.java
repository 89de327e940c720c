package carousel.service.satellite.internal;

import carousel.api.cpg.GroupChange.Reason;
import carousel.api.node.NodeNames;
import carousel.service.satellite.internal.move.Departures;
import carousel.service.satellite.internal.reach.Successors;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.RosterMessage;
import carousel.service.satellite.internal.send.Pacer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Releases this parent's satellites for commands and for rebalancing. Use it on the event loop only. */
final class Moves implements Rebalancer.Owner, Departures.Owner {
    private final int nodeId;
    private final Roster roster;
    private final Successors successors;
    private final Map<Integer, SatelliteConnection> connections;
    private final Pacer pacer;
    private final Consumer<Notice> parents;
    private final Supplier<NodeNames> names;
    private final Departures departures;

    /** The new parent of each satellite whose connection is being closed for a move. */
    private final Map<Integer, Integer> nextParents = new HashMap<>();

    private boolean isDraining;
    private boolean isSpreadWanted;

    /** @param connections a live view of the connections by satellite id */
    Moves(
            int nodeId,
            Roster roster,
            Successors successors,
            Map<Integer, SatelliteConnection> connections,
            Pacer pacer,
            Consumer<Notice> parents,
            Supplier<NodeNames> names) {
        this.nodeId = nodeId;
        this.roster = roster;
        this.successors = successors;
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
        return connection != null && connection.isMember();
    }

    void received(RosterMessage request) {
        switch (request.kind()) {
            case MOVE -> request.satellites().forEach(satellite -> move(satellite, request.argument()));
            case SPREAD -> isSpreadWanted = true;
            case DRAIN, RESUME -> {
                if (request.argument() == nodeId) {
                    isDraining = request.kind() == RosterMessage.Kind.DRAIN;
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
            roster.spread()
                    .forEach((id, next) -> inTurn(id, () -> {
                        if (successors.allowsMove(id, next)) {
                            handOver(id, next);
                        }
                    }));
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

    /** Records that a satellite has disconnected. Returns its new parent, or null if it was not released. */
    @Nullable
    Integer disconnected(int satellite) {
        departures.cancel(satellite);
        return nextParents.remove(satellite);
    }

    /** Leaves a satellite to a command that is moving it, because only that tests the next parent's connection. */
    @Override
    public boolean release(int satellite, int next) {
        return !isDraining && !departures.isMoving(satellite) && handOver(satellite, next);
    }

    @Override
    public boolean handOver(int satellite, int next) {
        SatelliteConnection connection = connections.get(satellite);
        if (connection != null && connection.isMember() && next != nodeId && !connection.hasBacklog()) {
            nextParents.put(satellite, next);
            connection.closeNow(Reason.LEAVE, "it is moving to another parent");
            return true;
        }
        return false;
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
