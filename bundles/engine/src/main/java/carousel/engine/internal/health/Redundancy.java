package carousel.engine.internal.health;

import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeSnapshot.Operation;
import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.ServiceOffer.Caveat;
import carousel.api.internal.StopImpact;
import carousel.api.internal.diagnosis.Problem;
import carousel.common.quorum.RemainingQuorum;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Combines the members' offers with the votes, to answer what stops if nodes stop. The services themselves decide
 * whether an offer is usable. A node that is shutting down counts as gone in every answer. Immutable.
 */
final class Redundancy {
    private final NodeNames names;
    private final List<Integer> members;
    private final Map<Integer, NodeOffers> reported;
    private final Function<Set<Integer>, RemainingQuorum> quorumWithout;
    private final SortedSet<Integer> stopping = new TreeSet<>(Integer::compareUnsigned);
    private final List<Service> services = new ArrayList<>();

    /** One service, with the offers by node id. A node without an offer is no successor. */
    private final class Service {
        final ServiceId id;
        final Map<Integer, ServiceOffer> offers;

        Service(ServiceId id, Map<Integer, ServiceOffer> offers) {
            this.id = id;
            this.offers = offers;
        }

        boolean needsQuorum() {
            return offers.values().stream().anyMatch(ServiceOffer::needsQuorum);
        }

        boolean isOwnedBy(int nodeId) {
            return offers.values().stream().anyMatch(offer -> offer.ownerId() == nodeId);
        }

        /** Returns whether the node provides the service, or may be about to because no other owner stays. */
        boolean dependsOn(int nodeId) {
            ServiceOffer own = offers.get(nodeId);
            if (isOwnedBy(nodeId)) {
                return true;
            }
            return own != null && own.isUsable() && (own.ownerId() == 0 || stopping.contains(own.ownerId()));
        }

        /** Returns the usable offers of the other nodes, by node id. */
        Map<Integer, ServiceOffer> usableWithout(Set<Integer> nodeIds) {
            Map<Integer, ServiceOffer> usable = new TreeMap<>(offers);
            usable.keySet().removeAll(nodeIds);
            usable.keySet().removeAll(stopping);
            usable.values().removeIf(offer -> !offer.isUsable());
            return usable;
        }

        /** Returns how many other nodes could take over the part of the service that has the fewest successors. */
        int successorsWithout(Set<Integer> nodeIds) {
            Map<Integer, ServiceOffer> usable = usableWithout(nodeIds);
            Map<Integer, Long> nodesLackingPart = usable.values().stream()
                    .flatMap(offer -> offer.missingParts().stream())
                    .collect(Collectors.groupingBy(part -> part, Collectors.counting()));
            long mostLacking =
                    nodesLackingPart.values().stream().max(Long::compare).orElse(0L);
            return usable.size() - (int) mostLacking;
        }

        boolean lacksSuccessor(Set<Integer> nodeIds) {
            return nodeIds.stream().anyMatch(this::dependsOn) && successorsWithout(nodeIds) == 0;
        }

        /** Returns a usable successor, if the service needs one and none of them has ever run it. */
        Optional<Integer> unprovenSuccessor(Set<Integer> nodeIds) {
            Map<Integer, ServiceOffer> usable = usableWithout(nodeIds);
            return nodeIds.stream().anyMatch(this::dependsOn)
                            && usable.values().stream().allMatch(offer -> offer.caveat() == Caveat.UNPROVEN)
                    ? usable.keySet().stream().findFirst()
                    : Optional.empty();
        }

        List<String> obstacles(Set<Integer> nodeIds) {
            List<String> obstacles = new ArrayList<>();
            offers.forEach((nodeId, offer) -> {
                if (!nodeIds.contains(nodeId)) {
                    obstacles.add(names.name(nodeId) + " cannot take over: "
                            + reported.getOrDefault(nodeId, NodeOffers.NONE).reason(offer));
                }
            });
            return obstacles.isEmpty() ? List.of("No other node reports that it could take over.") : obstacles;
        }
    }

