package carousel.embedded.internal.members;

import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.Restriction;
import carousel.embedded.internal.members.NodeIds.Assignment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One StatefulSet, whose pods run the real {@link ClusterView}. The ring and Raft are reduced to their results: pods that
 * list and resolve each other share a ring, and a state with a majority there commits immediately.
 */
final class SimulatedPods {
    static final int MAX_PODS = 6;

    /** The voters and addresses that Raft has committed in one cluster id. */
    static final class History {
        final ClusterId clusterId;
        final SortedSet<Integer> voters;
        NodeAddresses addresses = NodeAddresses.NONE;

        History(ClusterId clusterId, Collection<Integer> voters) {
            this.clusterId = clusterId;
            this.voters = new TreeSet<>(voters);
        }
    }

    static final class Volume {
        @Nullable
        History history;

        @Nullable
        MemberList members;

        List<Integer> voters = List.of();
        NodeAddresses addresses = NodeAddresses.NONE;

        ClusterId clusterId() {
            return history == null ? ClusterId.NONE : history.clusterId;
        }
    }

    final class Pod {
        final int id;
        final int address;
        final Volume volume;
        final ClusterView view;

        /** The cached address of each name. An entry stays until the simulation drops it. */
        final Map<String, Integer> cache = new HashMap<>();

        List<Integer> ring = List.of();
        boolean isServing;

        Pod(int id, int address) {
            this.id = id;
            this.address = address;
            volume = volumes.computeIfAbsent(id, _ -> new Volume());
            view = new ClusterView(
                    new ClusterView.Settings(hasKey, discovery, domain, Optional.empty()),
                    new Assignment(discovery.initialMembers("orders", name(id)), discovery.self(name(id))),
                    Optional.ofNullable(volume.members),
                    volume.clusterId(),
                    clockMillis);
        }

        SimulatedPods set() {
            return SimulatedPods.this;
        }

        /** Returns the address of a pod's name, or 0. Names of the other namespace resolve only if they differ. */
        int resolve(String name) {
            Integer found = cache.computeIfAbsent(name, _ -> records.getOrDefault(name, otherRecords.get(name)));
            return found == null ? 0 : found;
        }

        private boolean hasLinkTo(Pod other) {
            return view.nodelist().idOf(name(other.id)) == other.id && resolve(name(other.id)) == other.address;
        }
    }

    final Discovery discovery;
    final Map<Integer, Pod> pods = new TreeMap<>();
    final Map<Integer, Volume> volumes = new TreeMap<>();
    final List<History> histories = new ArrayList<>();
    final Map<String, Integer> records = new HashMap<>();
    Map<String, Integer> otherRecords = Map.of();

    private final String domain;
    private final boolean hasKey;
    private final LongSupplier clockMillis;
    private final LongSupplier origins;

    SimulatedPods(Discovery discovery, String domain, boolean hasKey, LongSupplier clockMillis, LongSupplier origins) {
        this.discovery = discovery;
        this.domain = domain;
        this.hasKey = hasKey;
        this.clockMillis = clockMillis;
        this.origins = origins;
    }

    String name(int id) {
        return "orders-" + (id - 1) + "." + discovery.service();
    }

    Pod start(int id, int address) {
        Pod pod = new Pod(id, address);
        pods.put(id, pod);
        records.put(name(id), address);
        return pod;
    }

    void stop(int id) {
        pods.remove(id);
        records.remove(name(id));
    }

    /** Forms the rings, and lets each bootstrap a state or commit what it can. */
    void step() {
        List<Pod> rest = new ArrayList<>(pods.values());
        while (!rest.isEmpty()) {
            List<Pod> ring = new ArrayList<>(List.of(rest.remove(0)));
            for (int i = 0; i < ring.size(); i++) {
                Pod member = ring.get(i);
                List<Pod> linked = rest.stream()
                        .filter(other -> member.hasLinkTo(other) && other.hasLinkTo(member))
                        .toList();
                rest.removeAll(linked);
                ring.addAll(linked);
            }
            ring.forEach(pod -> pod.ring = ids(ring));
            bootstrap(ring);
            replicate(ring);
        }
    }

    private static List<Integer> ids(List<Pod> ring) {
        return ring.stream().map(pod -> pod.id).sorted().toList();
    }

    /** Z-9: no member has a state, all initial voters are present, and they agree. */
    private void bootstrap(List<Pod> ring) {
        for (Pod candidate : ring) {
            SortedSet<Integer> initialVoters = candidate.view.initialVoters();
            List<Pod> agreeing = ring.stream()
                    .filter(pod -> initialVoters.contains(pod.id)
                            && pod.view.initialVoters().equals(initialVoters))
                    .toList();
            if (ring.stream().allMatch(pod -> pod.volume.history == null)
                    && initialVoters.contains(candidate.id)
                    && ids(ring).containsAll(initialVoters)
                    && 2 * agreeing.size() > initialVoters.size()) {
                History history =
                        new History(new ClusterId(origins.getAsLong(), clockMillis.getAsLong()), initialVoters);
                histories.add(history);
                agreeing.forEach(pod -> pod.volume.history = history);
            }
        }
    }

    private void replicate(List<Pod> ring) {
        Map<History, Integer> votes = new LinkedHashMap<>();
        for (Pod pod : ring) {
            History history = pod.volume.history;
            if (history != null && history.voters.contains(pod.id)) {
                votes.merge(history, 1, Integer::sum);
            }
        }
        votes.entrySet()
                .removeIf(vote -> 2 * vote.getValue() <= vote.getKey().voters.size());
        // Z-12: of two states in one ring, the older one serves.
        History leading = votes.keySet().stream()
                .min(Comparator.comparingLong(history -> history.clusterId.generation()))
                .orElse(null);
        for (Pod pod : ring) {
            Volume volume = pod.volume;
            if (leading != null && (volume.history == null || volume.history.equals(leading))) {
                volume.history = leading;
                volume.voters = List.copyOf(leading.voters);
                volume.addresses = leading.addresses;
            }
            boolean hasMajority = votes.containsKey(volume.history);
            // The replica reads its restriction before it becomes available.
            pod.view.update(local(pod, pod.isServing && hasMajority ? State.AVAILABLE : State.JOINING, hasMajority));
            Restriction restriction = pod.view.restriction();
            pod.isServing = leading != null
                    && leading.equals(volume.history)
                    && !restriction.mustYield()
                    && (pod.isServing || restriction.delay() == null);
            pod.view.update(local(pod, pod.isServing ? State.AVAILABLE : State.NO_MAJORITY, hasMajority));
            pod.view.confirmedList().ifPresent(list -> volume.members = list.isChanged() ? list : null);
            pod.view.proposal().ifPresent(list -> commit(Objects.requireNonNull(leading), list));
        }
    }

    private static ClusterView.Local local(Pod pod, State state, boolean hasMajority) {
        Volume volume = pod.volume;
        return new ClusterView.Local(volume.clusterId(), state, volume.voters, hasMajority, volume.addresses, pod.ring);
    }

    /** Z-17. */
    private static void commit(History history, MemberList list) {
        if (list.version() > history.addresses.version() && list.ids().containsAll(history.voters)) {
            history.addresses = list.toAddresses();
        }
    }
}
