package carousel.service.sam.internal.singleton.placement;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.internal.maintenance.MaintenanceRequest.Action;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Mode;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Setting;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Entry;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Translates a maintenance request into a change of one mode, and rejects a request that cannot have its effect. */
final class MaintenanceRules {
    private MaintenanceRules() {}

    static Mode modeOf(MaintenanceRequest request) {
        return switch (request.action()) {
            case STANDBY, UNSTANDBY -> Mode.standby(request.nodeId());
            case MOVE -> new Mode(Kind.PREFERRED, request.singleton());
            case DISABLE, ENABLE -> new Mode(Kind.DISABLED, request.singleton());
            case FREEZE, UNFREEZE -> new Mode(Kind.FROZEN, request.singleton());
        };
    }

    static int valueOf(MaintenanceRequest request) {
        return switch (request.action()) {
            case STANDBY, DISABLE, FREEZE -> 1;
            case UNSTANDBY, ENABLE, UNFREEZE -> 0;
            case MOVE -> request.nodeId();
        };
    }

    /**
     * Returns the singletons that a request waits for. A standby also waits for those that are out of service, because
     * it may be the repetition of a failed one, and its success is the signal to reboot the node.
     */
    static List<String> affectedSingletons(MaintenanceRequest request, PlacementView view) {
        return view.singletons().stream()
                .filter(name -> switch (request.action()) {
                    case STANDBY ->
                        runsOn(view, name, request.nodeId())
                                || !(view.modes().forbidsStart(name) || isInService(view, name));
                    case UNSTANDBY ->
                        !view.modes().forbidsStart(name)
                                && view.entries(name).values().stream().noneMatch(Entry::isStarted);
                    default -> name.equals(request.singleton());
                })
                .toList();
    }

    private static boolean isInService(PlacementView view, String name) {
        return view.entries(name).keySet().stream()
                .anyMatch(nodeId -> runsOn(view, name, nodeId)
                        && view.phase(name, nodeId) == Phase.RUNNING
                        && view.progress(name, nodeId).lacksNothing());
    }

    /** Returns why the modes do not let this node start a frozen singleton, or an empty string. */
    static String reasonNotToStartFrozen(String name, Slot slot, PlacementView view) {
        int localId = view.settings().nodeId();
        if (view.modes().isOn(Kind.DISABLED, name)) {
            return view.reasonNotToStart(name);
        }
        if (!slot.isLastOwner()) {
            String owner = view.entries(name).entrySet().stream()
                    .filter(node -> node.getKey() != localId && node.getValue().isIncumbent())
                    .map(node -> "which is " + view.describe(node.getKey()))
                    .findFirst()
                    .orElse("which is not this node");
            return "Only its last owner can start it, " + owner + ". \"carousel cluster unfreeze " + name
                    + "\" lets any node start it.";
        }
        if (view.modes().isStandby(localId)) {
            return "This node is in standby. Run \"carousel cluster unstandby\" first.";
        }
        return "";
    }

    private static boolean runsOn(PlacementView view, String name, int nodeId) {
        Entry entry = view.entries(name).get(nodeId);
        return entry != null && entry.isStarted();
    }

    /** Throws a {@link CorosyncException} if the request must be rejected. */
    static void check(MaintenanceRequest request, PlacementView view) {
        checkWitnesses(request, view);
        if (request.action() == Action.ENABLE) {
            checkNotAllInStandby(request.singleton(), view);
        }
        Mode mode = modeOf(request);
        if (valueOf(request) == 0 && view.modes().get(mode).value() != 0) {
            return; // a mode can be turned off after its subject has been removed
        }
        if (mode.kind() == Kind.STANDBY) {
            checkNode(request.nodeId(), view);
        } else {
            checkSingleton(request.singleton(), view);
        }
        if (request.action() == Action.STANDBY && !request.isForced()) {
            affectedSingletons(request, view).forEach(name -> checkNotFrozen(name, view));
        } else if (request.action() == Action.DISABLE) {
            checkNotFrozen(request.singleton(), view);
        } else if (request.action() == Action.MOVE && request.nodeId() != 0) {
            checkMove(request.singleton(), request.nodeId(), request.isForced(), view);
        }
        if (!view.modes().hasCapacityFor(mode)) {
            throw conflict(
                    "The cluster has reached its limit of " + MaintenanceModes.MAX_REQUESTED_MODES
                            + " maintenance modes, which counts those that were turned off. Stop all nodes, and delete sam/.maintenance in their state directories.");
        }
    }

    /**
     * Returns why a singleton would run nowhere after a request that is meant to let it run, or an empty string. Such
     * a request is still accepted: a singleton that is both disabled and frozen needs two of them.
     */
    static String reasonToStayDown(MaintenanceRequest request, PlacementView view) {
        String name = request.singleton();
        Map<Integer, Entry> entries = view.entries(name);
        if ((request.action() != Action.ENABLE && request.action() != Action.UNFREEZE) || entries.isEmpty()) {
            return "";
        }
        Mode mode = modeOf(request);
        MaintenanceModes modes = view.modes()
                .merge(MaintenanceModes.of(
                        mode, new Setting(0, view.modes().get(mode).revision() + 1)));
        PlacementView after = new PlacementView(view.settings(), view.quorum(), view.members(), view.reports(), modes);
        for (Map.Entry<Integer, Entry> node : entries.entrySet()) {
            Entry entry = node.getValue();
            boolean keepsRunning = entry.isStarted()
                    && after.reasonToStop(name, node.getKey(), entry.claimToken())
                            .isEmpty();
            if (keepsRunning || (entry.isCandidate() && !modes.isStandby(node.getKey()) && !modes.forbidsStart(name))) {
                return "";
            }
        }
        return modes.forbidsStart(name) ? after.reasonNotToStart(name) : after.reasonForNoCandidate(entries.keySet());
    }

