package carousel.console.internal.action;

import carousel.api.internal.ServiceId;
import carousel.api.internal.StopImpact;
import carousel.api.maintenance.MaintenanceRequest;
import carousel.api.node.NodeNames;
import carousel.common.log.Futures;
import carousel.console.internal.action.ActionPlanner.Plan;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.view.QuorumStatus.Outcome;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Plans the changes of the maintenance modes. The maintenance service decides whether a change is allowed. */
final class MaintenancePlanner {
    private static final Outcome HARMLESS = new Outcome(false, "No running service is interrupted.");

    /**
     * The state of the cluster that a preview depends on.
     *
     * @param servers the ring members that are not witnesses
     * @param singletonOwners the owner of each singleton, or 0
     */
    record Cluster(
            NodeNames names, Set<Integer> servers, Set<Integer> witnesses, Map<String, Integer> singletonOwners) {}

    private final Action action;
    private final Cluster cluster;
    private final Function<MaintenanceRequest, CompletableFuture<?>> maintenance;
    private final String singleton;
    private final String node;
    private final boolean isForced;

    MaintenancePlanner(Action action, Cluster cluster, Function<MaintenanceRequest, CompletableFuture<?>> maintenance) {
        this.action = action;
        this.cluster = cluster;
        this.maintenance = maintenance;
        singleton = action.target();
        node = cluster.names().name(action.node());
        isForced = action.subject().equals("force");
        if (!isForced && !action.subject().isEmpty()) {
            throw new ConsoleException("The subject of this action must be empty or \"force\".");
        }
    }

    Plan standby(StopImpact prediction) {
        requireServer();
        Outcome impact;
        if (!prediction.isSafe()) {
            impact = Outcome.of(prediction);
        } else if (prediction.moved().isEmpty()) {
            impact = HARMLESS;
        } else {
            String moved = prediction.moved().stream().map(ServiceId::toString).collect(Collectors.joining(", "));
            impact = new Outcome(true, "Unavailable until another node takes over: " + moved + ".");
        }
        return plan(
                "Put " + node + " in standby",
                "The node gives up its singletons and floating addresses, and its backends are drained. It keeps its"
                        + " vote." + (isForced ? " Frozen singletons are not protected." : ""),
                impact,
                new MaintenanceRequest(MaintenanceRequest.Action.STANDBY, "", action.node(), isForced));
    }

    Plan unstandby() {
        return plan(
                "End the standby of " + node,
                "The node may own singletons and floating addresses again. Running singletons do not move back.",
                new Outcome(false, "No running singleton is interrupted."),
                new MaintenanceRequest(MaintenanceRequest.Action.UNSTANDBY, "", action.node(), isForced));
    }

    Plan move() {
        requireServer();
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

    private void requireServer() {
        if (!cluster.names().byId().containsKey(action.node())
                && !cluster.servers().contains(action.node())) {
            throw new ConsoleException("There is no node with the id " + Integer.toUnsignedString(action.node()) + ".");
        }
        if (cluster.witnesses().contains(action.node())) {
            throw new ConsoleException(node + " is a witness, which runs no services.");
        }
    }

    private int owner() {
        Integer owner = cluster.singletonOwners().get(singleton);
        if (owner == null) {
            throw new ConsoleException("This node has no singleton \"" + singleton + "\".");
        }
        return owner;
    }

    private Outcome interruption(String duration) {
        return owner() == 0
                ? HARMLESS
                : new Outcome(
                        true, "It stops on " + cluster.names().name(owner()) + " and is unavailable " + duration + ".");
    }

    private MaintenanceRequest request(MaintenanceRequest.Action change) {
        return new MaintenanceRequest(change, singleton, 0, isForced);
    }

    private Plan plan(String title, String effect, Outcome impact, MaintenanceRequest request) {
        Outcome risk = isForced
                ? new Outcome(true, impact.message() + " Nodes without a current supervisor do not follow the change.")
                : impact;
        return new Plan(title + (isForced ? " (forced)" : ""), effect, risk, () -> maintenance.apply(request));
    }
}
