package carousel.config.internal.grammar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.totem.FailoverSettings;
import carousel.config.internal.ReaderFixture;
import carousel.config.internal.grammar.ConfigurationKeysPageTest.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the documented keys that {@link ConfigurationKeysPageTest} leaves out: those on the pages of features, and the
 * defaults that have an effect only in particular clusters.
 */
class FeatureKeysPagesTest {
    private static final String NODE =
            "nodelist {\n node {\n name: here\n nodeid: 1\n ring0_addr: both\n ring1_addr: 10.0.1.1\n }\n}\n";
    private static final String TOTEM = "totem {\n version: 2\n KEY\n}\n" + NODE;

    /** A file in which a key has an effect when it replaces the word KEY, and a value other than the default. */
    private record Example(String file, String otherValue) {}

    private static final Map<String, Example> EXAMPLES = Map.of(
            "totem.ip_version", new Example(TOTEM, "ipv4"),
            "totem.track_host_names", new Example(TOTEM, "no"),
            "totem.corosync_release", new Example(TOTEM, "3.1.11"),
            "totem.interface.linknumber",
                    new Example(TOTEM.replace("KEY", "interface {\n KEY\n mcastport: 9\n }"), "1"),
            "totem.interface.broadcast", new Example(TOTEM.replace("KEY", "interface {\n KEY\n }"), "yes"),
            "totem.clear_node_high_bit",
                    new Example(
                            TOTEM.replace("KEY", "transport: udpu\n KEY")
                                    .replace(" nodeid: 1\n", "")
                                    .replace("both\n ring1_addr: 10.0.1.1", "192.0.2.1"),
                            "yes"));

    /** The defaults that other bundles supply. A class {@code KeysPageTest} in that bundle checks each of them. */
    private static final Set<String> OF_OTHER_BUNDLES = Set.of(
            "resources.watchdog_timeout",
            "resources.system.memory_used.poll_period",
            "nozzle.macaddr",
            "totem.interface.ttl",
            "totem.config_version",
            "totem.failure_detection",
            "totem.token_parking");

    @TempDir
    Path directory;

    private ReaderFixture fixture;

    @BeforeEach
    void setUp() throws IOException {
        fixture = new ReaderFixture(directory);
        fixture.host.name("both", "10.0.0.1", "fd00::1");
        Files.write(fixture.authkey(), ReaderFixture.key(256));
    }

    @Test
    void everyRemainingDefaultIsChecked() throws Exception {
        List<Row> rows = new ArrayList<>(ConfigurationKeysPageTest.rows());
        rows.removeAll(ConfigurationKeysPageTest.rowsWithTypedDefault().toList());
        // The fixture replaces the default of keyfile, so that no test reads the machine's key.
        rows.removeIf(row -> !row.hasLiteralDefault()
                || OF_OTHER_BUNDLES.contains(row.path())
                || row.key().equals("keyfile"));
        for (Row row : rows) {
            if (row.key().equals("quarantine_time")) {
                assertEquals(Long.toString(FailoverSettings.DEFAULT_QUARANTINE_MILLIS), row.literalDefault());
                continue;
            }
            Example example =
                    Objects.requireNonNull(EXAMPLES.get(row.path()), "No test checks the default of " + row.path());
            List<Object> omitted = effect(example, "");
            assertEquals(omitted, effect(example, row.key() + ": " + row.literalDefault()), row.path());
            assertNotEquals(omitted, effect(example, row.key() + ": " + example.otherValue()), row.path());
        }
    }

    private List<Object> effect(Example example, String line) throws Exception {
        ClusterConfiguration read = fixture.read(example.file().replace("KEY", line));
        return List.of(read.knet(), read.interfaces(), read.nodes());
    }

    /** The tests of the features' own bundles check the defaults and the valid values. */
    @ParameterizedTest
    @CsvSource({"sam.md, sam.application", "satellites.md, satellites", "satellites.md, satellites.edge"})
    void everyKeyOfAFeatureIsDocumentedAndReachesItAtAReload(String page, String section) throws Exception {
        String text = Files.readString(Path.of("../../docs", page));
        ClusterConfiguration running = fixture.read(TOTEM.replace("KEY", ""));
        assertNotEquals(Set.of(), KnownKeys.keys(section));
        for (String key : KnownKeys.keys(section)) {
            assertTrue(text.contains("`" + key + "`"), page + " lacks the key " + key);
            assertNull(KeyRules.numberType(section, key), key);
            assertReloads(running, section, key);
        }
    }

    @Test
    void aReloadPassesOnTheLoadBalancersKeys() throws Exception {
        ClusterConfiguration running = fixture.read(TOTEM.replace("KEY", ""));
        assertReloads(running, "maglev", "mtu");
        assertReloads(running, "maglev.vip.web", "port");
    }

    private void assertReloads(ClusterConfiguration running, String section, String key) throws Exception {
        String entry = section.replace(".", " {\n") + " {\n" + key + ": 7\n" + section.replaceAll("[^.]+\\.?", "}\n");
        Files.writeString(fixture.file(), TOTEM.replace("KEY", "") + entry);
        ReloadPlan plan = fixture.reader().reread(running, null);
        assertEquals(List.of(), plan.notices(), key);
        assertTrue(
                plan.keys().keySet().stream().anyMatch(path -> path.startsWith(section) && path.endsWith("." + key)),
                key);
    }
}
