package carousel.itests.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import carousel.itests.quorum.ObservedRing.Losses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives a ring of daemons and a ring of tolerant nodes the same file, and interrupts both at the same moment. The nodes
 * must keep their members and their quorum wherever the daemons do.
 *
 * <p>{@code -Dcarousel.matrix=full} tries more lengths, and {@code -Dcarousel.tolerance.nodes=5} larger rings.
 */
@Soak.Corosync
class CorosyncToleranceIT {
    private static final boolean IS_FULL = "full".equals(System.getProperty("carousel.matrix"));
    private static final int SIZE = Integer.getInteger("carousel.tolerance.nodes", 3);
    private static final int THREE_NODE_TOKEN_MILLIS = 3650;
    private static final int TOKEN_MILLIS = 3000 + 650 * (SIZE - 2);

    /**
     * libknet lengthens the timeout of a link after it has come up, and returns to the configured value within this
     * time. The clients are observed for as long, because a loss can follow the end of an interruption.
     */
    private static final Duration SETTLING_TIME = Duration.ofSeconds(12);

    private static final int LOG_LINES = 40;

    /** The lengths are for three nodes, and grow with the token timeout. */
    private enum Fault {
        PAUSE_OF_ONE(4000, 5000, 9000),
        PAUSE_OF_A_MAJORITY(4000, 5000, 9000),
        PAUSE_OF_ALL(10_000, 25_000),
        SWITCH_STOPS_FORWARDING(4000, 5000, 7000),
        SWITCH_LOSES_CARRIER(4000);

        @SuppressWarnings("ImmutableEnumChecker") // The array never changes.
        private final int[] chosenMillis;

        Fault(int... chosenMillis) {
            this.chosenMillis = chosenMillis;
        }

        IntStream lengthsMillis() {
            IntStream sweep = this == PAUSE_OF_ALL
                    ? IntStream.of(3000, 4000, 5000, 6000, 7000, 8000, 9000, 10_000, 12_000, 25_000)
                    : IntStream.iterate(3000, millis -> millis <= 9000, millis -> millis + 500);
            return (IS_FULL ? sweep : IntStream.of(chosenMillis))
                    .map(millis -> millis * TOKEN_MILLIS / THREE_NODE_TOKEN_MILLIS);
        }

        int pausedCount() {
            return switch (this) {
                case PAUSE_OF_ONE -> 1;
                case PAUSE_OF_A_MAJORITY -> SIZE / 2 + 1;
                case PAUSE_OF_ALL -> SIZE;
                case SWITCH_STOPS_FORWARDING, SWITCH_LOSES_CARRIER -> 0;
            };
        }
    }

    @TempDir
    Path directory;

    private final Set<Fault> survivedByDaemons = EnumSet.noneOf(Fault.class);
    private final Set<Fault> noticedByDaemons = EnumSet.noneOf(Fault.class);
    private ObservedRing daemons;
    private ObservedRing nodes;
    private int stepCount;

