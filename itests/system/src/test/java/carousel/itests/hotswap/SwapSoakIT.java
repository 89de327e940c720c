package carousel.itests.hotswap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeBundles;
import carousel.itests.fixture.NodeBundles.Resources;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.traffic.GroupPeer;
import carousel.itests.fixture.traffic.Traffic;
import carousel.itests.hotswap.SwapPart.Change;
import carousel.itests.hotswap.SwapPart.Jars;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Swaps random bundles on three nodes under load, and checks that no message is lost and no resource leaks. Use {@code
 * -Dcarousel.swaps=1000} for a longer run and {@code -Dcarousel.swap.seed=N} for another sequence. The test runs alone,
 * because a node that is not scheduled for a token timeout leaves the ring and misses messages.
 */
@Alone
@Soak.Hotswap
class SwapSoakIT {
    private static final int SWAPS = Integer.getInteger("carousel.swaps", 100);
    private static final long SEED = Long.getLong("carousel.swap.seed", 1);
    private static final Integer[] NODES = {1, 2, 3};

    /** The swaps before the baseline is measured, so that lazily loaded classes do not count as a leak. */
    private static final int WARM_UP = SWAPS / 3;

    /** Tolerances for thread pools, classes that the JVM generates, and buffers. */
    private static final long SPARE_THREADS = 8;

    private static final long SPARE_CLASSES = 300;
    private static final long SPARE_DIRECT_BYTES = 16 << 20;
    private static final long SPARE_DESCRIPTORS = 10;

    @TempDir
    static Path directory;

