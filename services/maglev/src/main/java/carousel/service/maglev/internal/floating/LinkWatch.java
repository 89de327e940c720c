package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.common.agreement.LinkReport.Link;
import carousel.service.maglev.internal.common.agreement.LinkReport.Reach;
import carousel.service.maglev.internal.floating.ProbeBudget.Offer;
import carousel.service.maglev.internal.floating.ProbeBudget.Pace;
import carousel.service.maglev.internal.floating.ProbeBudget.Purpose;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds out which hosts this node reaches with one IP version on one interface. It normally probes only the other
 * nodes. While one of them does not respond, it also probes the gateways, and other neighbours if no gateway responds.
 * The nodes share these witnesses, so that their results are comparable.
 *
 * <p>Silence is counted in probes, not in time, so a pause of this process is no evidence. Thread-safe.
 */
final class LinkWatch {
    /** A host is silent when this many probes in a row have no response, including the one that was just sent. */
    private static final int SILENT_PROBES = 5;

    /** After this many, the silence has outlasted the usual time in which the ring evicts a failed node. */
    private static final int LASTING_PROBES = 20;

    // The intervals of the rounds. They are a little shorter than those of the passes, so that no pass misses a round.
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(450);
    private static final long QUICK_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How long a probe waits for its response. */
    private static final long RESPONSE_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    /** While a gateway responds, a node that stays silent is probed only in one of so many rounds. */
    private static final int BACKOFF_ROUNDS = 4;

    private static final int MAX_NODES = 8;
    private static final int MAX_OWN_WITNESSES = 8;
    private static final int MAX_WITNESSES = 24;
    private static final int MAX_RECENT_SENDERS = 32;

    /** The host's view of the network. */
    interface Surroundings {
        List<InetAddress> gateways() throws IOException;

        /** Returns the neighbours that have responded to the kernel. */
        List<InetAddress> neighbours() throws IOException;

        /** Returns whether an address belongs to this network. Hosts of a wrong VLAN prove nothing. */
        boolean isOnLink(InetAddress address);

        /** Returns whether an address is a floating one, which is no witness because it moves. */
        boolean isFloating(InetAddress address);
    }

    /** A probe to send. {@code mac} is empty for a broadcast. */
    record Request(InetAddress address, OptionalLong mac) {}

    private static final class Target {
        OptionalLong mac = OptionalLong.empty();
        OptionalLong probedNanos = OptionalLong.empty();
        int unanswered;
        boolean isDue;

        /** Whether another silent host has responded since this one's last probe. */
        boolean mayHaveReturned;

        long idleNanos(long nowNanos) {
            return probedNanos.isPresent() ? nowNanos - probedNanos.getAsLong() : Long.MAX_VALUE;
        }

        boolean hasMissed(long nowNanos) {
            return unanswered > 1 || (unanswered == 1 && idleNanos(nowNanos) >= RESPONSE_NANOS);
        }

        boolean isSilent() {
            return unanswered >= SILENT_PROBES;
        }

        boolean responds() {
            return mac.isPresent() && !isSilent();
        }
    }

    private final Map<InetAddress, Target> targets = new HashMap<>();
    private final Deque<InetAddress> recentSenders = new ArrayDeque<>();
    private final SortedMap<Integer, InetAddress> nodes = new TreeMap<>();
    private Set<InetAddress> ownGateways = Set.of();
    private Set<InetAddress> gateways = Set.of();
    private Set<InetAddress> ownNeighbours = Set.of();
    private Set<InetAddress> neighbours = Set.of();
    private boolean isSearching;
    private long rounds;
    private long roundNanos;

    synchronized void received(InetAddress sender, long mac, boolean isResponse) {
        Target target = targets.get(sender);
        if (target != null && isResponse) {
            if (target.isSilent()) {
                // The nodes must notice the repair of a switch together, or the slower one would seem to be cut off.
                targets.values().forEach(other -> other.mayHaveReturned = other.isSilent());
                target.mayHaveReturned = false;
            }
            target.mac = OptionalLong.of(mac);
            target.unanswered = 0;
        }
        if (!sender.isAnyLocalAddress()) {
            recentSenders.remove(sender);
            recentSenders.addFirst(sender);
            if (recentSenders.size() > MAX_RECENT_SENDERS) {
                recentSenders.removeLast();
            }
        }
    }