    @BeforeEach
    void startRings() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(SIZE).or(CorosyncCluster::missingLibraries);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        daemons = new ObservedRing(directory.resolve("daemons"), SIZE, 0, configuration());
        daemons.removeRealTimePriority();
        nodes = new ObservedRing(directory.resolve("nodes"), 0, SIZE, configuration());
        Path quorumPeer = CorosyncCluster.buildQuorumPeer(directory);
        daemons.connectClients(quorumPeer);
        nodes.connectClients(quorumPeer);
        settle();
    }

    @AfterEach
    void stopRings() throws IOException, InterruptedException {
        if (daemons != null) {
            daemons.close();
        }
        if (nodes != null) {
            nodes.close();
        }
    }

    /** Returns a file with Corosync's default timeouts. */
    private static String configuration() {
        String nodelist = IntStream.rangeClosed(1, SIZE)
                .mapToObj(id -> "node {\nname: node%d\nnodeid: %d\nring0_addr: 10.77.0.%d\n}\n".formatted(id, id, id))
                .collect(Collectors.joining());
        return """
                totem {
                version: 2
                cluster_name: tolerance
                failure_detection: tolerant
                crypto_cipher: aes256
                crypto_hash: sha256
                }
                quorum {
                provider: corosync_votequorum
                }
                system {
                move_to_root_cgroup: no
                }
                logging {
                to_syslog: no
                to_logfile: yes
                logfile: /var/log/corosync/corosync.log
                timestamp: hires
                }
                nodelist {
                %s}
                """.formatted(nodelist);
    }

    @TestFactory
    Stream<DynamicTest> nodesLoseNothingThatDaemonsKeep() {
        Stream<DynamicTest> steps = Stream.of(Fault.values())
                .flatMap(fault -> fault.lengthsMillis()
                        .mapToObj(millis -> dynamicTest(fault + " " + millis + " ms", () -> compare(fault, millis))));
        return Stream.concat(
                steps, Stream.of(dynamicTest("the lengths span the limits", this::assertLimitsAreSpanned)));
    }

    /** Without this check, faults that have no effect, or that daemons never survive, would pass. */
    private void assertLimitsAreSpanned() {
        assertTrue(
                noticedByDaemons.containsAll(
                        List.of(Fault.PAUSE_OF_ONE, Fault.PAUSE_OF_A_MAJORITY, Fault.SWITCH_STOPS_FORWARDING)),
                "daemons lost something only in " + noticedByDaemons);
        assertTrue(
                survivedByDaemons.containsAll(List.of(Fault.PAUSE_OF_ONE, Fault.PAUSE_OF_ALL)),
                "daemons survived only " + survivedByDaemons);
    }

    private void compare(Fault fault, int millis) throws IOException, InterruptedException {
        // Each step begins with the next node, so that the ring's representative is also among the paused ones.
        List<Integer> paused = IntStream.range(stepCount, stepCount + fault.pausedCount())
                .mapToObj(index -> index % SIZE + 1)
                .toList();
        stepCount++;
        long beginNanos = System.nanoTime();
        interrupt(fault, paused, millis);
        settle();

        Losses expected = daemons.lossesSince(beginNanos);
        Losses actual = nodes.lossesSince(beginNanos);
        (expected.isEmpty() ? survivedByDaemons : noticedByDaemons).add(fault);
        String result = "%s %s for %d ms. Daemons: %s. Nodes: %s.".formatted(fault, paused, millis, expected, actual);
        System.out.println(result);
        if (!isNoWorse(actual, expected, paused)) {
            fail(result + nodes.logs(LOG_LINES) + daemons.logs(LOG_LINES));
        }
    }

    /** A paused daemon can rejoin without telling its clients of its eviction, which a node must always report. */
    private static boolean isNoWorse(Losses actual, Losses expected, List<Integer> paused) {
        Set<Integer> evicted = new HashSet<>(expected.member().isEmpty() ? List.of() : paused);
        return actual.quorum().stream().allMatch(id -> expected.quorum().contains(id) || evicted.contains(id))
                && actual.member().stream().allMatch(id -> expected.member().contains(id) || evicted.contains(id));
    }

    /** Runs one script for both rings. The nodes' interruption begins first and ends last. */
    private void interrupt(Fault fault, List<Integer> paused, int millis) throws IOException, InterruptedException {
        Interruption ofNodes = interruption(fault, nodes, paused);
        Interruption ofDaemons = interruption(fault, daemons, paused);
        String script = String.join(
                "\n",
                // A busy machine must not lengthen the interruption of one ring, where this priority is permitted.
                "chrt --rr --pid 99 $$ 2> /dev/null || true",
                ofNodes.begin(),
                ofDaemons.begin(),
                "sleep " + millis / 1000.0,
                ofDaemons.end(),
                ofNodes.end());
        int timeoutSeconds = millis / 1000 + 60;
        assertEquals(new ProgramRun(0, "", ""), ProgramRun.of(directory, List.of("sh", "-ec", script), timeoutSeconds));
    }

    /** Two shell commands. */
    private record Interruption(String begin, String end) {}

    private static Interruption interruption(Fault fault, ObservedRing ring, List<Integer> paused)
            throws IOException, InterruptedException {
        if (!paused.isEmpty()) {
            String pids = String.join(" ", ring.processIds(paused));
            return new Interruption("kill -STOP " + pids, "kill -CONT " + pids);
        }
        List<String> devices = new ArrayList<>();
        if (fault == Fault.SWITCH_LOSES_CARRIER) {
            IntStream.rangeClosed(1, SIZE).forEach(id -> devices.add("n" + id + "l0"));
        } else {
            devices.add("br0");
        }
        String command = "printf 'link set %%s %s\\n' " + String.join(" ", devices) + " | ip -n "
                + ring.cluster().switchNamespace() + " -batch -";
        return new Interruption(command.formatted("down"), command.formatted("up"));
    }

    private void settle() throws InterruptedException {
        Thread.sleep(SETTLING_TIME.toMillis());
        daemons.awaitComplete();
        nodes.awaitComplete();
    }
}
