package carousel.embedded.internal.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.embedded.internal.members.Announcement.Contact;
import carousel.embedded.internal.members.SimulatedPods.History;
import carousel.embedded.internal.members.SimulatedPods.Pod;
import carousel.itest.doubles.Seeds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs one application in two namespaces that share their addresses, with scaling, crashes, lost volumes and outdated DNS
 * records. launcher/embedded/spec/embedded-member-list.md lists the invariants.
 */
@Tag("long")
class MemberSimulationTest {
    private final Map<String, Integer> events = new TreeMap<>();

    @Test
    void eachClusterKeepsOneServingStateAndItsOwnMembers() {
        for (int seed : Seeds.range(1, 100, 1368059316, 1368061542, 1368062256)) {
            try {
                new Run(seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("Seed " + seed + ": " + e, e);
            }
        }
        if (Seeds.areComplete()) {
            assertEquals(Set.of("call of a stranger", "healthy end", "two majorities"), events.keySet());
        }
    }

    private final class Run {
        private static final int ROUNDS = 120;
        private static final int QUIET_ROUNDS = 25;
        private static final long ROUND_MILLIS = 2000;

        /** Slightly more than the pods need, so that addresses are reused soon. */
        private static final int ADDRESSES = 2 * SimulatedPods.MAX_PODS + 1;

        private final Random random;
        private final List<SimulatedPods> sets = new ArrayList<>();
        private final Map<Integer, Pod> byAddress = new TreeMap<>();
        private long clockMillis = 1;

        Run(long seed) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            boolean hasKey = random.nextBoolean();
            boolean hasShortNames = random.nextBoolean(); // Both namespaces then use the same names.
            for (String namespace : List.of("shop", "test")) {
                Discovery discovery =
                        new Discovery(hasShortNames ? "orders" : "orders." + namespace, random.nextBoolean() ? 1 : 3);
                sets.add(new SimulatedPods(
                        discovery,
                        hasShortNames ? namespace + ".svc" : "",
                        hasKey,
                        () -> clockMillis,
                        () -> random.nextLong(1, 1L << 62)));
            }
            if (!hasShortNames) {
                sets.get(0).otherRecords = sets.get(1).records;
                sets.get(1).otherRecords = sets.get(0).records;
            }
        }

        void run() {
            for (int round = 0; round < ROUNDS; round++) {
                disturb(sets.get(random.nextInt(2)), 1 + random.nextInt(SimulatedPods.MAX_PODS));
                byAddress.values().forEach(pod -> pod.cache.keySet().removeIf(name -> random.nextInt(8) == 0));
                round(0.7);
            }
            for (SimulatedPods set : sets) {
                int voters = set.histories.stream()
                        .mapToInt(history -> history.voters.last())
                        .max()
                        .orElse(0);
                scale(set, Math.max(Math.max(3, voters), 1 + random.nextInt(SimulatedPods.MAX_PODS)));
            }
            for (int round = 0; round < QUIET_ROUNDS; round++) {
                byAddress.values().forEach(pod -> pod.cache.clear());
                round(1);
            }
            sets.forEach(this::checkEnd);
        }

        private void disturb(SimulatedPods set, int id) {
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> scale(set, Math.max(id, set.discovery.initialSize()));
                case 3, 4 -> stop(set, id, random.nextBoolean());
                case 5, 6 -> {
                    stop(set, id, random.nextBoolean());
                    start(set, id);
                }
                case 7 -> {
                    stop(set, id, false);
                    if (random.nextInt(3) == 0) {
                        set.volumes.remove(id);
                    }
                }
                case 8, 9 -> addVoter(set, id);
                case 10 -> {
                    if (random.nextInt(6) == 0) { // All pods restart, and the initial ones have lost their volumes.
                        scale(set, 0);
                        set.volumes.keySet().removeIf(other -> other <= set.discovery.initialSize());
                        scale(set, set.discovery.initialSize());
                    }
                }
                default -> {}
            }
        }

        private void scale(SimulatedPods set, int replicas) {
            for (int id = 1; id <= SimulatedPods.MAX_PODS; id++) {
                if (id > replicas) {
                    stop(set, id, random.nextBoolean());
                } else if (!set.pods.containsKey(id)) {
                    start(set, id);
                }
            }
        }

        private void start(SimulatedPods set, int id) {
            int[] free = IntStream.rangeClosed(1, ADDRESSES)
                    .filter(address -> !byAddress.containsKey(address))
                    .toArray();
            Pod pod = set.start(id, free[random.nextInt(free.length)]);
            byAddress.put(pod.address, pod);
            // The pod shares the cache of its machine. It waits until its own name is right.
            set.pods.values().stream().findFirst().ifPresent(neighbour -> pod.cache.putAll(neighbour.cache));
            pod.cache.remove(set.name(id));
            call(pod, pod.view.sources(List.of()));
        }

