package carousel.engine.internal.health;

import carousel.api.diagnosis.Problem;
import carousel.api.internal.StopImpact;
import carousel.api.node.NodeNames;
import carousel.common.quorum.RemainingQuorum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Answers what stops if a node stops, from the votes and from each service's usable successors. Immutable. */
final class Redundancy {
    private final NodeNames names;
    private final List<Integer> members;
    private final IntFunction<RemainingQuorum> quorumWithout;

    /** For each service, the offers by node id. A node that has sent none is no successor. */
    private final Map<String, Map<Integer, ServiceOffer>> services = new TreeMap<>();

    /** Whether all members have listed their offers. */
    private final boolean isComplete;

    private final boolean isQuorumNeeded;

    Redundancy(
            NodeNames names,
            List<Integer> members,
            Map<Integer, NodeHealth> reports,
            IntFunction<RemainingQuorum> quorumWithout) {
        this.names = names;
        this.members = members;
        this.quorumWithout = quorumWithout;
        Map<Integer, NodeHealth> current = new HashMap<>(reports);
        current.keySet().retainAll(members);
        current.values().removeIf(report -> report.release().isEmpty());
        current.forEach((nodeId, report) -> report.offers()
                .forEach(offer -> services.computeIfAbsent(offer.service(), first -> new TreeMap<>())
                        .put(nodeId, offer)));
        isComplete = current.size() == members.size();
        // Only a cluster that merely balances load can do without quorum. Any other exists for its clients.
        isQuorumNeeded = services.keySet().stream().noneMatch(LocalOffers::isAddress)
                || services.containsKey(LocalOffers.SATELLITES)
                || services.values().stream().anyMatch(Redundancy::needsQuorum);
    }

    private static boolean needsQuorum(Map<Integer, ServiceOffer> offers) {
        return offers.values().stream().anyMatch(ServiceOffer::needsQuorum);
    }

    private static boolean isOwner(int nodeId, Map<Integer, ServiceOffer> offers) {
        return offers.values().stream().anyMatch(offer -> offer.ownerId() == nodeId);
    }

    private static boolean dependsOn(int nodeId, Map<Integer, ServiceOffer> offers) {
        ServiceOffer own = offers.get(nodeId);
        return isOwner(nodeId, offers) || (own != null && own.ownerId() == 0 && own.isUsable());
    }

    private static int successors(int nodeId, Map<Integer, ServiceOffer> offers) {
        return (int) offers.entrySet().stream()
                .filter(offer -> offer.getKey() != nodeId && offer.getValue().isUsable())
                .count();
    }

    StopImpact without(int nodeId) {
        RemainingQuorum quorum = quorumWithout.apply(nodeId);
        List<String> stopped = new ArrayList<>();
        List<String> moved = new ArrayList<>();
        List<String> withoutSuccessor = new ArrayList<>();
        Set<String> reasons = new LinkedHashSet<>();
        services.forEach((service, offers) -> {
            if (dependsOn(nodeId, offers) && successors(nodeId, offers) == 0) {
                withoutSuccessor.add(service);
                stopped.add(service);
                reasons.addAll(obstacles(nodeId, offers));
            } else if (!quorum.holds() && needsQuorum(offers)) {
                stopped.add(service);
            } else if (isOwner(nodeId, offers)) {
                moved.add(service);
            }
        });
        List<String> sentences = new ArrayList<>();
        if (!stopped.isEmpty()) {
            sentences.add((isComplete ? "The cluster would lose " : "The cluster could lose ")
                    + String.join(", ", stopped) + ".");
        }
        sentences.addAll(reasons);
        sentences.add(quorum.message());
        if (!quorum.holds() && !isQuorumNeeded) {
            sentences.add("No service needs quorum.");
        }
        if (!moved.isEmpty()) {
            sentences.add("Another node would take over " + String.join(", ", moved) + ".");
        }
        return new StopImpact(
                stopped.isEmpty() && (quorum.holds() || !isQuorumNeeded),
                stopped,
                moved,
                withoutSuccessor,
                String.join(" ", sentences));
    }

    private List<String> obstacles(int nodeId, Map<Integer, ServiceOffer> offers) {
        List<String> obstacles = offers.entrySet().stream()
                .filter(offer -> offer.getKey() != nodeId)
                .map(offer -> names.name(offer.getKey()) + " cannot take over: "
                        + offer.getValue().obstacle())
                .toList();
        return obstacles.isEmpty() ? List.of("No other node reports that it could take over.") : obstacles;
    }

    /** @param isTwoNode whether a singleton needs an administrator after its owner's crash */
    int spareServers(boolean isTwoNode) {
        if (isTwoNode && services.keySet().stream().anyMatch(service -> service.startsWith(LocalOffers.SINGLETON))) {
            return 0;
        }
        return services.values().stream()
                .flatMap(offers -> members.stream()
                        .filter(nodeId -> dependsOn(nodeId, offers))
                        .map(nodeId -> successors(nodeId, offers)))
                .min(Integer::compare)
                .orElse(Integer.MAX_VALUE);
    }

    /** Returns whether all members have reported, and none has this service. */
    boolean lacks(String service) {
        return isComplete && !services.containsKey(service);
    }

    /** Returns a warning for each node on which a service depends that is meant for several. */
    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        for (int nodeId : members) {
            StopImpact impact = without(nodeId);
            if (impact.stopped().stream()
                    .anyMatch(
                            service -> services.getOrDefault(service, Map.of()).size() > 1)) {
                problems.add(new Problem(
                        Problem.Severity.WARNING,
                        "no_redundancy",
                        names.name(nodeId),
                        List.of(nodeId),
                        names.describe(nodeId) + " must not stop. " + impact.message(),
                        impact.withoutSuccessor().isEmpty()
                                ? "Start or add another voting node, such as a witness."
                                : "Make another node ready to take over."));
            }
        }
        return problems;
    }
}
