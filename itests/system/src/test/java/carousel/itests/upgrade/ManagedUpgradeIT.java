package carousel.itests.upgrade;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.Coordinator;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.EarlierDistribution;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.OrdersBundle;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows docs/operating/upgrading.md with a managed, encrypted cluster that an earlier release has created. The nodes
 * have a history of changes, a backup, a cluster-wide bundle and setting, applications, maintenance modes, changed
 * backends, and locks, maps and transactions in data directories. From 0.5.0, they also have an entry that expires.
 * The previous release runs, with satellites. Of older releases, only samples of the stored files remain.
 */
@Soak.Upgrades
class ManagedUpgradeIT {
    private static final List<Integer> ALL = List.of(1, 2, 3);

    /** The working directory of any process. The stored state contains absolute paths, and a sample is used elsewhere. */
    private static final Path WORKING_DIRECTORY = Path.of("/proc/self/cwd");

    private static final Duration LASTING = Duration.ofDays(50 * 365);
    private static final String SINGLETON = """
            exec 9>> single.lock
            flock -n 9 || echo two instances >> tokens
            echo "$CAROUSEL_SAM_FENCING_TOKEN" >> tokens
            exec sleep 1000
            """;

    @TempDir
    Path directory;

    private final AtomicLong entries = new AtomicLong();
    private final Map<Integer, Long> lockTokens = new TreeMap<>();
    private RollingCluster cluster;
    private RollingSatellites satellites;
    private EarlierDistribution distribution = EarlierDistribution.PREVIOUS;
    /** The name by which the nodes know {@link #directory}. */
    private Path root = WORKING_DIRECTORY;

    private List<String> joinCommands = List.of();
    private byte[] clusterKey = {};
    private String hashKey = "";
    private String historyOfRelease = "";
    private int ordersVersion;
    private int limit;
    private long ringSequence;
    private int owner;
    private int singletonStarts = 1;

    @BeforeEach
    void createCluster() {
        cluster = new RollingCluster(directory, (peer, seed, sizes) -> new LedgerTraffic(peer, entries));
        satellites = new RollingSatellites(directory, cluster);
    }

    @AfterEach
    void stopNodes() throws InterruptedException {
        satellites.close();
        cluster.close();
    }

    @Test
    void keepsAllStateThroughAnUpgradeAndARollback() throws Exception {
        root = directory;
        Path release = unpackRelease();
        cluster.start((id, home) -> setUp(release, id, home));
        satellites.start(configuration(1));
        createState();
        assertState();

        Path blocks = currentBlocks();
        for (int id : ALL) {
            checkWithNewRelease(id, cluster.node(id).home());
            satellites.replaceParent(id, () -> cluster.upgrade(id, home -> installBlocks(blocks, home)));
            assertReturned(id, false);
            if (id == 1) {
                assertReportsCrossReleases();
            }
        }
        satellites.upgradeOne();

        // The older release must read the files that the newer one writes.
        rotateKey(2);
        deployOrders(3);
        satellites.replaceParent(1, () -> cluster.rollBack(1, this::rollBackBlocks));
        assertReturned(1, true);
        rotateKey(1);
        cluster.node(2).shell("ledger:remember brief 1");
        awaitMatch(1, "ledger:remembers brief", "(false)");
        moveSingletonToNodeOne();
        assertState();

        satellites.close();
        stopAll();
        restartFromDisk(List.of(1, 2));
        restoreBackupOfRelease();
    }

