package carousel.service.satellite.internal.move;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.NodeNames;
import carousel.service.satellite.internal.reach.Successors;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.RosterMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Checks an administrator's requests, and follows those for which a caller waits. Use it on the event loop only. */
public final class MoveRequests {
    private final Roster roster;
    private final Successors successors;
    private final Supplier<NodeNames> names;
    private final List<MoveOutcome> outcomes = new ArrayList<>();

    public MoveRequests(Roster roster, Successors successors, Supplier<NodeNames> names) {
        this.roster = roster;
        this.successors = successors;
        this.names = names;
    }

    /**
     * Checks a request before it is sent.
     *
     * @throws CorosyncException with a message for the user if the request names an unknown satellite or parent, or
     *     moves a satellite to a parent that cannot take it
     */
    public void check(RosterMessage request) {
        request.satellites().forEach(this::requireSatellite);
        int target = request.argument();
        if (request.kind() != RosterMessage.Kind.SPREAD && !roster.isParent(target)) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    names.get().describe(target) + " is not a parent. The parents are "
                            + names.get().list(roster.parents()) + ".");
        }
        for (int satellite : request.satellites()) {
            if (!successors.allowsMove(satellite, target)) {
                throw new CorosyncException(
                        CorosyncStatus.INVALID_PARAM,
                        "The satellite stays with its parent, because "
                                + names.get().describe(target) + " " + successors.obstacle(satellite, target) + ".");
            }
        }
    }

    /** Throws a {@link CorosyncException} with a message for the user if the satellite is not configured. */
    public void requireSatellite(int satellite) {
        if (roster.satellite(satellite) == null) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    "There is no satellite " + satellite + "; carousel satellites lists all.");
        }
    }

    /** Returns the outcome of a request that has just been sent. It completes on the event loop. */
    public CompletableFuture<Void> follow(RosterMessage request) {
        MoveOutcome outcome = new MoveOutcome(roster, request);
        outcomes.add(outcome);
        return outcome.result;
    }

    public void received(RosterMessage message) {
        outcomes.forEach(outcome -> outcome.received(message));
    }

    public void received(Notice.Stayed notice) {
        outcomes.forEach(outcome -> outcome.received(notice));
    }

    /** Advances the time by one second. */
    public void poll() {
        outcomes.forEach(MoveOutcome::poll);
        outcomes.removeIf(outcome -> outcome.result.isDone());
    }

    public void close() {
        outcomes.forEach(
                outcome -> outcome.abort("This node is no longer a parent. The request may still take effect."));
    }
}
