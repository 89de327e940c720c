package carousel.console.internal.action;

import carousel.api.internal.NodeNames;
import carousel.api.internal.ServiceId;
import carousel.api.internal.StopImpact;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.console.internal.action.ActionPlanner.Plan;
import carousel.console.internal.support.Blocking;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.view.QuorumStatus.Outcome;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Plans the changes of the maintenance modes. The supervisor's dry run decides whether a change is possible. */
final class MaintenancePlanner {
    private static final Outcome HARMLESS = new Outcome(false, "No running service is interrupted.");

    /** Longer than the supervisor's own timeouts, which have better messages. */
    private static final long DRY_RUN_SECONDS = 50;

    /**
     * The state of the cluster that a preview depends on.
     *
     * @param singletonOwners the owner of each singleton that this node has, or 0
     */
    record Cluster(NodeNames names, Map<String, Integer> singletonOwners) {}

    private final Action action;
    private final Cluster cluster;
    private final Function<MaintenanceRequest, CompletableFuture<String>> dryRun;
    private final Function<MaintenanceRequest, CompletableFuture<?>> maintenance;
    private final String singleton;
    private final String node;
    private final boolean isForced;

    MaintenancePlanner(
            Action action,
            Cluster cluster,
            Function<MaintenanceRequest, CompletableFuture<String>> dryRun,
            Function<MaintenanceRequest, CompletableFuture<?>> maintenance) {
        this.action = action;
        this.cluster = cluster;
        this.dryRun = dryRun;
        this.maintenance = maintenance;
        singleton = action.target();
        node = cluster.names().name(action.node());
        isForced = action.subject().equals("force");
        if (!isForced && !action.subject().isEmpty()) {
            throw new ConsoleException("The subject of this action must be empty or \"force\".");
        }
    }

    Plan standby(StopImpact prediction) {
        Outcome impact;
        if (!prediction.isSafe()) {
            impact = Outcome.of(prediction);
        } else if (prediction.moved().isEmpty()) {
            impact = HARMLESS;
        } else {
            String moved = prediction.moved().stream().map(ServiceId::toString).collect(Collectors.joining(", "));
            impact = new Outcome(true, "Unavailable until another node takes over: " + moved + ".");
        }
        Plan plan = plan(
                "Put " + node + " in standby",
                "The node gives up its singletons and floating addresses, and its backends are drained. It keeps its"
                        + " vote." + (isForced ? " A frozen singleton stays on the node." : ""),
                impact,
                new MaintenanceRequest(MaintenanceRequest.Action.STANDBY, "", action.node(), isForced));
        if (!prediction.isSafe() && !isForced) { // as "carousel cluster standby" does
            throw ConsoleException.needsForce(prediction.message());
        }
        return plan;
    }

    Plan unstandby() {
        return plan(
                "End the standby of " + node,
                "The node may own singletons and floating addresses again. Running singletons do not move back.",
                new Outcome(false, "No running singleton is interrupted."),
                new MaintenanceRequest(MaintenanceRequest.Action.UNSTANDBY, "", action.node(), isForced));
    }

    Plan move() {
        return plan(
                "Move " + singleton + " to " + node,
                "The singleton runs on " + node + " with its floating addresses, and prefers that node from now on.",
                owner() == action.node() ? HARMLESS : interruption("until it has started on " + node),
                new MaintenanceRequest(MaintenanceRequest.Action.MOVE, singleton, action.node(), isForced));
    }

    Plan clearPreference() {
        return plan(
                "Clear the preferred node of " + singleton,
                "The singleton stays where it is. Its next start no longer prefers the node that it was moved to.",
                HARMLESS,
                request(MaintenanceRequest.Action.MOVE));
    }

    Plan disable() {
        return plan(
                "Disable " + singleton,
                "No node runs the singleton or serves its floating addresses, even after a restart.",
                interruption("until you enable it"),
                request(MaintenanceRequest.Action.DISABLE));
    }

    Plan enable() {
        return plan(
                "Enable " + singleton,
                "The singleton may start again.",
                HARMLESS,
                request(MaintenanceRequest.Action.ENABLE));
    }

    Plan freeze() {
        return plan(
                "Freeze " + singleton,
                "The singleton is neither restarted nor moved, so that you can work on it.",
                new Outcome(true, "If it or its node fails, it stays down until you act."),
                request(MaintenanceRequest.Action.FREEZE));
    }

    Plan unfreeze() {
        return plan(
                "Unfreeze " + singleton,
                "The cluster restarts and moves the singleton again, and applies its changed settings.",
                new Outcome(false, "It keeps running if it is healthy and its settings have not changed."),
                request(MaintenanceRequest.Action.UNFREEZE));
    }

    private int owner() {
        return cluster.singletonOwners().getOrDefault(singleton, 0);
    }

    private Outcome interruption(String duration) {
        if (!cluster.singletonOwners().containsKey(singleton)) {
            return new Outcome(true, "If it runs, it stops and is unavailable " + duration + ".");
        }
        return owner() == 0
                ? HARMLESS
                : new Outcome(
                        true, "It stops on " + cluster.names().name(owner()) + " and is unavailable " + duration + ".");
    }

    private MaintenanceRequest request(MaintenanceRequest.Action change) {
        return new MaintenanceRequest(change, singleton, 0, isForced);
    }

    private Plan plan(String title, String effect, Outcome impact, MaintenanceRequest request) {
        String reasonToStayDown = check(request);
        Outcome known = reasonToStayDown.isEmpty()
                ? impact
                : new Outcome(true, "The change is stored, but the singleton then runs nowhere. " + reasonToStayDown);
        Outcome risk = isForced
                ? new Outcome(true, known.message() + " Nodes without a current supervisor do not follow the change.")
                : known;
        return new Plan(title + (isForced ? " (forced)" : ""), effect, risk, () -> maintenance.apply(request));
    }

    /** Returns the result of the dry run. If that fails, a forced dry run shows whether force would help. */
    private String check(MaintenanceRequest request) {
        try {
            return Blocking.result(dryRun.apply(request), DRY_RUN_SECONDS, "The supervisor");
        } catch (ConsoleException rejection) {
            if (!request.isForced() && isAcceptedWithForce(request)) {
                throw ConsoleException.needsForce(ConsoleException.messageOf(rejection));
            }
            throw rejection;
        }
    }

    private boolean isAcceptedWithForce(MaintenanceRequest request) {
        MaintenanceRequest forced =
                new MaintenanceRequest(request.action(), request.singleton(), request.nodeId(), true);
        return Blocking.result(
                dryRun.apply(forced).handle((result, failure) -> failure == null), DRY_RUN_SECONDS, "The supervisor");
    }
}
