package carousel.cluster.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.protocol.SimulatedCluster.Machine;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.Revision;
import carousel.itest.doubles.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that all nodes end with the old configuration or all with the new one, wherever a change is interrupted, and
 * that no change without {@code --force} could make two partitions quorate. {@link QuorumInvariant} checks that at
 * every message and disk write.
 */
@Tag("long")
class CrashSimulationTest {
    private static final int SEEDS = 100;

    private static void run(SimulatedCluster cluster, Machine initiator, String command) throws ClusterException {
        switch (command) {
            case "join" -> cluster.join(initiator, "new" + cluster.random.nextInt(1_000_000));
            case "promote" -> initiator.recover();
            case "remove" ->
                initiator.change(
                        base -> Edits.remove(base, List.of(base.name(cluster.machines.lastKey())), initiator.id));
            case "add-link" ->
                initiator.change(base -> Edits.addLink(
                        base, base.nodeIds().stream().map(id -> id + "=c" + id).toList()));
            case "remove-link" -> initiator.change(base -> Edits.removeLink(base, 0));
            case "rotate-key" -> initiator.change(cluster.rotateKey());
            default -> initiator.change(SimulatedCluster.setToken(7000));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "join,1",
        "join,2",
        "promote,1",
        "promote,2",
        "remove,2",
        "remove,3",
        "add-link,3",
        "remove-link,3",
        "rotate-key,2",
        "rotate-key,3",
        "apply,3",
        "rollback,3"
    })
    void convergesWhenInitiatorIsKilledAtEachStep(String command, int size) throws ClusterException {
        Set<Long> outcomes = new TreeSet<>();
        for (int step = 0; ; step++) {
            SimulatedCluster cluster = new SimulatedCluster(size, step);
            if (command.equals("promote")) {
                cluster.join(cluster.node(1), "new");
            }
            Machine initiator = cluster.node(command.equals("promote") ? size + 1 : 1);
            cluster.node(size).host.unloadableSetting = command.equals("rollback") ? "totem.token: 7000" : "";
            long before = cluster.newest().sequence();
            AtomicInteger left = new AtomicInteger(step);
            cluster.atStep = () -> initiator.isUp &= left.getAndDecrement() != 0;
            SimulatedCluster.attempt(() -> run(cluster, initiator, command));
            if (initiator.isUp) {
                break;
            }
            cluster.node(size).host.unloadableSetting = "";
            cluster.recoverAll();
            if (size == 3 && !command.equals("remove")) {
                // The majority does not wait for the initiator to return.
                cluster.node(2)
                        .assertHas(
                                cluster.newest().sequence() > before
                                        ? cluster.newest()
                                        : cluster.node(3).participant.committed());
            }
            Revision result = cluster.healAndCheck();
            assertTrue(
                    ConfiguredVotes.of(result.text(), cluster.node(1).host.ring())
                            .isQuorate(),
                    "step " + step);
            outcomes.add(result.sequence() - before);
        }
        assertEquals(
                command.equals("promote")
                        ? Set.of(1L)
                        : command.equals("rollback") ? Set.of(0L, 1L, 2L) : Set.of(0L, 1L),
                command.equals("join")
                        ? outcomes.stream().map(count -> Math.min(count, 1L)).collect(Collectors.toSet())
                        : outcomes);
    }