        private void stop(SimulatedPods set, int id, boolean isClean) {
            Pod pod = set.pods.get(id);
            if (pod != null) {
                if (isClean) {
                    call(pod, pod.view.leave());
                }
                set.stop(id);
                byAddress.remove(pod.address);
            }
        }

        private void addVoter(SimulatedPods set, int id) {
            Pod pod = set.pods.get(id);
            if (pod != null && pod.isServing) {
                History history = Objects.requireNonNull(pod.volume.history);
                if (history.addresses.byNode().containsKey(id)) {
                    history.voters.add(id);
                }
            }
        }

        private void round(double callProbability) {
            clockMillis += ROUND_MILLIS;
            for (Pod pod : byAddress.values()) {
                if (random.nextDouble() < callProbability) {
                    call(pod, pod.view.sources(pod.ring));
                }
                if (pod.isServing && pod.view.isVoter() && clockMillis / ROUND_MILLIS % 15 == 0) {
                    call(pod, List.of(pod.set().discovery.service()));
                }
            }
            sets.forEach(SimulatedPods::step);
            byAddress.values().forEach(this::check);
        }

        private void call(Pod caller, Collection<String> hosts) {
            SimulatedPods set = caller.set();
            for (String host : hosts) {
                Collection<Integer> addresses = host.equals(set.discovery.service())
                        ? new TreeSet<>(set.records.values())
                        : List.of(caller.resolve(host));
                for (int address : addresses) {
                    Pod callee = byAddress.get(address);
                    if (callee != null && address != caller.address) {
                        converse(caller, callee);
                    }
                }
            }
        }

        private void converse(Pod caller, Pod callee) {
            Announcement request = caller.view.announcement();
            Announcement response = callee.view.announcement();
            boolean isCalleeVerified = caller.resolve(response.name()) == callee.address;
            boolean isCallerVerified = callee.resolve(request.name()) == caller.address;
            deliver(caller, callee, new Contact(request, isCallerVerified, isCalleeVerified));
            deliver(callee, caller, new Contact(response, isCalleeVerified, isCallerVerified));
        }

        private void deliver(Pod sender, Pod recipient, Contact contact) {
            MemberList before = recipient.view.list();
            recipient.view.learn(contact);
            if (!sender.set().equals(recipient.set())) {
                events.merge("call of a stranger", 1, Integer::sum);
                if (recipient.volume.history != null) {
                    assertEquals(before, recipient.view.list(), "a node with a state ignores another cluster's list");
                }
            }
        }

        private void check(Pod pod) {
            SimulatedPods set = pod.set();
            MemberList stored = pod.volume.members;
            if (stored != null) {
                stored.members()
                        .forEach(member -> assertEquals(
                                set.name(member.id()), member.name(), "only the cluster's own pods are stored"));
            }
            if (set.histories.size() < 2) {
                assertFalse(pod.view.restriction().mustYield(), "another cluster never stops this one");
            }
            if (pod.isServing) {
                assertTrue(pod.view.list().ids().containsAll(pod.volume.voters), "every voter is listed");
            }
        }

        private void checkEnd(SimulatedPods set) {
            Collection<Pod> pods = set.pods.values();
            List<History> held = pods.stream()
                    .map(pod -> pod.volume.history)
                    .filter(Objects::nonNull)
                    .distinct()
                    .toList();
            long serving = pods.stream()
                    .filter(pod -> pod.isServing)
                    .map(pod -> pod.volume.history)
                    .distinct()
                    .count();
            assertTrue(serving <= 1, "at most one state serves");
            long majorities =
                    held.stream().filter(history -> hasMajority(set, history)).count();
            if (majorities > 1) {
                events.merge("two majorities", 1, Integer::sum);
            }
            if (held.size() > 1 || (held.size() == 1 && majorities == 0)) {
                return; // An operator must act.
            }
            events.merge("healthy end", 1, Integer::sum);
            for (Pod pod : pods) {
                // A pod that has seen an older state with a majority waits for all nodes of that state, or for a
                // restart.
                if (set.histories.size() > 1 && pod.view.restriction().mustYield()) {
                    return;
                }
            }
            for (Pod pod : pods) {
                assertTrue(pod.isServing, () -> "every pod becomes available" + describe(pods));
                assertEquals(set.pods.keySet(), pod.view.list().ids(), "exactly the running pods are listed");
                assertEquals(Set.of(), pod.view.sources(pod.ring), "no pod is called any more");
                assertNull(pod.view.restriction().conflict());
            }
        }

        private static String describe(Collection<Pod> pods) {
            StringBuilder text = new StringBuilder();
            pods.forEach(pod -> text.append("\n" + pod.ring + " " + pod.view.announcement()));
            return text.toString();
        }

        private static boolean hasMajority(SimulatedPods set, History history) {
            long present = set.pods.values().stream()
                    .filter(pod -> history.equals(pod.volume.history) && history.voters.contains(pod.id))
                    .count();
            return 2 * present > history.voters.size();
        }
    }
}
