package carousel.config.internal;

import static carousel.config.internal.Verdicts.HOST;
import static carousel.config.internal.Verdicts.node;
import static carousel.config.internal.Verdicts.nodelist;
import static carousel.config.internal.Verdicts.totem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.LogSettings;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.config.FailureDetection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests changes of a single cmap key on a running node. */
class KeyChangeTest {
    private static final String NODES = nodelist(
            node(HOST, 1, "ring0_addr: 10.0.0.1", "ring1_addr: 10.0.1.1"),
            node("b", 2, "ring0_addr: 10.0.0.2", "ring1_addr: 10.0.1.2"));

    @TempDir
    Path directory;

    private ReaderFixture fixture;
    private ClusterConfiguration running;

    @BeforeEach
    void setUp() throws Exception {
        fixture = new ReaderFixture(directory);
        running = fixture.read(totem("token: 2000", "x.y: z") + NODES);
    }

    private ReloadPlan change(String key, @Nullable CmapValue value) throws ConfigurationException {
        return fixture.reader().change(running, null, key, value);
    }

    private String errorOf(String key, CmapValue value) {
        return String.valueOf(assertThrows(ConfigurationException.class, () -> change(key, value))
                .getMessage());
    }

    @Test
    void changingTimeoutUpdatesDerivedTimeouts() throws Exception {
        ReloadPlan change = change("totem.token", CmapValue.unsigned32(5000));
        assertEquals(5000, change.next().totem().tokenMillis());
        assertEquals(6000, change.next().totem().consensusMillis());
        assertTrue(change.totemKeys().containsAll(Set.of("totem.token", "totem.consensus", "totem.hold")));
        assertEquals(CmapValue.unsigned32(5000), change.next().map().get("totem.token"));
        assertEquals(CmapValue.unsigned32(5000), change.next().map().get("runtime.config.totem.token"));
        assertEquals("z", change.next().keys().get("totem.x.y"), "other keys stay");
        assertEquals(List.of(), change.notices());
        assertTrue(change.links().stream().allMatch(link -> link.kind() == ReloadPlan.LinkChange.Kind.SETTINGS));
    }

    @Test
    void convertsNumberToTypeOfKey() throws Exception {
        CmapValue own = CmapValue.unsigned32(4000);
        for (CmapValue value : List.of(
                CmapValue.of("4000"), CmapValue.unsigned16(4000), new CmapValue.IntegerValue(CmapType.INT64, 4000))) {
            assertEquals(own, change("totem.token", value).next().map().get("totem.token"));
        }
        assertEquals(
                CmapValue.unsigned8(1),
                change("quorum.cancel_wait_for_all", CmapValue.unsigned8(1))
                        .next()
                        .map()
                        .get("quorum.cancel_wait_for_all"),
                "a key that the file has no type for");
    }

    @Test
    void rejectsValuesThatAreInvalidInFile() {
        assertEquals(
                "parse error in config: The token timeout parameter (10 ms) may not be less than (30 ms).",
                errorOf("totem.token", CmapValue.unsigned32(10)));
        assertEquals(
                "Value of key \"totem.token\" is expected to be integer in range (0..4294967295), but \"abc\" was given",
                errorOf("totem.token", CmapValue.of("abc")));
        assertEquals(
                "Value of key \"totem.interface.1.knet_link_priority\" is expected to be integer in range (0..255), but"
                        + " \"300\" was given",
                errorOf("totem.interface.1.knet_link_priority", CmapValue.unsigned32(300)));
        assertEquals(
                "Value of key \"totem.foo\" is binary, expected a string or a number",
                errorOf("totem.foo", new CmapValue.BinaryValue(new byte[1])));
        assertFalse(errorOf("logging.debug", CmapValue.of("perhaps")).isEmpty());
        assertEquals(
                "The key quorum.provider cannot be changed at run-time",
                errorOf("quorum.provider", CmapValue.of("corosync_ykd")));
    }