    private static NamespaceRing ring;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(0);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        ring = new NamespaceRing(
                directory,
                0,
                3,
                "--token",
                "3000",
                "--sched-rr",
                "no",
                "--links",
                "2",
                "--crypto",
                "aes256/sha256",
                "--compress",
                "zlib");
    }

    @AfterAll
    static void stop() throws IOException, InterruptedException {
        if (ring != null) {
            ring.close();
        }
    }

    private static final List<SwapPart> PARTS = List.of(SwapPart.values());
    private static final List<Change> CHANGES = List.of(Change.values());

    private record Swap(int node, SwapPart part, Change change) {
        /** Picks a swap that keeps all group members and the ring. A slow update of the compression might not. */
        static Swap random(Random random) {
            while (true) {
                SwapPart part = PARTS.get(random.nextInt(PARTS.size()));
                Change change = CHANGES.get(random.nextInt(CHANGES.size()));
                SwapPart.Guarantee claim = part.guarantee(change);
                boolean mayLeave = part == SwapPart.COMPRESSION && change == Change.UPDATE;
                if (!mayLeave && (claim == SwapPart.Guarantee.UNNOTICED || claim == SwapPart.Guarantee.SYNCHRONISES)) {
                    return new Swap(NODES[random.nextInt(NODES.length)], part, change);
                }
            }
        }

        void take(Jars jars) throws IOException, InterruptedException {
            Path deploy = ring.node(node).deploy();
            List<String> steps = new ArrayList<>(part.removalSteps(change, jars));
            steps.addAll(part.restoreSteps(change, jars, deploy));
            steps.addAll(part.restore(change, jars, deploy));
            new NodeBundles(ring.node(node)).take(steps);
        }
    }

    private record ResourceUsage(Resources resources, long descriptors) {
        static Map<Integer, ResourceUsage> now() throws IOException {
            Map<Integer, ResourceUsage> held = new HashMap<>();
            for (int node : NODES) {
                NodeProcess process = ring.node(node);
                String pid = Files.readString(process.state().resolve("pid")).strip();
                try (Stream<Path> descriptors = Files.list(Path.of("/proc", pid, "fd"))) {
                    held.put(node, new ResourceUsage(new NodeBundles(process).resources(), descriptors.count()));
                }
            }
            return held;
        }

        boolean hasNotGrown(ResourceUsage before) {
            return resources.threads() <= before.resources.threads() + SPARE_THREADS
                    && resources.classes() <= before.resources.classes() + SPARE_CLASSES
                    && resources.directBytes() <= before.resources.directBytes() + SPARE_DIRECT_BYTES
                    && descriptors <= before.descriptors + SPARE_DESCRIPTORS;
        }
    }

    @Test
    void randomSwapsLoseNoMessagesAndLeakNoResources() throws Exception {
        Map<SwapPart, Jars> jars = new EnumMap<>(SwapPart.class);
        for (SwapPart part : SwapPart.values()) {
            jars.put(part, part.jars(directory));
        }
        List<GroupPeer> peers = new ArrayList<>();
        List<Traffic> traffic = new ArrayList<>();
        for (int node : NODES) {
            peers.add(ring.join(node, "soak", "soak" + node));
        }
        for (GroupPeer peer : peers) {
            peer.awaitMembers(NODES.length);
        }
        for (GroupPeer peer : peers) {
            traffic.add(peer.traffic(SEED + 1_000_000L * traffic.size()));
        }
        Random random = new Random(SEED);
        Map<Integer, ResourceUsage> before = new HashMap<>();
        for (int i = 0; i < SWAPS; i++) {
            if (i == WARM_UP) {
                before.putAll(ResourceUsage.now());
            }
            Swap swap = Swap.random(random);
            try {
                swap.take(jars.get(swap.part()));
                ring.awaitRing(NODES);
            } catch (AssertionError e) {
                throw new AssertionError("swap " + i + " of seed " + SEED + ", " + swap + ": " + e.getMessage(), e);
            }
        }
        long sent = 0;
        for (Traffic sender : traffic) {
            sent += sender.stop();
        }
        assertTrue(sent >= 10L * SWAPS, "only " + sent + " messages were sent during " + SWAPS + " swaps");
        try {
            for (GroupPeer peer : peers) {
                peer.awaitCount(sent);
                peer.messages().assertSameAs(peers.get(0).messages());
            }
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + keepAndCompareLogs(peers), e);
        }
        assertEquals(3, peers.get(0).members().size());
        awaitNothingLeft(before);
    }

    /** Copies the logs out of the temporary directory, and names the first message that each member is missing. */
    private static String keepAndCompareLogs(List<GroupPeer> peers) throws IOException {
        Path kept = Files.createDirectories(Path.of("target", "swap-soak")).toAbsolutePath();
        List<List<String>> logs = new ArrayList<>();
        for (GroupPeer peer : peers) {
            logs.add(peer.messages().messages());
        }
        List<String> longest = Collections.max(logs, Comparator.comparingInt(List::size));
        StringBuilder report = new StringBuilder("The logs are kept in " + kept + ".");
        for (int i = 0; i < NODES.length; i++) {
            Path log = peers.get(i).log();
            Files.copy(log, kept.resolve(log.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            Files.writeString(
                    kept.resolve("node" + NODES[i] + ".log"),
                    ring.node(NODES[i]).log());
            int missing = Arrays.mismatch(logs.get(i).toArray(), longest.toArray());
            report.append(
                    "\nNode %d has %d messages".formatted(NODES[i], logs.get(i).size()));
            if (missing >= 0) {
                report.append("; the first missing one is number %d (M node pid length crc): %s"
                        .formatted(missing, longest.get(missing)));
            }
            try (Stream<String> lines = Files.lines(log)) {
                report.append("; group changes: ")
                        .append(lines.filter(line -> line.startsWith("C ")).toList());
            }
        }
        return report.toString();
    }

    /** Waits for the idle nodes to release in-flight buffers and collected objects, which are not leaks. */
    private static void awaitNothingLeft(Map<Integer, ResourceUsage> before) throws InterruptedException {
        Await.until("nodes hold what they held before", () -> {
            Map<Integer, ResourceUsage> now = ResourceUsage.now();
            if (now.entrySet().stream().allMatch(held -> held.getValue().hasNotGrown(before.get(held.getKey())))) {
                return true;
            }
            throw new IllegalStateException(before + " before, now " + now);
        });
    }
}