    /**
     * Returns the probes that are due, for the {@link ProbeBudget}. A probe stays due until it is sent.
     *
     * @param peers the other nodes' reports on this network, by node id
     */
    synchronized List<Offer> dueProbes(
            int nodeId,
            SortedMap<Integer, Link> peers,
            Surroundings surroundings,
            Consumer<Request> sender,
            long nowNanos)
            throws IOException {
        boolean isMissed =
                peers.values().stream().anyMatch(peer -> peer.silentNodeIds().contains(nodeId));
        if (rounds == 0
                || (isMissed && !isSearching)
                || nowNanos - roundNanos >= (isInDoubt() ? QUICK_ROUND_NANOS : ROUND_NANOS)) {
            startRound(nodeId, peers, isMissed, surroundings, nowNanos);
        }
        return offers(sender, nowNanos);
    }

    /** Returns the probes that are due if the peers' reports are unchanged, and all peers have responded. */
    synchronized List<Offer> repeatedProbes(Consumer<Request> sender, long nowNanos) {
        if (nowNanos - roundNanos >= ROUND_NANOS) {
            roundNanos = nowNanos;
            targets.values().forEach(target -> target.isDue = true);
        }
        return offers(sender, nowNanos);
    }

    private List<Offer> offers(Consumer<Request> sender, long nowNanos) {
        List<Offer> offers = new ArrayList<>();
        targets.forEach((address, target) -> {
            long idleNanos = target.idleNanos(nowNanos);
            if (target.isDue && idleNanos >= RESPONSE_NANOS) {
                boolean isInDoubt = target.mayHaveReturned
                        || (!target.isSilent() && (target.unanswered > 0 || target.mac.isEmpty()));
                offers.add(new Offer(
                        isInDoubt ? Pace.DOUBT : Pace.ROUTINE,
                        nodes.containsValue(address) || gateways.contains(address)
                                ? Purpose.NODE_OR_GATEWAY
                                : Purpose.NEIGHBOUR,
                        idleNanos,
                        sentNanos -> sender.accept(take(address, target, sentNanos))));
            }
        });
        return offers;
    }

    private synchronized Request take(InetAddress address, Target target, long nowNanos) {
        Request request = new Request(address, target.unanswered == 0 ? target.mac : OptionalLong.empty());
        target.unanswered = Math.min(target.unanswered + 1, LASTING_PROBES);
        target.probedNanos = OptionalLong.of(nowNanos);
        target.isDue = false;
        target.mayHaveReturned = false;
        return request;
    }

    private void startRound(
            int nodeId, SortedMap<Integer, Link> peers, boolean isMissed, Surroundings surroundings, long nowNanos)
            throws IOException {
        rounds++;
        roundNanos = nowNanos;
        nodes.clear();
        // Each node probes those that follow it, so that none has to respond to all members of a large ring.
        Stream.concat(peers.tailMap(nodeId).entrySet().stream(), peers.headMap(nodeId).entrySet().stream())
                .forEachOrdered(peer -> peer.getValue()
                        .ownAddress()
                        .filter(address -> nodes.size() < MAX_NODES)
                        .ifPresent(address -> nodes.put(peer.getKey(), address)));
        isSearching = isMissed || any(nodes.values(), target -> target.hasMissed(nowNanos));
        selectWitnesses(peers.values(), surroundings, nowNanos);
        Set<InetAddress> wanted = new HashSet<>(nodes.values());
        wanted.addAll(gateways);
        wanted.addAll(neighbours);
        targets.keySet().retainAll(wanted);
        boolean backsOff = reach() == Reach.GATEWAY && rounds % BACKOFF_ROUNDS != 0;
        for (InetAddress address : wanted) {
            Target target = targets.computeIfAbsent(address, key -> new Target());
            target.isDue |= !backsOff || target.unanswered < LASTING_PROBES;
        }
    }