    @Test
    void failoverKeysAppearOnlyWhenSet() throws Exception {
        assertFalse(running.keys().containsKey("totem.failure_detection"));
        assertFalse(running.keys().containsKey("totem.quarantine_time"));
        running = change("totem.failure_detection", CmapValue.of("corosync")).next();
        running =
                change("totem.quarantine_time", CmapValue.unsigned32(3_600_000)).next();
        assertEquals("corosync", running.keys().get("totem.failure_detection"));
        assertEquals("3600000", running.keys().get("totem.quarantine_time"));
        assertEquals(
                "0",
                change("totem.quarantine_time", CmapValue.unsigned32(0))
                        .next()
                        .keys()
                        .get("totem.quarantine_time"));
    }

    @Test
    void fileOfAnEarlierClusterInitKeepsFastTimesUnlessItHasTheKey() throws Exception {
        String comment = "# To change this file on all nodes, run \"carousel cluster edit\".\n\n";

        assertEquals(FailureDetection.COROSYNC, FailureDetection.of(running));
        assertEquals(FailureDetection.ADAPTIVE, FailureDetection.of(fixture.read(comment + totem() + NODES)));
        assertEquals(
                FailureDetection.TOLERANT,
                FailureDetection.of(fixture.read(comment + totem("failure_detection: tolerant") + NODES)));
    }

    @Test
    void rejectsInvalidFailoverKeysInCmapAndFile() {
        assertThrows(ConfigurationException.class, () -> change("totem.failure_detection", CmapValue.of("fast")));
        assertThrows(
                ConfigurationException.class, () -> change("totem.quarantine_time", CmapValue.unsigned32(3_600_001)));
        assertEquals(
                List.of(
                        "parser error: corosync.conf:3: Invalid totem.failure_detection. Should be tolerant, adaptive or corosync",
                        "parser error: corosync.conf:4: Value of key \"totem.quarantine_time\" is expected to be integer"
                                + " in range (0..3600000), but \"3600001\" was given"),
                fixture.problems(totem("failure_detection: fast", "quarantine_time: 3600001") + NODES));
    }

    @Test
    void updatesLinksAndLogging() throws Exception {
        ReloadPlan priority = change("totem.interface.1.knet_link_priority", CmapValue.unsigned8(9));
        assertEquals(9, present(priority.next().interfaces().get(1)).priority());
        assertEquals(List.of(new ReloadPlan.LinkChange(ReloadPlan.LinkChange.Kind.SETTINGS, 2, 1)), priority.links());
        ReloadPlan debug = change("logging.logger_subsys.TOTEM.debug", CmapValue.of("on"));
        assertEquals(LogSettings.Debug.ON, debug.next().logging().of("TOTEM").debug());
        assertTrue(debug.loggingChanged());
        assertEquals(
                7L,
                change("quorum.expected_votes", CmapValue.unsigned32(7))
                        .next()
                        .quorum()
                        .expectedVotes());
    }

    private static <T> T present(@Nullable T value) {
        assertNotNull(value);
        return value;
    }

    @Test
    void removingKeyRestoresDefault() throws Exception {
        ReloadPlan change = change("totem.token", null);
        assertEquals(3000, change.next().totem().tokenMillis());
        assertNull(change.next().map().get("totem.token"));
    }

    /** The file may have changed in the meantime, and the cluster key is not available from the map. */
    @Test
    void doesNotRereadFileOrKey() throws Exception {
        running =
                fixture.read(totem("crypto_cipher: aes256", "crypto_hash: sha256", "key: " + "k".repeat(200)) + NODES);
        Files.writeString(fixture.file(), "nonsense");
        ReloadPlan change = change("totem.token", CmapValue.unsigned32(5000));
        assertFalse(change.cryptoChanged());
        assertNotNull(change.next().knet().crypto());
    }

    @Test
    void reloadRestoresValuesOfFile() throws Exception {
        ReloadPlan set = change("totem.window_size", CmapValue.unsigned32(77));
        ReloadPlan reloaded = fixture.reader().reread(set.next(), null);
        assertEquals(50, reloaded.next().totem().windowSize());
        assertNull(reloaded.next().map().get("totem.window_size"));
    }
}
