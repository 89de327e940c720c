package carousel.config.internal;

import static carousel.config.internal.Verdicts.node;
import static carousel.config.internal.Verdicts.nodelist;
import static carousel.config.internal.Verdicts.totem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.config.internal.host.LocalHostSystem;
import carousel.config.internal.reload.FileDifferences;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeReferencesTest {
    private static final String LOCAL = node("here", 1, "ring0_addr: 10.0.0.1");
    private static final String DB2 = node("db2.example.com", 2, "ring0_addr: 10.0.0.2");
    private static final String DB3 = node("db3", 3, "ring0_addr: 10.0.0.3");

    @TempDir
    Path directory;

    private ReaderFixture fixture;

    @BeforeEach
    void setUp() throws Exception {
        fixture = new ReaderFixture(directory);
    }

    private static String maglev(String... lines) {
        return "maglev {\n" + String.join("\n", lines) + "\n}\n";
    }

    private static Map<String, String> maglevKeys(Map<String, ?> all) {
        Map<String, String> keys = new TreeMap<>();
        all.forEach((key, value) -> {
            if (key.startsWith("maglev.")) {
                keys.put(key.substring("maglev.".length()), value.toString());
            }
        });
        return keys;
    }

    private static List<?> differencesFromFile(ClusterConfiguration running) throws ConfigurationException {
        return FileDifferences.of(running.keys(), running, FileParser.keysOf(running.file(), new LocalHostSystem()));
    }

    @Test
    void replacesNamesWithIdsInKeysAndCmap() throws Exception {
        ClusterConfiguration running = fixture.read(totem()
                + nodelist(LOCAL, DB2, DB3)
                + maglev(
                        "floating.web.priority.db2.example.com: 0",
                        "floating.web.preempt_nodes: db3, 1",
                        "tunnel.db3: 10.9.0.3",
                        "tunnel6 {\ndb3: fd00::3\n}")
                + "satellites {\nrack.parents: db3 db2.example.com\n}\n");

        Map<String, String> expected = Map.of(
                "floating.web.priority.2", "0",
                "floating.web.preempt_nodes", "3 1",
                "tunnel.3", "10.9.0.3",
                "tunnel6.3", "fd00::3");
        assertEquals(expected, maglevKeys(running.keys()));
        assertEquals(expected, maglevKeys(running.map()));
        assertEquals("3 2", running.keys().get("satellites.rack.parents"));
        assertEquals(List.of(), differencesFromFile(running));
    }

    @Test
    void exclusionFollowsANodeThatJoinsAgainWithAnotherId() throws Exception {
        String section = maglev("floating.web.priority.db3: 0", "floating.web.preempt_nodes: db3 2");
        ClusterConfiguration running = fixture.read(totem() + nodelist(LOCAL, DB2, DB3) + section);

        Files.writeString(running.file(), totem() + nodelist(LOCAL, DB2) + section);
        running = fixture.reader().reread(running, null).next();
        Map<String, String> stale = Map.of("floating.web.priority.db3", "0", "floating.web.preempt_nodes", "db3 2");
        assertEquals(stale, maglevKeys(running.keys()));
        assertEquals(Map.of("floating.web.preempt_nodes", "2"), maglevKeys(running.map()));
        assertEquals(List.of(), differencesFromFile(running));
        ClusterConfiguration changed = fixture.reader()
                .change(running, null, "totem.token", CmapValue.unsigned32(5000))
                .next();
        assertEquals(stale, maglevKeys(changed.keys()));

        Files.writeString(
                running.file(), totem() + nodelist(LOCAL, DB2, node("db3", 4, "ring0_addr: 10.0.0.9")) + section);
        assertEquals(
                Map.of("floating.web.priority.4", "0", "floating.web.preempt_nodes", "4 2"),
                maglevKeys(fixture.reader().reread(running, null).next().keys()));
    }

    @Test
    void rejectsTwoValuesForOneNode() throws Exception {
        String head = totem() + nodelist(LOCAL, DB3);
        String byName = "floating.web.priority.db3: 0";
        assertEquals(
                Map.of("floating.web.priority.3", "0"),
                maglevKeys(fixture.read(head + maglev(byName, "floating.web.priority.3: 0"))
                        .keys()));

        String message = String.valueOf(assertThrows(
                        ConfigurationException.class,
                        () -> fixture.read(head + maglev(byName, "floating.web.priority.3: 200")))
                .getMessage());
        assertTrue(message.contains("priority.db3 and maglev.floating.web.priority.3 refer to the same node"), message);
    }

    @Test
    void numberIsAnIdEvenIfAnotherNodeHasThatName() throws Exception {
        ClusterConfiguration running = fixture.read(
                totem() + nodelist(LOCAL, node("3", 2, "ring0_addr: 10.0.0.2"), DB3) + maglev("tunnel.3: 10.9.0.3"));

        assertEquals(Map.of("tunnel.3", "10.9.0.3"), maglevKeys(running.keys()));
        assertTrue(
                running.warnings().stream().anyMatch(warning -> warning.contains("id 3, not to the node 3 (id 2)")),
                running.warnings()::toString);
    }
}