    @Test
    void convergesAfterCrashesPartitionsDiskFailuresAndConcurrentChanges() throws ClusterException {
        int applied = 0;
        for (int seed : Seeds.range(0, SEEDS)) {
            try {
                applied += new RandomRun(seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertTrue(
                !Seeds.areComplete() || applied > SEEDS,
                "the faults must let some changes succeed, but only " + applied + " did");
    }

    /** Node 1 has the given votes, and the others one each. Node 2 runs the command. */
    @ParameterizedTest
    @CsvSource({"3,3,remove", "3,3,1:1", "3,3,2:3", "3,1,1:3", "3,1,2:3", "3,1,remove", "4,5,remove"})
    void leavesAtMostOneQuorateSideWhereverTheNetworkSplits(int size, int votes, String command)
            throws ClusterException {
        String[] parts = command.split(":", -1);
        ChangeCoordinator.Edit edit = command.equals("remove")
                ? base -> Edits.remove(base, List.of("n1"), 2)
                : SimulatedCluster.setVotes(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
        Revision start = new SimulatedCluster(size, 1).node(1).change(SimulatedCluster.setVotes(1, votes));
        for (int isolated = 1; isolated <= size; isolated++) {
            for (int step = 0; ; step++) {
                SimulatedCluster cluster = SimulatedCluster.of(start);
                cluster.random.setSeed(step);
                Machine victim = cluster.node(isolated);
                AtomicInteger left = new AtomicInteger(step);
                cluster.inFlight = () -> victim.partition |= left.getAndDecrement() == 0 ? 1 : 0;
                boolean isApplied =
                        SimulatedCluster.attempt(() -> cluster.node(2).change(edit));
                cluster.inFlight = () -> {};
                if (victim.partition == 0) {
                    assertTrue(isApplied, "the change must succeed without a fault");
                    cluster.healAndCheck();
                    break;
                }
                cluster.recoverAll();
            }
        }
    }

    /** Splits five nodes in every way after the first node has learned of the decision. */
    @ParameterizedTest
    @CsvSource({"1,1,6", "2,1,6", "3,1,5", "4,2,4", "6,1,1"})
    void leavesAtMostOneQuorateSideIfSeveralNodesAreCutOffFromADecision(int votes, int target, int newVotes)
            throws ClusterException {
        Revision base = new SimulatedCluster(5, 1).node(1).change(SimulatedCluster.setVotes(1, votes));
        for (int split = 1; split < 16; split++) {
            int sides = split;
            SimulatedCluster cluster = SimulatedCluster.of(base);
            cluster.atStep = () -> {
                if (cluster.newest().sequence() > base.sequence()) {
                    cluster.machines.values().forEach(machine -> machine.partition = (sides >> (machine.id - 1)) & 1);
                }
            };
            SimulatedCluster.attempt(() -> cluster.node(5).change(SimulatedCluster.setVotes(target, newVotes)));
            cluster.recoverAll();
            cluster.healAndCheck();
            cluster.node(5).change(SimulatedCluster.setVotes(target, newVotes));
            assertEquals(newVotes, cluster.healAndCheck().node(target).votes());
        }
    }

    @Test
    void leavesAtMostOneQuorateSideInRandomHistoriesWithUnequalVotes() throws ClusterException {
        int applied = 0;
        for (int seed : Seeds.range(0, SEEDS, 1954204067, 1954204448)) {
            try {
                applied += changeVotesRandomly(seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertTrue(
                !Seeds.areComplete() || applied > SEEDS,
                "the partitions must let some changes succeed, but only " + applied + " did");
    }

    /** Returns how many changes succeeded. */
    private static int changeVotesRandomly(int seed) throws ClusterException {
        int applied = 0;
        SimulatedCluster cluster = new SimulatedCluster(3 + seed % 3, seed);
        Random random = cluster.random;
        List<Machine> founders = List.copyOf(cluster.machines.values());
        cluster.node(1).change(SimulatedCluster.setVotes(1, 1 + random.nextInt(6)));
        for (int round = 0; round < 10; round++) {
            boolean isWhole = random.nextInt(3) == 0;
            cluster.machines.values().forEach(machine -> machine.partition = isWhole ? 0 : random.nextInt(2));
            cluster.recoverAll();
            Machine initiator = founders.get(random.nextInt(founders.size()));
            Set<Machine> moved = new HashSet<>();
            for (int count = seed % 5 < 2 ? 2 : 1; count > 0; count--) {
                moved.add(founders.get(random.nextInt(founders.size())));
            }
            AtomicInteger left = new AtomicInteger(random.nextInt(300));
            cluster.atStep = () -> {
                if (left.getAndDecrement() == 0) {
                    moved.forEach(machine -> machine.partition ^= 1);
                }
            };
            if (initiator.isRunning() && SimulatedCluster.attempt(() -> changeVotes(cluster, initiator))) {
                applied++;
            }
            cluster.atStep = () -> {};
            cluster.recoverAll();
            if (initiator.isRunning() && random.nextInt(3) == 0) {
                initiator.boot(); // The node forgets which revision all others have reloaded.
            }
        }
        return applied;
    }

    private static void changeVotes(SimulatedCluster cluster, Machine initiator) throws ClusterException {
        Random random = cluster.random;
        List<Integer> ids = initiator.participant.committed().nodeIds();
        int target = ids.get(random.nextInt(ids.size()));
        switch (random.nextInt(5)) {
            case 0 -> run(cluster, initiator, "join");
            case 1 -> initiator.change(base -> Edits.remove(base, List.of(Integer.toString(target)), initiator.id));
            default -> initiator.change(SimulatedCluster.setVotes(target, 1 + random.nextInt(6)));
        }
    }

    private static final class RandomRun {
        private final SimulatedCluster cluster;
        private final Random random;
        private final Set<Machine> busy = new HashSet<>();
        private final List<Revision> confirmed = new ArrayList<>();
        private final Set<String> denied = new HashSet<>();
        private final List<ConfigText> copies = new ArrayList<>();
        private final Set<String> addedByCopies = new HashSet<>();
        private int nextToken = 1000;

        RandomRun(int seed) throws ClusterException {
            cluster = new SimulatedCluster(2 + seed % 4, seed);
            random = cluster.random;
        }

        int run() throws ClusterException {
            cluster.atStep = this::injectFault;
            cluster.inFlight = () -> {
                if (random.nextInt(25) == 0) {
                    operate();
                }
            };
            for (int i = 0; i < 25; i++) {
                operate();
            }
            Revision newest = cluster.healAndCheck();
            assertTrue(
                    newest.text().settings().containsAll(addedByCopies),
                    "a copy of the file has undone a confirmed change");
            assertTrue(cluster.history.values().containsAll(confirmed), "a confirmed change was lost");
            for (Revision revision : cluster.history.values()) {
                assertTrue(
                        Collections.disjoint(denied, revision.text().settings()),
                        "a change was made although its command denied it");
                for (Machine machine : cluster.machines.values()) {
                    boolean wasMember = cluster.history.values().stream()
                            .anyMatch(other -> other.key().equals(revision.key())
                                    && other.member(machine.id).isPresent());
                    assertTrue(
                            wasMember || !machine.files.containsValue(revision.key()),
                            "a removed node received a new key");
                }
            }
            return confirmed.size();
        }

        private Machine pick() {
            return List.copyOf(cluster.machines.values()).get(random.nextInt(cluster.machines.size()));
        }

        private void injectFault() {
            switch (random.nextInt(150)) {
                case 0 -> pick().isUp = false;
                case 1, 2 -> pick().partition = random.nextInt(2);
                case 3 -> pick().unwritable = file -> random.nextBoolean();
                default -> {}
            }
        }

        private void operate() {
            Machine machine = pick();
            if (!busy.add(machine)) {
                return;
            }
            if (random.nextBoolean()) {
                machine.partition = 0;
                machine.unwritable = file -> false;
            }
            if (!machine.isUp) {
                machine.boot();
            }
            if (machine.isRunning()) {
                SimulatedCluster.attempt(() -> command(machine));
            }
            busy.remove(machine);
        }

        /** Adds a key to one of the last two copies that any node has made, and applies the result. */
        private void applyCopy(Machine machine) throws ClusterException {
            copies.add(machine.participant.committed().text());
            String key = "added" + nextToken++;
            ConfigText file = copies.get(Math.max(0, copies.size() - 1 - random.nextInt(2)))
                    .with("logging", key, "yes");
            confirmed.add(machine.change(base -> machine.edits().apply(base, file, false, warning -> {})));
            addedByCopies.add("logging." + key + ": yes");
        }

        private void command(Machine machine) throws ClusterException {
            switch (random.nextInt(13)) {
                case 0 -> CrashSimulationTest.run(cluster, machine, "join");
                case 1 -> CrashSimulationTest.run(cluster, machine, cluster.machines.size() > 2 ? "remove" : "join");
                case 2, 3 -> confirmed.add(machine.change(cluster.rotateKey()));
                case 4, 5 -> machine.recover();
                case 6, 7, 8 -> applyCopy(machine);
                default -> {
                    int token = nextToken++;
                    try {
                        confirmed.add(machine.change(SimulatedCluster.setToken(token)));
                    } catch (ClusterException e) {
                        if (!e.isUndecided() && !e.reason().contains("rolled back")) {
                            denied.add("totem.token: " + token);
                        }
                    }
                }
            }
        }
    }
}
