package carousel.administration.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.common.group.PeerReply;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Settings reach the nodes of their group; node 3 is in the group web. */
class SharedSettingsTest extends ThreeNodes {
    @Test
    void groupOverridesAllKeyByKey() throws Exception {
        node(1).initiator.set("web", "orders", Map.of("A", "web"));
        set(2, Map.of("a", "1", "b", "2"));
        awaitSettings("{a=1, b=2}", "{a=1, b=2}", "{a=web, b=2}");
        node(3).initiator.unset("all", "orders", List.of());
        awaitSettings("null", "null", "{A=web}");
    }

    @Test
    void laterChangeWinsDespiteClockSkew() throws Exception {
        node(2).clockMillis = 1_000_000;
        set(2, Map.of("a", "1"));
        set(1, Map.of("a", "2"));
        awaitSettings("{a=2}", "{a=2}", "{a=2}");
    }

    @Test
    void minorityKeepsSettingsAndCatchesUp() throws Exception {
        set(1, Map.of("a", "1", "b", "1"));
        isolate(3);
        restart(3);
        awaitPeers(2, 2, 1);
        assertThrows(AdministrationException.class, () -> set(3, Map.of("c", "3")));
        node(1).initiator.unset("all", "orders", List.of("b"));
        awaitSettings("{a=1}", "{a=1}", "{a=1, b=1}");
        group.heal();
        start(4, FakeNode.KEY);
        awaitSettings("{a=1}", "{a=1}", "{a=1}", "{a=1}");
    }

    @Test
    void quoratePartitionsMergeKeyByKey() throws Exception {
        isolate(3);
        awaitPeers(2, 2, 1);
        node(3).isQuorate = () -> true;
        set(3, Map.of("a", "3", "b", "3"));
        node(1).clockMillis = 2000;
        set(1, Map.of("a", "1"));
        group.heal();
        awaitSettings("{a=1, b=3}", "{a=1, b=3}", "{a=1, b=3}");
    }

    @Test
    void reportsNodeThatCannotSave() throws Exception {
        Files.createDirectory(directory.resolve("node2/.catalogue.tmp"));
        assertEquals(
                List.of(true, false, true),
                set(1, Map.of("a", "1")).replies().values().stream()
                        .map(PeerReply::isDone)
                        .toList());
        awaitSettings("{a=1}", "{a=1}", "{a=1}");
    }

    @Test
    void rejectsOversizedCatalogue() {
        assertThrows(AdministrationException.class, () -> set(1, Map.of("a", "x".repeat(Catalogue.MAX_BYTES))));
    }

    @Test
    void reportsDamagedCatalogue() throws Exception {
        set(1, Map.of("a", "1"));
        Path file = directory.resolve("node1/catalogue");
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 1));
        assertTrue(assertThrows(AdministrationException.class, () -> restart(1))
                .reason()
                .startsWith(file + " cannot be read"));
    }

    private ChangeOutcome set(int initiator, Map<String, String> properties) throws Exception {
        return node(initiator).initiator.set("all", "orders", properties);
    }

    private void awaitSettings(String... expected) throws InterruptedException {
        await(List.of(expected), node -> String.valueOf(node.configurations.get("orders")));
    }
}