    /** @param reported the offers by node id. A member without an entry, such as a Corosync daemon, provides nothing */
    Redundancy(
            NodeNames names,
            List<Integer> members,
            Map<Integer, NodeOffers> reported,
            Function<Set<Integer>, RemainingQuorum> quorumWithout) {
        this.names = names;
        this.members = members;
        this.reported = reported;
        this.quorumWithout = quorumWithout;
        Map<ServiceId, Map<Integer, ServiceOffer>> byService = new TreeMap<>();
        reported.forEach((nodeId, offers) -> {
            offers.list()
                    .forEach(offer -> byService
                            .computeIfAbsent(offer.service(), first -> new TreeMap<>())
                            .put(nodeId, offer));
            if (offers.isStopping()) {
                stopping.add(nodeId);
            }
        });
        byService.forEach((id, offers) -> services.add(new Service(id, offers)));
    }

    /** Returns the members whose shutdown has begun. */
    List<Integer> stopping() {
        return List.copyOf(stopping);
    }

    /** @param pinned the services that stay on a node in standby */
    StopImpact of(Operation operation, Set<Integer> nodeIds, Set<ServiceId> pinned) {
        for (int nodeId : nodeIds) {
            if (!reported.getOrDefault(nodeId, NodeOffers.NONE).isComplete()) {
                return unknown(names.name(nodeId) + " has not listed all its services.");
            }
        }
        if (operation == Operation.STOP) {
            StopImpact impact = ofStop(nodeIds);
            return impact.isSafe() ? withCaveats(impact, nodeIds) : impact;
        }
        List<Service> affected = new ArrayList<>(services);
        if (operation == Operation.STANDBY) {
            affected.removeIf(service -> !service.id.kind().leavesNodeInStandby() || pinned.contains(service.id));
        }
        return impact(affected, nodeIds, true, List.of());
    }

    static StopImpact unknown(String reason) {
        return StopImpact.unknown("The impact cannot be predicted. " + reason);
    }

    /** Makes a safe stop unknown if it relies on a spare without evidence, or would interrupt a stop. */
    private StopImpact withCaveats(StopImpact safe, Set<Integer> nodeIds) {
        Map<String, Integer> moves = new TreeMap<>();
        for (Service service : services) {
            for (int nodeId : nodeIds) {
                ServiceOffer own = service.offers.get(nodeId);
                if (own != null && own.caveat() == Caveat.STOPPING) {
                    return unknown(names.name(nodeId) + " is still stopping " + service.id + ".");
                }
            }
            service.unprovenSuccessor(nodeIds).ifPresent(nodeId -> moves.put(service.id.name(), nodeId));
        }
        if (moves.isEmpty()) {
            return safe;
        }
        String message = moves.entrySet().stream()
                .map(move -> "No usable spare has run singleton " + move.getKey() + " with its present settings."
                        + " \"carousel cluster move " + move.getKey() + " " + names.name(move.getValue())
                        + "\" would prove one.")
                .collect(Collectors.joining(" "));
        return new StopImpact(StopImpact.Answer.UNKNOWN, List.of(), safe.moved(), moves, message);
    }

    private StopImpact ofStop(Set<Integer> nodeIds) {
        List<String> aboutVotes = new ArrayList<>();
        Set<Integer> gone = new HashSet<>(nodeIds);
        for (int nodeId : stopping) {
            if (gone.add(nodeId)) {
                aboutVotes.add(names.name(nodeId) + " is shutting down, so its votes do not count.");
            }
        }
        RemainingQuorum quorum = quorumWithout.apply(gone);
        aboutVotes.add(quorum.message());
        boolean isQuorumNeeded = isQuorumNeeded();
        if (!quorum.holds() && !isQuorumNeeded) {
            aboutVotes.add("No service needs quorum.");
        }
        return impact(services, nodeIds, quorum.holds() || !isQuorumNeeded, aboutVotes);
    }

