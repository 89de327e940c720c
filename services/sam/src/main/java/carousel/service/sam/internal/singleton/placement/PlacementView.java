package carousel.service.sam.internal.singleton.placement;

import carousel.api.quorum.QuorumState;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Mode;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Setting;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Entry;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * What a node knows about the supervisors, and what the maintenance modes require of them. It is valid until the
 * placement's next event.
 *
 * @param members the members of the group; empty while this node is not one
 * @param reports the last delivered report of each member, including this node's
 */
record PlacementView(
        PlacementSettings settings,
        QuorumState quorum,
        Set<Integer> members,
        Map<Integer, PlacementReport> reports,
        MaintenanceModes modes) {

    /** Returns the reported entries for an application, by node id. */
    Map<Integer, Entry> entries(String name) {
        Map<Integer, Entry> entries = new TreeMap<>();
        reports.forEach((nodeId, report) -> {
            Entry entry = report.entries().get(name);
            if (entry != null) {
                entries.put(nodeId, entry);
            }
        });
        return entries;
    }

    /** Returns what a node has reported about an application. */
    Progress progress(String name, int nodeId) {
        PlacementReport report = reports.get(nodeId);
        return report == null ? Progress.NONE : report.progress().getOrDefault(name, Progress.NONE);
    }

    /** Returns whether a node takes the disks of a singleton from a former owner before it starts an instance. */
    boolean reserves(String name, int nodeId) {
        PlacementReport report = reports.get(nodeId);
        return report != null && report.fencing(name) == Resources.Fencing.RESERVATION;
    }

    boolean hasAbandoned(String name, int nodeId) {
        PlacementReport report = reports.get(nodeId);
        return report != null && report.fencing(name) == Resources.Fencing.ABANDONED;
    }

    /** Returns the phase of a node's instance. */
    Phase phase(String name, int ownerId) {
        return progress(name, ownerId).phase();
    }

    /** Returns whether the modes allow a node's claim. A frozen singleton starts only at an administrator's request. */
    boolean allowsClaim(String name, int nodeId) {
        return !modes.isOn(Kind.DISABLED, name)
                && (!modes.isOn(Kind.FROZEN, name) || progress(name, nodeId).isStartRequested());
    }

    /** Returns a sentence for each node that has reported a failure of an application. Each begins with a space. */
    String lastFailures(String name, Set<Integer> nodeIds) {
        StringBuilder text = new StringBuilder();
        for (int nodeId : nodeIds) {
            String failure = progress(name, nodeId).lastFailure().replaceFirst("\\.$", "");
            if (!failure.isEmpty()) {
                text.append(" Last failure on " + describe(nodeId) + ": " + failure + ".");
            }
        }
        return text.toString();
    }

    /** Returns the applications that are singletons on any member. */
    SortedSet<String> singletons() {
        SortedSet<String> names = new TreeSet<>();
        reports.values()
                .forEach(report -> report.entries().forEach((name, entry) -> {
                    if (entry.availability() != Availability.UNCOORDINATED) {
                        names.add(name);
                    }
                }));
        return names;
    }

    /**
     * Returns the modes that the members have reported in the present ring, by node id. A node can learn of a ring
     * before its group changes, and the earlier reports do not show what has happened in between.
     */
    Map<Integer, PlacementReport.Modes> modesOfThisRing() {
        Map<Integer, PlacementReport.Modes> reported = new TreeMap<>();
        reports.forEach((nodeId, report) -> {
            if (report.maintenance().ringSequence() == quorum.ring().sequence()) {
                reported.put(nodeId, report.maintenance());
            }
        });
        return reported;
    }

    boolean hasCurrentPeer() {
        return modesOfThisRing().entrySet().stream()
                .anyMatch(node ->
                        node.getKey() != settings.nodeId() && node.getValue().isCurrent());
    }

    /** Returns whether a successor could start without a delay. Until then, a planned move leaves its instance running. */
    boolean isReadyForMoves() {
        return reports.keySet().containsAll(members)
                && reports.values().stream()
                        .map(PlacementReport::maintenance)
                        .allMatch(reported -> reported.isCurrent() && !reported.isDelaying());
    }

    /** Returns the node that gets an application next, given the entries of all nodes. */
    Optional<Integer> bestCandidate(String name, Map<Integer, Entry> entries) {
        Setting move = move(name);
        boolean isMoving = entries.values().stream().allMatch(entry -> entry.newestToken() < move.revision());
        // Among nodes with crash loops, the one that gave up longest ago tries next.
        Comparator<Map.Entry<Integer, Entry>> preference = Comparator.comparing(
                        (Map.Entry<Integer, Entry> node) -> !(isMoving && node.getKey() == move.value()))
                .thenComparing(node -> !node.getValue().isIncumbent())
                .thenComparingLong(node -> node.getValue().crashLoopToken())
                .thenComparing(node -> isKnownUnproven(name, node.getKey()))
                .thenComparing(node -> node.getKey() != move.value())
                .thenComparing(Map.Entry::getKey, Integer::compareUnsigned);
        return entries.entrySet().stream()
                .filter(node -> node.getValue().isCandidate())
                .min(preference)
                .map(Map.Entry::getKey);
    }

    /** All members must rank the candidates alike, so proofs count only while no member runs release 0.8.0. */
    private boolean isKnownUnproven(String name, int nodeId) {
        PlacementReport own = reports.get(nodeId);
        return own != null
                && own.proven() != null
                && !own.proven().contains(name)
                && reports.values().stream().allMatch(report -> report.proven() != null);
    }

    /** Returns whether another node has a healthy instance of a singleton, which it is not stopping. */
    boolean runsElsewhere(String name) {
        return entries(name).entrySet().stream()
                .anyMatch(node -> node.getKey() != settings.nodeId()
                        && node.getValue().isStarted()
                        && phase(name, node.getKey()) == Phase.RUNNING);
    }

    /** Returns a node that keeps all others from starting a singleton, because it has a part active without an instance. */
    Optional<Integer> blockingNode(String name, IntPredicate isConsidered) {
        return entries(name).entrySet().stream()
                .filter(node -> isConsidered.test(node.getKey())
                        && node.getValue().availability() == Availability.UNCOORDINATED
                        && !hasAbandoned(name, node.getKey()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns whether another candidate reports that it lacks nothing for a singleton. */
    boolean hasFitPeer(String name) {
        return fitPeers(name).anyMatch(Entry::isCandidate);
    }

    /** Returns whether another node would serve a singleton as soon as this node has released it, or already does. */
    boolean hasSuccessor(String name) {
        return quorum.quorate()
                && blockingNode(name, nodeId -> nodeId != settings.nodeId()).isEmpty()
                && !modes.forbidsStart(name)
                && fitPeers(name).anyMatch(entry -> entry.availability() == Availability.READY || entry.isStarted());
    }

    private Stream<Entry> fitPeers(String name) {
        return entries(name).entrySet().stream()
                .filter(node -> node.getKey() != settings.nodeId()
                        && progress(name, node.getKey()).lacksNothing())
                .map(Map.Entry::getValue);
    }

    boolean isMoveForced(String name) {
        return reports.values().stream().anyMatch(report -> report.forcedMoves().contains(name));
    }

    /** Returns the last move. */
    Setting move(String name) {
        return modes.get(new Mode(Kind.PREFERRED, name));
    }

    /** Returns why the modes require a node to stop its instance with this token, or an empty string. */
    String reasonToStop(String name, int nodeId, long token) {
        if (modes.isOn(Kind.FROZEN, name)) {
            return "";
        }
        if (modes.isOn(Kind.DISABLED, name)) {
            return "it is disabled";
        }
        if (modes.isStandby(nodeId)) {
            return "this node is in standby";
        }
        Setting move = move(name);
        if (move.value() == 0 || move.value() == nodeId || move.revision() < token) {
            return "";
        }
        Entry destination = entries(name).get(move.value());
        return destination != null && destination.availability() == Availability.READY
                ? "it moves to " + describe(move.value())
                : "";
    }

    /** Returns why the modes let no node start a singleton, or an empty string. */
    String reasonNotToStart(String name) {
        if (modes.isOn(Kind.DISABLED, name)) {
            return "It is disabled. To start it, run \"carousel cluster enable " + name + "\".";
        }
        return modes.isOn(Kind.FROZEN, name)
                ? "It is frozen. To start it, run \"carousel sam start " + name
                        + "\" on its last owner, or \"carousel cluster unfreeze " + name + "\"."
                : "";
    }

    /** Explains why none of the nodes that have an application is a candidate. */
    String reasonForNoCandidate(Set<Integer> nodeIds) {
        Set<Integer> standby = new TreeSet<>(nodeIds);
        standby.removeIf(nodeId -> !modes.isStandby(nodeId));
        if (standby.isEmpty()) {
            return "It is stopped or has failed on all reachable nodes.";
        }
        return (standby.equals(nodeIds)
                        ? "All reachable nodes that have it are in standby"
                        : "It is stopped or has failed on all reachable nodes that are not in standby")
                + ". Run \"carousel cluster unstandby NODE\" for one of: "
                + settings.names().list(standby) + ".";
    }

    String describe(int nodeId) {
        return settings.names().describe(nodeId);
    }
}
