package carousel.console.internal.action;

import carousel.api.internal.SatelliteDryRun;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import carousel.api.satellite.Satellites;
import carousel.console.internal.action.ActionPlanner.Plan;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.NodeServices;
import carousel.console.internal.view.QuorumStatus.Outcome;
import java.util.IntSummaryStatistics;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Plans the assignment of satellites to parents. Previews contain no counts, which change while satellites move. */
final class SatellitePlanner {
    private static final Outcome MOVES = new Outcome(false, "Clients do not notice a move.");
    private static final Outcome FAILOVERS = new Outcome(
            true,
            "A satellite or a parent runs release 0.8.0, whose moves are failovers. The satellite's processes leave and"
                    + " rejoin their groups, miss the messages in between, and can lose their locks.");
    private static final Outcome NO_MOVES = new Outcome(false, "No connected satellite moves immediately.");

    private final NodeServices services;
    private final SatelliteOverview overview;

    SatellitePlanner(NodeServices services) {
        this.services = services;
        overview = services.query(Satellites.class, Satellites::overview);
    }

    Plan move(String satelliteId, String parentId) {
        SatelliteStatus satellite = satellite(satelliteId);
        SatelliteOverview.Parent parent = parent(parentId);
        services.query(SatelliteDryRun.class, dryRun -> dryRun.checkMove(satellite.nodeId(), parent.nodeId()));
        return plan(
                "Move " + satellite.name() + " to " + name(parent),
                "The satellite is pinned to that parent, so automatic rebalancing does not move it away.",
                satellite.parentId() == 0 || satellite.parentId() == parent.nodeId()
                        ? NO_MOVES
                        : impact(Stream.of(satellite.nodeId(), satellite.parentId(), parent.nodeId())),
                satellites -> satellites.moveAndWait(satellite.nodeId(), parent.nodeId()));
    }

    Plan unpin(String satelliteId) {
        SatelliteStatus satellite = satellite(satelliteId);
        return plan(
                "Unpin " + satellite.name(),
                "Automatic rebalancing may move the satellite again.",
                NO_MOVES,
                satellites -> satellites.unpin(satellite.nodeId()));
    }

    Plan drain(String parentId) {
        SatelliteOverview.Parent parent = parent(parentId);
        boolean isLast = overview.parents().stream().allMatch(other -> other.equals(parent) || other.draining());
        return plan(
                "Drain " + name(parent),
                "Its satellites move to other parents. It accepts no satellites until you resume it or it restarts.",
                isLast
                        ? new Outcome(true, "No other parent accepts satellites.")
                        : impactOnAny(satellite -> satellite.parentId() == parent.nodeId()),
                satellites -> satellites.drainAndWait(parent.nodeId()));
    }

    Plan resume(String parentId) {
        SatelliteOverview.Parent parent = parent(parentId);
        return plan(
                "Resume " + name(parent),
                "The parent accepts satellites again.",
                NO_MOVES,
                satellites -> satellites.resume(parent.nodeId()));
    }

    Plan spread() {
        return plan(
                "Spread the satellites evenly",
                "All pins are removed, and the satellites without preferred parents are redistributed now.",
                isEven() ? NO_MOVES : impactOnAny(satellite -> satellite.parentId() != 0),
                Satellites::spread);
    }

    /** Returns whether all satellites are connected, and the parents that accept them differ by at most one. */
    private boolean isEven() {
        IntSummaryStatistics loads = overview.parents().stream()
                .filter(parent -> !parent.draining())
                .mapToInt(SatelliteOverview.Parent::satelliteCount)
                .summaryStatistics();
        // A satellite without a parent counts toward the load of the parent that tries to reach it.
        return overview.satellites().stream().allMatch(satellite -> satellite.parentId() != 0)
                && (loads.getCount() == 0 || loads.getMax() - loads.getMin() <= 1);
    }

    /** Returns the impact of moving these satellites to any parents. */
    private Outcome impactOnAny(Predicate<SatelliteStatus> mayMove) {
        if (overview.satellites().stream().noneMatch(mayMove)) {
            return NO_MOVES;
        }
        return impact(Stream.concat(
                overview.parents().stream().map(SatelliteOverview.Parent::nodeId),
                overview.satellites().stream().filter(mayMove).map(SatelliteStatus::nodeId)));
    }

    private Outcome impact(Stream<Integer> participants) {
        Set<Integer> lossy = services.query(SatelliteDryRun.class, SatelliteDryRun::nodesWithLossyMoves);
        return participants.anyMatch(lossy::contains) ? FAILOVERS : MOVES;
    }

    private SatelliteStatus satellite(String id) {
        return overview.satellites().stream()
                .filter(satellite ->
                        Integer.toUnsignedString(satellite.nodeId()).equals(id))
                .findFirst()
                .orElseThrow(() -> new ConsoleException("There is no satellite with the node id \"" + id + "\"."));
    }

    private SatelliteOverview.Parent parent(String id) {
        return overview.parents().stream()
                .filter(parent -> Integer.toUnsignedString(parent.nodeId()).equals(id))
                .findFirst()
                .orElseThrow(() -> new ConsoleException("The ring has no parent with the node id \"" + id + "\"."));
    }

    private String name(SatelliteOverview.Parent parent) {
        return services.status()
                .nodeNames()
                .getOrDefault(parent.nodeId(), "node " + Integer.toUnsignedString(parent.nodeId()));
    }

    private Plan plan(
            String title, String effect, Outcome impact, Function<Satellites, CompletableFuture<Void>> request) {
        return new Plan(title, effect, impact, () -> services.use(Satellites.class, request));
    }
}