    /** Only a cluster that merely serves addresses can do without quorum. Any other exists for its clients. */
    private boolean isQuorumNeeded() {
        return services.stream().noneMatch(service -> service.id.kind().isAddress())
                || services.stream()
                        .anyMatch(service -> service.needsQuorum() || service.id.equals(ServiceId.SATELLITES));
    }

    private StopImpact impact(
            List<Service> affected, Set<Integer> nodeIds, boolean hasEnoughVotes, List<String> aboutVotes) {
        List<ServiceId> stopped = new ArrayList<>();
        List<ServiceId> moved = new ArrayList<>();
        Set<String> obstacles = new LinkedHashSet<>();
        for (Service service : affected) {
            if (service.lacksSuccessor(nodeIds)) {
                stopped.add(service.id);
                obstacles.addAll(service.obstacles(nodeIds));
            } else if (!hasEnoughVotes && service.needsQuorum()) {
                stopped.add(service.id);
            } else if (nodeIds.stream().anyMatch(service::isOwnedBy)) {
                moved.add(service.id);
            }
        }
        List<String> sentences = new ArrayList<>();
        if (!stopped.isEmpty()) {
            sentences.add((isComplete() ? "The cluster would lose " : "The cluster could lose ") + list(stopped) + ".");
        }
        sentences.addAll(obstacles);
        sentences.addAll(aboutVotes);
        if (!moved.isEmpty()) {
            sentences.add("Another node would take over " + list(moved) + ".");
        }
        return new StopImpact(stopped.isEmpty() && hasEnoughVotes, stopped, moved, String.join(" ", sentences));
    }

    private static String list(List<ServiceId> ids) {
        return ids.stream().map(ServiceId::toString).collect(Collectors.joining(", "));
    }

    private boolean isComplete() {
        return reported.keySet().containsAll(members)
                && reported.values().stream().allMatch(NodeOffers::isComplete);
    }

    /** Returns for each service the nodes other than its owner that could provide it. */
    Map<ServiceId, List<Integer>> successors() {
        Map<ServiceId, List<Integer>> successors = new TreeMap<>();
        for (Service service : services) {
            List<Integer> usable =
                    new ArrayList<>(service.usableWithout(Set.of()).keySet());
            usable.removeIf(service::isOwnedBy);
            successors.put(service.id, usable);
        }
        return successors;
    }

    /** @param isTwoNode whether a singleton needs an administrator after its owner's crash */
    int spareServers(boolean isTwoNode) {
        int fewest = Integer.MAX_VALUE;
        for (Service service : services) {
            if (isTwoNode && service.id.kind() == ServiceId.Kind.SINGLETON) {
                return 0;
            }
            for (int nodeId : members) {
                if (service.dependsOn(nodeId)) {
                    fewest = Math.min(fewest, service.successorsWithout(Set.of(nodeId)));
                }
            }
        }
        return fewest;
    }

    /** Returns whether all members have reported, and none has this service. */
    boolean lacks(ServiceId id) {
        return isComplete() && services.stream().noneMatch(service -> service.id.equals(id));
    }

    /** Returns a warning for each node whose stop would end a service that is meant for several nodes. */
    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        for (int nodeId : members) {
            Set<Integer> node = Set.of(nodeId);
            StopImpact impact = ofStop(node);
            if (services.stream()
                    .anyMatch(service ->
                            service.offers.size() > 1 && impact.stopped().contains(service.id))) {
                problems.add(new Problem(
                        Problem.Severity.WARNING,
                        "no_redundancy",
                        names.name(nodeId),
                        List.of(nodeId),
                        names.describe(nodeId) + " must not stop. " + impact.message(),
                        services.stream().anyMatch(service -> service.lacksSuccessor(node))
                                ? "Make another node ready to take over."
                                : "Start or add another voting node, such as a witness."));
            }
        }
        return problems;
    }
}