    private static void checkNotAllInStandby(String name, PlacementView view) {
        Map<Integer, Entry> entries = view.entries(name);
        if (!entries.isEmpty()
                && entries.keySet().stream().allMatch(view.modes()::isStandby)
                && entries.values().stream().noneMatch(Entry::isStarted)) {
            throw conflict("The singleton " + name + " cannot start, so nothing was changed. "
                    + view.reasonForNoCandidate(entries.keySet()));
        }
    }

    private static void checkWitnesses(MaintenanceRequest request, PlacementView view) {
        PlacementSettings settings = view.settings();
        if (settings.witnessIds().contains(request.nodeId())) {
            throw conflict(view.describe(request.nodeId()) + " is a witness and never runs a service, so "
                    + (request.action() == Action.MOVE
                            ? request.singleton() + " cannot move there."
                            : "standby does not apply to it. You can stop it while all other nodes run."));
        }
        if (settings.isWitness()) {
            throw conflict("This node is a witness, which changes no maintenance modes. Run the command on a server.");
        }
    }

    private static void checkNode(int nodeId, PlacementView view) {
        Set<Integer> nodeIds = view.settings().nodeIds();
        if (nodeId == 0 || !nodeIds.contains(nodeId)) {
            throw new CorosyncException(
                    CorosyncStatus.NOT_EXIST,
                    "There is no node with the id " + Integer.toUnsignedString(nodeId) + ". The nodes are "
                            + view.settings().names().list(nodeIds) + ".");
        }
    }

    private static void checkSingleton(String name, PlacementView view) {
        Set<String> known = view.singletons();
        if (!known.contains(name)) {
            throw new CorosyncException(
                    CorosyncStatus.NOT_EXIST,
                    "No reachable node has a singleton \"" + name + "\". "
                            + (known.isEmpty()
                                    ? "A singleton is an application with \"singleton: yes\" in the section sam."
                                    : "The singletons are: " + String.join(", ", known) + "."));
        }
    }

    private static void checkNotFrozen(String name, PlacementView view) {
        if (view.modes().isOn(Kind.FROZEN, name)) {
            throw conflict(
                    "The singleton " + name + " is frozen. Run \"carousel cluster unfreeze " + name + "\" first.");
        }
    }

    private static void checkMove(String name, int nodeId, boolean isForced, PlacementView view) {
        checkNode(nodeId, view);
        checkNotFrozen(name, view);
        if (view.modes().isOn(Kind.DISABLED, name)) {
            throw conflict(
                    "The singleton " + name + " is disabled. Run \"carousel cluster enable " + name + "\" first.");
        }
        String refusal = "The singleton " + name + " cannot move to " + view.describe(nodeId) + ", because ";
        Entry entry = view.entries(name).get(nodeId);
        PlacementReport report = view.reports().get(nodeId);
        if (view.modes().isStandby(nodeId)) {
            throw conflict(refusal + "that node is in standby. Run \"carousel cluster unstandby "
                    + view.settings().names().name(nodeId) + "\" first.");
        } else if (report == null) {
            throw conflict(refusal + "that node is not reachable. Start it first.");
        } else if (report.isLeaving()) {
            throw conflict(refusal + "that node is shutting down, or is stopping its supervisor.");
        } else if (entry != null && entry.isStarted()) {
            return;
        }
        Progress progress = view.progress(name, nodeId);
        if (isForced && !progress.lacksNothing()) {
            return; // the node offers itself when it sees the move, unless it cannot start an instance at all
        }
        if (!progress.lacksNothing()) {
            throw conflict(refusal + "it could not provide its service there. " + progress.pending()
                    + view.lastFailures(name, Set.of(nodeId)) + " Use --force to try it anyway.");
        } else if (entry == null || entry.availability() != Availability.READY) {
            throw conflict(refusal + "it is missing, stopped or failing there. See \"carousel sam\" on that node."
                    + view.lastFailures(name, Set.of(nodeId)));
        }
    }

    /** Returns whether a move's destination is ready but has a doubt, which is brief after a start or a stop there. */
    static boolean hasDoubtfulDestination(MaintenanceRequest request, PlacementView view) {
        Entry entry = view.entries(request.singleton()).get(request.nodeId());
        return request.action() == Action.MOVE
                && entry != null
                && entry.availability() == Availability.READY
                && !view.progress(request.singleton(), request.nodeId()).lacksNothing();
    }

    private static CorosyncException conflict(String message) {
        return new CorosyncException(CorosyncStatus.INVALID_PARAM, message);
    }
}
