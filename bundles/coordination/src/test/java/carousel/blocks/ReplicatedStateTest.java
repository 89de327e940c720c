package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.GroupMember;
import carousel.itest.doubles.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the replication under random partitions and merges. */
class ReplicatedStateTest {
    private static final int SEEDS = Seeds.count(100);

    /** Long enough for an election that needs a second attempt, and for the datagrams that a partition has lost. */
    private static final long RETRY_MILLIS = 2500;

    private static final int NODES = 3;

    /** Records all commands in order, with their revisions. */
    private static final class Journal implements StateMachine {
        final List<Long> commands = new ArrayList<>();
        final List<Long> revisions = new ArrayList<>();

        @Override
        public byte[] apply(GroupMember sender, long revision, ByteBuffer bytes) {
            commands.add(bytes.getLong());
            revisions.add(revision);
            return save();
        }

        @Override
        public byte[] save() {
            ByteBuffer saved = ByteBuffer.allocate(2 * Long.BYTES * commands.size());
            commands.forEach(saved::putLong);
            revisions.forEach(saved::putLong);
            return saved.array();
        }

        @Override
        public void load(byte[] saved) {
            ByteBuffer bytes = ByteBuffer.wrap(saved);
            commands.clear();
            revisions.clear();
            int count = saved.length / 2 / Long.BYTES;
            for (int i = 0; i < 2 * count; i++) {
                (i < count ? commands : revisions).add(bytes.getLong());
            }
        }
    }

    /** A group, its members, and the commands that completed, were rejected, or were applied with a lost result. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callbacks record the results.
    private static final class Run {
        final Random random;
        final TimedGroup group;
        final Journal[] journals = new Journal[NODES + 1];
        final ReplicatedState[] states = new ReplicatedState[NODES + 1];
        final Set<Long> done = new HashSet<>();
        final Set<Long> rejected = new HashSet<>();
        final Set<Long> resultsLost = new HashSet<>();
        final List<Integer> authors = new ArrayList<>(List.of(0));
        long last;

        Run(long seed) {
            random = new Random(seed);
            group = new TimedGroup(seed, NODES);
        }

        void join(int node) {
            Journal journal = new Journal();
            journals[node] = journal;
            states[node] = new ReplicatedState(
                    group.cpg(node), "journal", NODES, journal, group.executor(), group.environment());
        }

        void submit(int node) {
            long command = ++last;
            authors.add(node);
            states[node]
                    .submit(ByteBuffer.allocate(Long.BYTES).putLong(command).flip())
                    .whenComplete((response, problem) -> {
                        if (problem == null) {
                            done.add(command);
                        } else {
                            boolean isApplied = ((CorosyncException) problem).status() == CorosyncStatus.INTERRUPT;
                            (isApplied ? resultsLost : rejected).add(command);
                        }
                    });
        }

        void steps(int maxSteps) {
            for (int i = random.nextInt(maxSteps); i > 0; i--) {
                group.step();
            }
        }

        /** Splits the three nodes into random partitions. */
        void partitionRandomly() {
            Map<Integer, Set<Integer>> partitions = new TreeMap<>();
            for (int node = 1; node <= NODES; node++) {
                partitions
                        .computeIfAbsent(random.nextInt(NODES), side -> new TreeSet<>())
                        .add(node);
            }
            group.change(partitions.values());
        }

        void heal() {
            group.change(List.of(Set.of(1, 2, 3)));
            group.advance(RETRY_MILLIS);
        }
    }

    /** Completed commands are applied once on all members, rejected ones are never applied, and revisions increase. */
    @Test
    void partitionsNeverUndoAppliedCommands() {
        int done = 0;
        int rejected = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            Run run = new Run(seed);
            for (int node = 1; node <= NODES; node++) {
                run.join(node);
                run.steps(20);
            }
            for (int round = 0; round < 12; round++) {
                for (int i = run.random.nextInt(4); i > 0; i--) {
                    run.submit(1 + run.random.nextInt(NODES));
                    run.steps(10);
                }
                if (run.random.nextInt(3) == 0) {
                    run.partitionRandomly();
                }
                run.steps(200);
            }
            run.heal();
            run.submit(1);
            run.group.settle();
            assertTrue(run.done.contains(run.last), "seed " + seed + ": the last command is done");

            Journal first = run.journals[1];
            for (int node = 2; node <= NODES; node++) {
                assertEquals(first.commands, run.journals[node].commands, "seed " + seed);
                assertEquals(first.revisions, run.journals[node].revisions, "seed " + seed);
            }
            Set<Long> applied = new HashSet<>(first.commands);
            assertEquals(first.commands.size(), applied.size(), "seed " + seed + ": each once");
            Set<Long> expected = new HashSet<>(run.done);
            expected.addAll(run.resultsLost);
            assertEquals(expected, applied, "seed " + seed);
            assertEquals(
                    run.last, expected.size() + run.rejected.size(), "seed " + seed + ": no command stays pending");
            for (int node = 1; node <= NODES; node++) {
                int author = node;
                List<Long> own = first.commands.stream()
                        .filter(command -> run.authors.get(command.intValue()) == author)
                        .toList();
                assertEquals(own.stream().sorted().toList(), own, "seed " + seed + ": in their order");
            }
            for (int i = 1; i < first.revisions.size(); i++) {
                assertTrue(first.revisions.get(i - 1) < first.revisions.get(i), "seed " + seed);
            }
            done += run.done.size();
            rejected += run.rejected.size();
        }
        assertTrue(done > 5 * SEEDS && rejected > SEEDS / 2, done + " done, " + rejected + " refused");
    }

    /** One member restarts repeatedly and receives the state, while the others keep running. */
    @Test
    void lateJoinerReceivesFullState() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Run run = new Run(seed);
            run.join(1);
            run.join(2);
            run.group.settle();
            for (int restart = 0; restart < 4; restart++) {
                run.join(3);
                for (int i = 0; i < 5; i++) {
                    run.submit(1 + run.random.nextInt(NODES));
                    run.steps(15);
                }
                run.group.advance(RETRY_MILLIS);
                assertEquals(run.journals[1].commands, run.journals[3].commands, "seed " + seed);
                run.group.kill(3);
                run.steps(10);
            }
            run.group.advance(RETRY_MILLIS);
            assertEquals(run.journals[1].commands, run.journals[2].commands, "seed " + seed);
            assertTrue(run.journals[1].commands.containsAll(run.done), "seed " + seed);
        }
    }

    @Test
    void rejectsCommandsWithoutMajority() {
        Run run = new Run(1);
        run.join(1);
        run.submit(1);
        run.group.settle();
        assertEquals(Set.of(1L), run.rejected);
        CompletableFuture<Void> ready = run.states[1].ready();
        assertFalse(ready.isDone());
        run.join(2);
        run.group.settle();
        assertFalse(ready.isDone());
        run.group.advance(6000); // The other node is in the ring and runs no member.
        assertTrue(ready.isDone());
        run.submit(1);
        run.group.settle();
        assertEquals(List.of(2L), run.journals[2].commands);
        run.states[2].close();
        run.group.settle();
        run.submit(1);
        run.group.settle();
        assertEquals(Set.of(1L, 3L), run.rejected);
        assertEquals(Set.of(2L), run.done);
    }
}