    /** Stores the state that the previous release leaves behind, for {@link StoredClusterSample}. */
    void writeSample(String target) throws Exception {
        Path release = unpackRelease();
        cluster.startIdle((id, home) -> setUp(release, id, home));
        createState();
        assertState();
        assertRingSequenceRose(1);
        stopAll();

        Properties facts = new Properties();
        facts.setProperty("hash-key", hashKey);
        facts.setProperty("history", historyOfRelease);
        facts.setProperty("ring-sequence", Long.toString(ringSequence));
        lockTokens.forEach((id, token) -> facts.setProperty("lock" + id, token.toString()));
        try (Writer file = Files.newBufferedWriter(directory.resolve("facts.properties"))) {
            facts.store(file, null);
        }
        Path sample = Path.of(target, "cluster-of-" + distribution.version() + ".tar.gz");
        run(List.of("sh", "-c", """
                tar czf "$0" --exclude=cache --exclude=tmp --exclude='*.log*' --exclude='*carousel.blocks*' \\
                    etc? node?/state backup backed-up.* tokens facts.properties""", sample.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.4.0", "0.5.0", "0.6.0", "0.7.0"})
    void continuesFromTheStoredStateOfAnOlderRelease(String version) throws Exception {
        distribution = new EarlierDistribution(version);
        unpackSample();
        singletonStarts = fencingTokens().size() + 1;
        cluster.startIdle((id, home) -> {
            addUsersFiles(home, currentBlocks());
            checkWithNewRelease(id, home);
            NodeProcess node = startNode(Path.of(System.getProperty("full.dir")), id, home);
            assertStoredSettings(id, node);
            return node;
        });
        assertRestored(ALL);
        for (int id : ALL) {
            assertVersion(id, false);
        }
        rotateKey(2);
        awaitAdministration(3);
        deployOrders(3);
        for (int id : ALL) {
            assertStoredSettings(id);
        }
        restoreBackupOfRelease();
    }

    private void unpackSample() throws Exception {
        Path sample = Path.of(getClass()
                .getResource("/cluster-of-" + distribution.version() + ".tar.gz")
                .toURI());
        run(List.of("tar", "xzf", sample.toString(), "--no-same-owner"));
        Properties facts = new Properties();
        try (Reader file = Files.newBufferedReader(directory.resolve("facts.properties"))) {
            facts.load(file);
        }
        hashKey = facts.getProperty("hash-key");
        historyOfRelease = facts.getProperty("history");
        ringSequence = Long.parseLong(facts.getProperty("ring-sequence"));
        ALL.forEach(id -> lockTokens.put(id, Long.valueOf(facts.getProperty("lock" + id))));
        clusterKey = Files.readAllBytes(directory.resolve("backed-up.key"));
        entries.set(ALL.size());
        ordersVersion = 1;
        limit = 1;
        owner = -1; // Any node, but the singleton must start only once.
    }

    private static Path currentBlocks() {
        return Path.of(URI.create(Coordinator.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
    }

    private Path releasedBlocks() {
        return Path.of(System.getProperty("carousel.program"))
                .resolveSibling("cnf/released/carousel/carousel.blocks")
                .resolve(distribution.version() + "/carousel.blocks-" + distribution.version() + ".jar");
    }

    /** Empties the data directory, as the changelog requires once all members have been upgraded. */
    private void rollBackBlocks(Path home) throws IOException {
        installBlocks(releasedBlocks(), home);
        Files.move(cluster.node(1).state().resolve("ledger"), directory.resolve("upgraded-ledger"));
    }

    private boolean hasExpiry() {
        return !distribution.version().equals("0.4.0");
    }

    private Path unpackRelease() throws Exception {
        Path release = directory.resolve("release");
        distribution.unpack(release);
        addUsersFiles(release, releasedBlocks());
        return release;
    }

    private void addUsersFiles(Path home, Path blocks) throws IOException {
        Path etc = Files.createDirectories(home.resolve("etc"));
        Path key = Files.writeString(etc.resolve("administration.key"), "a key for this test\n".repeat(16));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--------"));
        Files.writeString(etc.resolve("carousel.administration.cfg"), "key=administration.key\n");
        LedgerBundle.write(Files.createDirectories(home.resolve("deploy")).resolve("ledger.jar"));
        installBlocks(blocks, home);
        Files.writeString(directory.resolve("single.sh"), SINGLETON);
    }

    private NodeProcess startNode(Path from, int id, Path home) throws IOException, InterruptedException {
        List<String> inDirectory = List.of("env", "-C", directory.toString());
        return new NodeProcess(from, home, inDirectory, "-c", configurationForNode(id), "--node", "node" + id);
    }

    private String configurationForNode(int id) {
        return root.resolve(directory.relativize(configuration(id))).toString();
    }

    /** Runs init or join of the release, and starts the node. */
    private NodeProcess setUp(Path release, int id, Path home) throws IOException, InterruptedException {
        Path file = configuration(id);
        List<String> command =
                new ArrayList<>(List.of(release.resolve("bin/carousel").toString(), "cluster"));
        command.addAll(List.of((id == 1 ? "init" : joinCommands.get(id - 2)).split(" ", 0)));
        command.addAll(List.of("-c", configurationForNode(id), "--name", "node" + id, "--address", "127.0.0." + id));
        String output = run(command);
        if (id == 1) {
            joinCommands = Pattern.compile("join \\S+ CRSL1-\\S+")
                    .matcher(output)
                    .results()
                    .map(match -> match.group())
                    .toList();
            // Real-time scheduling would starve concurrent tests, and a loaded machine needs a longer token timeout.
            Files.writeString(file, Files.readString(file).replace("totem {", """
            system {
                sched_rr: no
                move_to_root_cgroup: no
            }
            sam {
                application {
                    name: plain
                    command: sleep 1000
                }
                application {
                    name: single
                    command: sh single.sh
                    working_dir: %s
                    singleton: yes
                }
                application {
                    name: retired
                    command: sleep 1001
                    singleton: yes
                }
                application {
                    name: pinned
                    command: sleep 1002
                    singleton: yes
                }
            }
            maglev {
                pool {
                    web {
                        backends: 10.77.0.1 10.77.0.2
                    }
                }
            }
            totem {
                token: 5000""".formatted(root)));
        }
        NodeProcess node = startNode(release, id, home);
        if (id == 1) {
            node.shell("cluster apply " + file);
        } else {
            Await.until("node " + id + " has its vote", () -> hasVotes(node, id));
            node.shell("cluster status --wait");
        }
        return node;
    }

    private void createState() throws Exception {
        clusterKey = Files.readAllBytes(key(1));
        assertTrue(Files.readString(configuration(1)).contains("crypto_cipher: aes256"));
        NodeProcess first = cluster.node(1);
        awaitAdministration(1);
        deployOrders(1);
        first.shell("config set orders limit=" + ++limit);

        hashKey = awaitMatch(1, "cmapctl -q -g maglev.hash_key", "(\\w+)");
        awaitMatch(1, "maglev drain 10.77.0.1", "(draining)");
        first.shell("cmapctl -s maglev.pool.web.backend.10.77.0.3.weight u32 2");

        first.shell("cluster move pinned node2");
        first.shell("cluster disable retired");
        historyOfRelease = first.shell("cluster history");
        assertTrue(historyOfRelease.contains("join"), historyOfRelease);
        first.shell("cluster backup " + directory.resolve("backup"));
        Files.copy(configuration(1), directory.resolve("backed-up.conf"));
        Files.copy(key(1), directory.resolve("backed-up.key"));

        openLedgers(ALL);
        for (int id : ALL) {
            acquireLock(id);
            cluster.node(id).shell("ledger:append");
            entries.incrementAndGet();
        }
        if (hasExpiry()) {
            first.shell("ledger:remember lasting " + LASTING.toSeconds());
        }
        Await.until("each data directory has a snapshot", () -> {
            first.shell("ledger:pad");
            return hasSnapshot(1) && hasSnapshot(2) && hasSnapshot(3);
        });
    }

    private boolean hasSnapshot(int id) throws IOException {
        try (Stream<Path> files = Files.walk(cluster.node(id).state().resolve("ledger"))) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith("snapshot-"));
        }
    }

    private static void installBlocks(Path jar, Path home) throws IOException {
        Files.copy(jar, home.resolve("deploy/carousel.blocks.jar"), StandardCopyOption.REPLACE_EXISTING);
    }

    private void checkWithNewRelease(int id, Path home) throws IOException, InterruptedException {
        run(List.of(
                Path.of(System.getProperty("full.dir"), "bin/carousel").toString(),
                "check",
                "--etc",
                home.resolve("etc").toString(),
                "--deploy",
                home.resolve("deploy").toString(),
                "--node",
                "node" + id,
                configuration(id).toString()));
    }

    /** Asserts that a restarted node has all state, and can change it. */
    private void assertReturned(int id, boolean runsRelease) throws Exception {
        NodeProcess node = cluster.node(id);
        openLedgers(List.of(id));
        assertVersion(id, runsRelease);
        assertRingSequenceRose(id);
        acquireLock(id);
        if (id == owner) {
            singletonStarts++;
        }
        assertStoredSettings(id);
        awaitAdministration(id);
        node.shell("config set orders limit=" + ++limit);
        assertState();
    }

    private void assertVersion(int id, boolean runsRelease) throws InterruptedException {
        for (String bundle : List.of("engine", "blocks")) {
            String version = awaitMatch(id, "lb -s", "\\|carousel\\." + bundle + " \\((\\S+)\\)");
            assertEquals(runsRelease, version.equals(distribution.version()), bundle + " " + version);
        }
    }

    /** Each node names the releases of all nodes, which it learns only from their reports. */
    private void assertReportsCrossReleases() throws InterruptedException {
        for (int id : ALL) {
            awaitMatch(id, "cluster status", "(different releases): \\S+ on node2, node3; \\S+ on node1\\.");
        }
    }

    private void assertState() throws Exception {
        for (int id : ALL) {
            NodeProcess node = cluster.node(id);
            Await.until("node " + id + " counts all votes", () -> hasVotes(node, ALL.size()));
            awaitMatch(id, "cluster status", "(?s)(\\bcurrent\\b.*){3}");
            assertStoredSettings(id);
            assertHistoryAndModes(id);
            awaitMatch(id, "sam", "(?m)^(plain) +running");
            awaitMatch(id, "maglev", "(?s)(10.77.0.1) +draining.*10.77.0.2 +up.*10.77.0.3 +up");
            assertEquals(entries + " " + entries, node.shell("ledger:audit"), "counter and entries of node " + id);
            assertEquals(Boolean.toString(hasExpiry()), node.shell("ledger:remembers lasting"));
            assertEquals("true", node.shell("ledger:held"), "the lock of node " + id);
            for (int holder : ALL) {
                assertEquals(holder + " " + lockTokens.get(holder), node.shell("ledger:holder lock" + holder));
            }
        }
        awaitSingleton(ALL);
    }

    private void assertStoredSettings(int id) throws InterruptedException {
        assertStoredSettings(id, cluster.node(id));
    }

    private void assertStoredSettings(int id, NodeProcess node) throws InterruptedException {
        Await.untilAsserted("node " + id + " has its keys, bundle and setting", () -> {
            assertArrayEquals(clusterKey, Files.readAllBytes(key(id)));
            assertEquals(hashKey, node.shell("cmapctl -q -g maglev.hash_key"));
            assertEquals(
                    ordersVersion + " " + limit, Files.readString(node.state().resolve("orders")));
        });
    }

    private void assertHistoryAndModes(int id) throws IOException, InterruptedException {
        String history = cluster.node(id).shell("cluster history").replaceAll(" +", " ");
        historyOfRelease.lines().forEach(line -> assertTrue(history.contains(line.replaceAll(" +", " ")), history));
        awaitMatch(id, "cluster status", "(Maintenance): retired is disabled; pinned prefers node2\\.");
    }

    /** Waits for one instance of the singleton. It must have restarted only when expected, each time with a higher token. */
    private void awaitSingleton(List<Integer> ids) throws InterruptedException {
        Await.untilAsserted("the singleton runs on one node", () -> {
            List<Integer> owners = new ArrayList<>();
            for (int id : ids) {
                if (cluster.node(id).shell("sam").matches("(?s).*\nsingle +running.*")) {
                    owners.add(id);
                }
            }
            assertEquals(1, owners.size(), owners::toString);
            List<Long> tokens = fencingTokens();
            assertEquals(tokens.stream().distinct().sorted().toList(), tokens);
            if (owner == 0) {
                singletonStarts = tokens.size(); // A join can interrupt the quorum.
            }
            assertEquals(singletonStarts, tokens.size(), tokens::toString);
            owner = owners.get(0);
        });
    }

    private List<Long> fencingTokens() throws IOException {
        return Files.readAllLines(directory.resolve("tokens")).stream()
                .map(Long::valueOf)
                .toList();
    }

    private void moveSingletonToNodeOne() throws Exception {
        while (owner != 1) {
            cluster.node(owner).shell("sam stop single");
            singletonStarts++;
            awaitSingleton(ALL);
        }
    }

    private void stopAll() throws InterruptedException {
        for (int id : List.of(3, 2, 1)) {
            assertEquals(0, cluster.node(id).stop(), cluster.node(id)::log);
        }
    }

    /** In a rolling restart, a node could fetch everything from the others. Here each release has only its own files. */
    private void restartFromDisk(List<Integer> majority) throws Exception {
        singletonStarts = fencingTokens().size() + 1;
        for (int id : majority) {
            Files.deleteIfExists(cluster.node(id).state().resolve("orders"));
            cluster.node(id).restart();
            assertStoredSettings(id);
        }
        assertRestored(majority);
    }

    private void assertRestored(List<Integer> majority) throws Exception {
        openLedgers(majority);
        assertRingSequenceRose(1);
        for (int id : majority) {
            assertEquals(entries + " " + entries, cluster.node(id).shell("ledger:audit"));
            assertEquals(Boolean.toString(hasExpiry()), cluster.node(id).shell("ledger:remembers lasting"));
            acquireLock(id);
            assertHistoryAndModes(id);
        }
        awaitSingleton(majority);
    }

    private void restoreBackupOfRelease() throws Exception {
        cluster.close();
        Path file = Files.createDirectory(directory.resolve("restored")).resolve("corosync.conf");
        String program = System.getProperty("full.dir") + "/bin/carousel";
        String backup = directory.resolve("backup").toString();
        run(List.of(program, "cluster", "restore", backup, "-c", file.toString(), "--name", "node1", "--keep-key"));
        assertEquals(-1, Files.mismatch(directory.resolve("backed-up.key"), file.resolveSibling("authkey")));
        List<String> lines = sharedLines(file);
        assertEquals(
                sharedLines(directory.resolve("backed-up.conf")), lines.subList(0, lines.indexOf("restored {") - 1));
    }

    private static List<String> sharedLines(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.contains("config_version") && !line.contains("keyfile"))
                .toList();
    }

    private void assertRingSequenceRose(int id) throws InterruptedException {
        long sequence = Long.parseLong(awaitMatch(id, "carousel:ring", "Ring +\\d+\\.(\\p{XDigit}+)"), 16);
        assertTrue(sequence > ringSequence, sequence + " after " + ringSequence);
        ringSequence = sequence;
    }

    private void rotateKey(int id) throws IOException {
        cluster.node(id).shell("cluster rotate-key");
        byte[] rotated = Files.readAllBytes(key(id));
        assertFalse(Arrays.equals(clusterKey, rotated), "the key has changed");
        clusterKey = rotated;
    }

    private void deployOrders(int id) throws IOException {
        ordersVersion++;
        // Any header leaves out the bundle's ballast, which would make a sample large.
        Map<String, String> headers = root.equals(directory) ? Map.of() : Map.of("Bundle-Name", "Orders");
        Path jar = OrdersBundle.write(directory.resolve("orders.jar"), ordersVersion + ".0.0", headers);
        cluster.node(id).shell("deploy " + jar);
    }

    private void awaitAdministration(int id) throws InterruptedException {
        awaitMatch(id, "on all 'echo here'", "(node1): here\nnode2: here\nnode3: here");
    }

    private void openLedgers(List<Integer> ids) throws InterruptedException {
        for (int id : ids) {
            awaitMatch(id, "ledger:open", "(\\w+)");
        }
        for (int id : ids) {
            awaitMatch(id, "ledger:open", "^(AVAILABLE)$");
        }
    }

    private void acquireLock(int id) throws IOException {
        long token = Long.parseLong(cluster.node(id).shell("ledger:acquire lock" + id));
        long earlier = Objects.requireNonNullElse(lockTokens.put(id, token), 0L);
        assertTrue(token > earlier, token + " after " + earlier);
    }

    private static boolean hasVotes(NodeProcess node, int votes) throws IOException {
        return node.shell("quorumtool -s")
                .matches("(?s).*Quorate: +Yes.*Expected votes: +" + votes + "\n.*Total votes: +" + votes + "\n.*");
    }

    /** Repeats a command until its output contains the pattern, and returns the first group. */
    private String awaitMatch(int id, String command, String pattern) throws InterruptedException {
        StringBuilder group = new StringBuilder();
        Await.until("\"" + command + "\" on node " + id + " prints " + pattern, () -> {
            String output = cluster.node(id).shell(command);
            Matcher matcher = Pattern.compile(pattern).matcher(output);
            assertTrue(matcher.find(), output);
            group.append(matcher.group(1));
            return true;
        });
        return group.toString();
    }

    private String run(List<String> command) throws IOException, InterruptedException {
        ProgramRun run = ProgramRun.of(directory, command);
        assertEquals(0, run.status(), run::toString);
        return run.output();
    }

    private Path configuration(int id) {
        return directory.resolve("etc" + id + "/corosync.conf");
    }

    private Path key(int id) {
        return configuration(id).resolveSibling("authkey");
    }
}
