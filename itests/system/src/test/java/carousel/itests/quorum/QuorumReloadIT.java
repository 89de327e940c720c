package carousel.itests.quorum;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.TwinRings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random lives of a ring that counts votes: it starts with a random section {@code quorum}, reads others, loses members and comes
 * together again, and is told other votes by hand. After each step Corosync's own tools say the same at each node as at a daemon in its place, in
 * a ring of daemons that lives through the same. Members of one ring are not compared: daemons do not always agree either.
 *
 * <p>{@code -Dcarousel.quorum.lives=100} starts more often, {@code -Dcarousel.quorum.steps=30} does more after each start,
 * {@code -Dcarousel.quorum.seed=7} begins with another seed; a failure names its own.
 */
@Soak.Reload
class QuorumReloadIT {
    private static final int SCENARIOS = Integer.getInteger("carousel.quorum.lives", 1);
    private static final int STEPS = Integer.getInteger("carousel.quorum.steps", 4);
    private static final long SEED = Long.getLong("carousel.quorum.seed", 1);
    private static final int NODES = 4;

    /** With 4 there are daemons only: whatever differs then is chance. */
    private static final int DAEMONS = Integer.getInteger("carousel.quorum.daemons", 2);

    private static final List<List<List<Integer>>> SPLITS = List.of(
            List.of(List.of(1, 3), List.of(2, 4)),
            List.of(List.of(1, 4), List.of(2, 3)),
            List.of(List.of(1, 2), List.of(3, 4)),
            List.of(List.of(1), List.of(2, 3, 4)),
            List.of(List.of(4), List.of(1, 2, 3)),
            List.of(List.of(3), List.of(4), List.of(1, 2)));

    @TempDir
    Path directory;

    private TwinRings twins;
    private final List<String> script = new ArrayList<>();
    private int files;
    /** Some count the last men standing, after a window. */
    private boolean countsLastMen;

    @AfterEach
    void stop() throws IOException, InterruptedException {
        if (twins != null) {
            twins.close();
        }
    }

    @Test
    void votesMatchCorosyncAfterReloads() throws Exception {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        int nondeterministic = 0;
        for (long seed = SEED; seed < SEED + SCENARIOS; seed++) {
            script.clear();
            try {
                live(new Random(seed));
            } catch (NondeterministicOutcome e) {
                nondeterministic++;
            } catch (AssertionError | CompletionException e) {
                throw new AssertionError("seed " + seed + ":\n" + String.join("\n", script) + "\n" + e, e);
            }
        }
        assertTrue(
                2 * nondeterministic <= SCENARIOS + 1,
                nondeterministic + " runs of " + SCENARIOS + " ended early on a race");
    }

    private void live(Random random) throws IOException, InterruptedException {
        RandomQuorumFile file = new RandomQuorumFile(random, NODES);
        start(numbered(file.forStart()));
        heal();
        int gone = 0;
        for (int step = 0; step < STEPS; step++) {
            int node = 1 + random.nextInt(NODES);
            if (node == gone) {
                rejoin(node, random.nextInt(NODES), numbered(file.forStart()));
                gone = 0;
                continue;
            }
            switch (random.nextInt(11)) {
                case 10 -> {
                    if (gone == 0) {
                        gone = node;
                        kill(node);
                    }
                }
                case 0, 1 -> split(SPLITS.get(random.nextInt(SPLITS.size())));
                case 2, 3 -> heal();
                case 4 -> tool(node, "-e " + (1 + random.nextInt(NODES + 2)));
                case 5 -> tool(node, "-v " + random.nextInt(3) + " -n " + (1 + random.nextInt(NODES)));
                default -> reload(random.nextInt(NODES), numbered(file.forReload()));
            }
        }
        heal();
    }

    /** The number shows in the map when the file was read. */
    private String numbered(String file) {
        return file.replaceFirst("provider:", "step: " + ++files + "\n\tprovider:");
    }

    private static String summary(String file) {
        return file.replaceAll("\\s+(step|provider|name|ring0_addr|model|host): \\S+", "")
                .replaceAll("\\s+", " ");
    }

    private void take(String description, TwinRings.Step step, Duration timers)
            throws IOException, InterruptedException {
        script.add(description);
        twins.take(step);
        if (!twins.awaitSame("quorum.step (str) = " + files, timers)) {
            throw new NondeterministicOutcome();
        }
    }

    /** A step after which others see each other than before. */
    private void regroup(String description, Regrouping step) throws IOException, InterruptedException {
        take(
                description,
                ring -> {
                    step.take(ring);
                    return ring.rings();
                },
                countsLastMen ? RandomQuorumFile.WINDOW.multipliedBy(2) : Duration.ZERO);
    }

    /** What follows is different in each ring: this life is over. */
    private static final class NondeterministicOutcome extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private interface Regrouping {
        void take(VotingRing ring) throws Exception;
    }

    private void start(String file) throws IOException, InterruptedException {
        boolean isFirst = twins == null;
        if (isFirst) {
            twins = new TwinRings(directory, NODES, DAEMONS, file);
        }
        countsLastMen = RandomQuorumFile.countsLastMen(file);
        regroup("start with " + summary(file), ring -> {
            if (!isFirst) {
                ring.restart(file);
            }
        });
    }

    private void kill(int node) throws IOException, InterruptedException {
        regroup("kill " + node, ring -> ring.kill(node));
    }

    /** Those who run read the file, too: each start needs one that a start does not refuse. */
    private void rejoin(int node, int choice, String file) throws IOException, InterruptedException {
        reload(choice, file);
        countsLastMen |= RandomQuorumFile.countsLastMen(file);
        regroup("start " + node, ring -> ring.start(node));
    }

    private void split(List<List<Integer>> parts) throws IOException, InterruptedException {
        regroup("split " + parts, ring -> ring.split(parts));
    }

    private void heal() throws IOException, InterruptedException {
        regroup("heal", VotingRing::heal);
    }

    /**
     * All files change, and in each part of the cluster one node is told to read its own, which all follow.
     *
     * @param choice which node
     */
    private void reload(int choice, String file) throws IOException, InterruptedException {
        take(
                "reload " + summary(file),
                ring -> {
                    ring.write(file);
                    StringBuilder responses = new StringBuilder();
                    for (List<Integer> members : ring.rings()) {
                        responses.append(ring.run(members.get(choice % members.size()), "corosync-cfgtool -R"));
                    }
                    return responses.toString();
                },
                Duration.ZERO);
    }

    private void tool(int node, String arguments) throws IOException, InterruptedException {
        take(
                "quorumtool " + arguments + " at " + node,
                ring -> ring.run(node, "corosync-quorumtool " + arguments),
                Duration.ZERO);
    }
}