    private void selectWitnesses(Collection<Link> peers, Surroundings surroundings, long nowNanos) throws IOException {
        Predicate<InetAddress> isWitness = address -> !surroundings.isFloating(address);
        ownGateways = isSearching ? first(MAX_OWN_WITNESSES, surroundings.gateways().stream(), isWitness) : Set.of();
        Stream<InetAddress> sharedGateways = peers.stream().flatMap(peer -> peer.gateways().stream());
        gateways = isSearching
                ? first(MAX_WITNESSES, Stream.concat(ownGateways.stream(), sharedGateways), isWitness)
                : Set.of();
        if (!isSearching || any(gateways, target -> !target.hasMissed(nowNanos))) {
            ownNeighbours = Set.of();
            neighbours = Set.of();
            return;
        }
        Stream<InetAddress> proven = ownNeighbours.stream().filter(address -> is(address, Target::responds));
        Stream<InetAddress> known = Stream.concat(recentSenders.stream(), surroundings.neighbours().stream());
        ownNeighbours = first(
                MAX_OWN_WITNESSES,
                Stream.concat(proven, known),
                isWitness.and(address -> !nodes.containsValue(address) && surroundings.isOnLink(address)));
        Stream<InetAddress> shared = peers.stream().flatMap(peer -> peer.neighbours().stream());
        neighbours = first(MAX_WITNESSES, Stream.concat(ownNeighbours.stream(), shared), isWitness);
    }

    private static Set<InetAddress> first(int count, Stream<InetAddress> addresses, Predicate<InetAddress> filter) {
        return addresses.filter(filter).distinct().limit(count).collect(Collectors.toUnmodifiableSet());
    }

    private boolean is(InetAddress address, Predicate<Target> condition) {
        Target target = targets.get(address);
        return target != null && condition.test(target);
    }

    private boolean any(Collection<InetAddress> addresses, Predicate<Target> condition) {
        return addresses.stream().anyMatch(address -> is(address, condition));
    }

    private Set<Integer> nodeIds(Predicate<Target> condition) {
        return nodes.keySet().stream()
                .filter(id -> is(Objects.requireNonNull(nodes.get(id)), condition))
                .collect(Collectors.toUnmodifiableSet());
    }

    private Reach reach() {
        if (any(gateways, Target::responds)) {
            return Reach.GATEWAY;
        }
        return any(targets.keySet(), Target::responds) ? Reach.NEIGHBOUR : Reach.NO_HOST;
    }

    /** Returns whether a host has missed a probe, or has never responded, but does not count as silent yet. */
    synchronized boolean isInDoubt() {
        return targets.values().stream()
                .anyMatch(target -> !target.isSilent() && (target.unanswered > 1 || target.mac.isEmpty()));
    }

    /** Returns whether nothing is wrong on this network, although the responses to the last round may be pending. */
    synchronized boolean isHealthy() {
        return !isSearching
                && targets.values().stream()
                        .allMatch(target -> target.mac.isPresent() && target.unanswered <= 1 && !target.isDue);
    }

    /** Returns whether every host has responded to its last probe. */
    synchronized boolean isAnswered() {
        for (Target target : targets.values()) {
            if (target.unanswered > 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a node has missed a probe. */
    synchronized boolean missesNode(long nowNanos) {
        return any(nodes.values(), target -> target.hasMissed(nowNanos));
    }

    /** Returns the nodes that have long been silent. It is empty if a gateway responds, as in a private VLAN. */
    synchronized Set<Integer> lostNodeIds() {
        return reach() == Reach.GATEWAY ? Set.of() : nodeIds(target -> target.unanswered >= LASTING_PROBES);
    }

    /** Returns whether neither the other nodes nor any known witness respond. */
    synchronized boolean isIsolated() {
        return !lostNodeIds().isEmpty() && reach() == Reach.NO_HOST && !(gateways.isEmpty() && neighbours.isEmpty());
    }

    synchronized Link report(Set<InetAddress> floating, Optional<InetAddress> ownAddress) {
        return new Link(
                Set.copyOf(floating),
                ownAddress,
                ownGateways,
                ownNeighbours,
                nodeIds(Target::responds),
                nodeIds(Target::isSilent),
                reach());
    }
}
