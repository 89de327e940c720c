package carousel.service.maglev.internal.common.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.diagnosis.Problem;
import carousel.itest.doubles.Seeds;
import carousel.service.maglev.internal.common.control.TestCluster.Node;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a reload, a rolling restart and a full restart give the same keys for the same files. */
class FileAdoptionTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final String DRAINED = "pool.web.backend.10.77.0.11.state";

    enum Way {
        RELOAD,
        ROLLING_RESTART,
        FULL_RESTART
    }

    private final TestCluster cluster = started(fileWith());

    private static TestCluster started(Map<String, String> file) {
        TestCluster cluster = new TestCluster();
        cluster.quorum = 2;
        IDS.forEach(id -> cluster.add(id, file));
        cluster.loop.advanceMillis(1000);
        return cluster;
    }

    private static void stop(TestCluster cluster, int id) {
        cluster.network.crash(id);
        Objects.requireNonNull(cluster.nodes.remove(id)).balancer.stop();
        cluster.loop.advanceMillis(500);
    }

    /** Like a real node, it first forms a ring of its own. */
    private static void start(TestCluster cluster, int id, Map<String, String> file) {
        cluster.network.restart(id);
        cluster.network.partition(Set.of(id));
        cluster.add(id, file);
        cluster.loop.advanceMillis(500);
        cluster.network.heal();
        cluster.loop.advanceMillis(2000);
    }

    private static void apply(TestCluster cluster, Way way, Map<String, String> file, List<Integer> order) {
        if (way == Way.FULL_RESTART) {
            order.forEach(id -> stop(cluster, id));
        }
        for (int id : order) {
            if (way == Way.RELOAD) {
                cluster.node(id).reload(file);
                cluster.loop.advanceMillis(id == 2 ? 150 : 0); // One node has a slow disk.
                continue;
            }
            if (way == Way.ROLLING_RESTART) {
                stop(cluster, id);
            }
            start(cluster, id, file);
        }
        cluster.loop.advanceMillis(2000);
    }

    private static Map<String, String> fileWith(String... pairs) {
        Map<String, String> file = TestCluster.keys();
        file.put("table_size", "251");
        for (int i = 0; i < pairs.length; i += 2) {
            file.put(pairs[i], pairs[i + 1]);
        }
        return file;
    }

    private static void assertRuns(TestCluster cluster, Map<String, String> keys) {
        cluster.nodes.values().forEach(node -> assertEquals(keys, node.running()));
    }

    private void change(BackendChange change) {
        var _ = cluster.node(1).balancer.change(change);
        cluster.loop.advanceMillis(500);
    }

    private static List<String> problems(Node node) {
        return node.balancer.fileAdoption().problems().stream()
                .map(Problem::message)
                .toList();
    }

    @Test
    @Tag("long")
    void allWaysGiveTheSameResultForRandomEditsAndRunTimeChanges() {
        for (int seed : Seeds.range(0, 8)) {
            List<List<Map<String, String>>> results =
                    Stream.of(Way.values()).map(way -> play(seed, way)).toList();
            assertEquals(results.get(0), results.get(1), "rolling restarts, seed " + seed);
            assertEquals(results.get(0), results.get(2), "full restarts, seed " + seed);
        }
    }

    private static List<Map<String, String>> play(int seed, Way way) {
        Random random = new Random(seed);
        TestCluster cluster = started(randomFile(random));
        List<Map<String, String>> results = new ArrayList<>();
        for (int round = 0; round < 4; round++) {
            Node node = cluster.node(1 + random.nextInt(3));
            switch (random.nextInt(6)) {
                case 0 -> node.set("pool.web.backend.10.77.0." + (11 + random.nextInt(4)) + ".state", "draining");
                case 1 -> node.set("pool.web.backend.10.77.0." + (11 + random.nextInt(4)) + ".weight", "7");
                case 2 -> node.set("mtu", "1300");
                case 3 -> node.set("vip.web.port", "81");
                default -> {}
            }
            cluster.loop.advanceMillis(1000);
            Map<String, String> file = randomFile(random);
            List<Integer> order = new ArrayList<>(IDS);
            Collections.shuffle(order, random);
            apply(cluster, way, file, order);
            Map<String, String> running = cluster.node(1).running();
            assertRuns(cluster, running);
            file.forEach((key, value) -> assertTrue(
                    key.endsWith(".weight") || value.equals(running.get(key)), way + ", seed " + seed + ": " + key));
            results.add(running);
        }
        return results;
    }

    private static Map<String, String> randomFile(Random random) {
        Map<String, String> file = fileWith("vip.web.port", "8" + 2 * random.nextInt(2));
        file.put("pool.web.backends", "10.77.0.12 10.77.0." + (11 + 2 * random.nextInt(2)));
        file.put("floating." + (random.nextBoolean() ? "a" : "b") + ".addr", "192.0.2." + (20 + random.nextInt(2)));
        if (random.nextBoolean()) {
            file.put("mtu", "14" + random.nextInt(2) + "0");
        }
        if (random.nextBoolean()) {
            file.put("pool.web.backend.10.77.0.12.weight", Integer.toString(2 + random.nextInt(2)));
        }
        return file;
    }

    @ParameterizedTest
    @EnumSource
    void drainStaysUntilTheFileRemovesItsBackend(Way way) {
        change(BackendChange.drain("10.77.0.11"));
        apply(cluster, way, fileWith("mtu", "1400"), IDS);
        assertRuns(cluster, fileWith("mtu", "1400", DRAINED, "draining"));
        assertEquals(List.of(), problems(cluster.node(2)));
        Map<String, String> smaller = fileWith("pool.web.backends", "10.77.0.12");
        apply(cluster, way, smaller, IDS);
        assertRuns(cluster, smaller);
    }

    @ParameterizedTest
    @EnumSource
    void overriddenKeyReturnsToTheFileAndAnAddedOneStays(Way way) {
        cluster.node(1).set("vip.web.port", "81");
        cluster.node(1).set("mtu", "1300");
        cluster.loop.advanceMillis(10_000);
        assertEquals(
                List.of(
                        "The load balancer does not run the values that corosync.conf gives to maglev.vip.web.port.",
                        "The load balancer has keys that corosync.conf lacks: maglev.mtu."),
                problems(cluster.node(2)));
        apply(cluster, way, fileWith(), IDS);
        assertRuns(cluster, fileWith("mtu", "1300"));
    }

    @Test
    void earlierFileAndItsProgramsRunUntilAllFilesAgree() {
        Map<String, String> before =
                fileWith("check.old.type", "command", "floating.a.check", "old", "command.old", "true");
        Map<String, String> after =
                fileWith("check.new.type", "command", "floating.a.check", "new", "command.new", "true");
        apply(cluster, Way.RELOAD, before, IDS);
        apply(cluster, Way.ROLLING_RESTART, after, List.of(3, 2));
        assertEquals("old", cluster.node(3).running().get("floating.a.check"));
        assertEquals("true", cluster.node(3).programs.get("maglev.command.old"));
        assertTrue(problems(cluster.node(3)).get(0).contains("maglev.floating.a.check"));

        apply(cluster, Way.ROLLING_RESTART, after, List.of(1));
        assertEquals("new", cluster.node(3).running().get("floating.a.check"));
        assertNull(cluster.node(3).programs.get("maglev.command.old"));
        assertEquals(List.of(), problems(cluster.node(3)));
    }

    @Test
    void reinstalledNodesRemoveWhatTheirFileLacksAndKeepADrain() {
        apply(cluster, Way.RELOAD, fileWith("floating.old.addr", "192.0.2.20"), IDS);
        change(BackendChange.drain("10.77.0.11"));
        for (int id : IDS) {
            stop(cluster, id);
            cluster.disks.remove(id);
            start(cluster, id, fileWith());
        }
        assertRuns(cluster, fileWith(DRAINED, "draining"));
    }

    @Test
    void newestStoredChangesWinAlthoughAnOutdatedNodeStartsFirst() {
        change(BackendChange.drain("10.77.0.12"));
        stop(cluster, 3);
        change(BackendChange.enable("10.77.0.12"));
        change(BackendChange.drain("10.77.0.11"));
        List.of(1, 2).forEach(id -> stop(cluster, id));
        List.of(3, 2, 1).forEach(id -> start(cluster, id, fileWith()));
        assertRuns(cluster, fileWith(DRAINED, "draining"));
    }

    @Test
    void keyOfOneReloadedFileEndsWhenThatNodeRestartsWithoutIt() {
        cluster.node(1).reload(fileWith("mtu", "1400"));
        cluster.loop.advanceMillis(2000);
        assertRuns(cluster, fileWith("mtu", "1400"));
        apply(cluster, Way.ROLLING_RESTART, fileWith(), List.of(1));
        assertRuns(cluster, fileWith());
    }

    @Test
    void nodeWithoutQuorumDoesNotImposeItsFile() {
        stop(cluster, 3);
        start(cluster, 3, fileWith("mtu", "1400"));
        cluster.network.partition(Set.of(3));
        cluster.loop.advanceMillis(10_000);
        cluster.network.heal();
        cluster.loop.advanceMillis(2000);
        assertRuns(cluster, fileWith());
    }

    @Test
    void reloadKeepsAConfigurationThatOnlyCmapHas() {
        TestCluster plain = started(Map.of());
        fileWith().forEach(plain.node(1)::set);
        plain.loop.advanceMillis(1000);
        plain.node(2).set("mtu", "1400");
        plain.loop.advanceMillis(2000);
        Map<String, String> before = plain.node(1).running();
        apply(plain, Way.RELOAD, Map.of(), IDS);
        assertEquals("192.0.2.10", before.get("vip.web.addr"));
        assertEquals(before, plain.node(1).running());
    }

    @Test
    void removingTheSectionEndsTheRunTimeChanges() {
        change(BackendChange.drain("10.77.0.11"));
        apply(cluster, Way.RELOAD, Map.of(), IDS);
        assertRuns(cluster, Map.of());
        assertEquals(0, Objects.requireNonNull(cluster.disks.get(1)).length);
    }

    @Test
    void damagedStoredChangesAreIgnored() {
        change(BackendChange.drain("10.77.0.11"));
        IDS.forEach(id -> stop(cluster, id));
        cluster.disks.replaceAll((id, bytes) -> Arrays.copyOf(bytes, bytes.length / 2));
        IDS.forEach(id -> start(cluster, id, fileWith()));
        assertRuns(cluster, fileWith());
    }
}
