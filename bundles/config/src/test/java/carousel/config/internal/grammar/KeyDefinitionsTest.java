package carousel.config.internal.grammar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ReloadPlan;
import carousel.config.internal.ReaderFixture;
import carousel.config.internal.keys.LoggingKeys;
import carousel.config.internal.keys.UnusedKeys;
import carousel.config.internal.reload.ReadOnlyKeys;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the reader honours the defaults and the reload behaviour that the definitions of the keys state. */
class KeyDefinitionsTest {
    /** These keys do not show in the typed settings of the test cluster, so their defaults are not checked. */
    private static final Pattern UNTYPED = Pattern.compile(
            "totem\\.(cluster_uuid|config_version|corosync_release|extra_sections|clear_node_high_bit|version)"
                    + "|totem\\.(track_host_names|large_groups)"
                    + "|totem\\.(ip_version|key|interface\\.(linknumber|mcastaddr|broadcast))");

    /** The reader passes on a new value of these keys, but the bundle that uses it reads it only at startup. */
    private static final Pattern READ_AT_STARTUP = Pattern.compile(
            "quorum\\.(wait_for_all|last_man_standing.*|auto_tie_breaker.*|allow_downscale|expected_votes_tracking)"
                    + "|totem\\.(clear_node_high_bit|interface\\.(mcastaddr|broadcast))");

    private static final String NODES = """
            nodelist {
                node {
                    name: here
                    nodeid: 1
                    ring0_addr: 10.0.0.1
                }
                node {
                    nodeid: 2
                    ring0_addr: 10.0.0.2
                }
                node {
                    nodeid: 3
                    ring0_addr: 10.0.0.3
                }
            }
            """;

    /** Valid values that differ from the default, for the keys for which {@link #otherValue} has no rule. */
    private static final Map<String, String> OTHER_VALUES = pairs("""
            transport=udpu ip_version=ipv4 netmtu=1400 corosync_release=3.1.7 link_mode=active
            crypto_cipher=aes128 crypto_hash=sha1 crypto_model=openssl knet_compression_model=zlib
            consensus=5000 linknumber=0 knet_transport=sctp mcastaddr=239.1.1.1 ring0_addr=10.0.0.9
            provider=corosync_votequorum auto_tie_breaker_node=highest wait_for_all=1
            to_file=yes syslog_level=err logfile_priority=err syslog_priority=err syslog_facility=local0 timestamp=off
            priority=min move_to_root_cgroup=no qb_ipc_type=shm""");

    private static final Map<String, String> OPPOSITES = pairs("yes=no no=yes on=off off=on");

    /** A defined key. The default is empty unless it is a fixed value. */
    record Row(String section, String key, String defaultValue, Key.Reload reload) {
        String path() {
            return section + "." + key;
        }

        boolean hasLiteralDefault() {
            return !defaultValue.isEmpty();
        }
    }

    @TempDir
    Path directory;

    private ReaderFixture fixture;

    @BeforeEach
    void setUp() throws IOException {
        fixture = new ReaderFixture(directory);
        Files.write(fixture.authkey(), ReaderFixture.key(256));
        Files.write(directory.resolve("keyfile"), ReaderFixture.key(128));
    }

    static List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        for (KeyTable table : KnownKeys.TABLES) {
            if (table == UnusedKeys.TABLE || table == LoggingKeys.SUBSECTIONS) {
                continue;
            }
            for (Key key : table.keys()) {
                rows.add(new Row(
                        table.section(),
                        table.nameOf(key).replace("ringX", "ring0"),
                        key.defaultInWords().isEmpty() ? key.defaultValue() : "",
                        ReadOnlyKeys.contains(key.name()) ? Key.Reload.RESTART : key.reload()));
            }
        }
        return rows;
    }

    static Stream<Row> rowsWithTypedDefault() {
        // The fixture replaces the default of keyfile, so that no test reads the machine's key.
        return rows().stream().filter(row -> row.hasLiteralDefault() && isTyped(row) && !row.key.equals("keyfile"));
    }

    @ParameterizedTest
    @MethodSource("rowsWithTypedDefault")
    void onlyTheDefinedDefaultEqualsOmittingTheKey(Row row) throws Exception {
        String base = base(row);
        List<Object> omitted = settings(fixture.read(base));
        assertEquals(omitted, settings(fixture.read(base + entry(row.path(), row.defaultValue))), row.path());
        assertNotEquals(omitted, settings(fixture.read(base + entry(row.path(), otherValue(row)))), row.path());
    }

    @Test
    void derivesTheTimeoutsOfThreeNodes() throws Exception {
        Map<String, ?> map = fixture.read(entry("totem.version", "2") + NODES).map();
        assertEquals(
                List.of("3650", "869", "685", "4380"),
                Stream.of("token", "token_retransmit", "hold", "consensus")
                        .map(key -> String.valueOf(map.get("runtime.config.totem." + key)))
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void reloadBehavesAsDefined(Row row) throws Exception {
        ClusterConfiguration running = fixture.read(base(row));
        Files.writeString(fixture.file(), base(row) + entry(row.path(), otherValue(row)));
        if (row.reload == Key.Reload.REJECTED) {
            assertThrows(ConfigurationException.class, () -> fixture.reader().reread(running, null), row.path());
            return;
        }
        ReloadPlan plan = fixture.reader().reread(running, null);
        boolean isDeferred = !plan.notices().isEmpty()
                || plan.next().warnings().stream().anyMatch(warning -> warning.contains("takes effect when"))
                || READ_AT_STARTUP.matcher(row.path()).matches();
        assertEquals(row.reload, isDeferred ? Key.Reload.RESTART : Key.Reload.YES, row.path());
        if (!isDeferred && isTyped(row)) {
            assertNotEquals(settings(running), settings(plan.next()), row.path());
        }
    }

    private static boolean isTyped(Row row) {
        return !UNTYPED.matcher(row.path()).matches();
    }

    /** Returns a minimal file, with the keys without which the row's key would be invalid or have no effect. */
    private static String base(Row row) {
        String prerequisite = switch (row.key) {
            case "crypto_cipher", "crypto_model", "keyfile" -> entry("totem.crypto_hash", "sha256");
            case "knet_compression_threshold", "knet_compression_level" -> entry("totem.knet_compression_model", "lz4");
            default -> row.section.equals("quorum.device") ? entry("quorum.device.model", "net") : "";
        };
        return entry("totem.version", "2") + NODES + prerequisite;
    }

    private String otherValue(Row row) {
        if (row.key.equals("keyfile") || row.key.equals("logfile")) {
            return directory.resolve(row.key).toString();
        }
        if (row.key.equals("name") && row.section.equals("nodelist.node")) {
            return "here.example";
        }
        if (row.key.equals("linknumber") || !row.defaultValue.matches("[0-9]+") || row.key.equals("netmtu")) {
            return OTHER_VALUES.getOrDefault(row.key, OPPOSITES.getOrDefault(row.defaultValue, "500"));
        }
        return Long.toString(Long.parseLong(row.defaultValue) + 1);
    }

    /** Returns the sections that set one key. A repeated section adds to the first one. */
    private static String entry(String path, String value) {
        int dot = path.indexOf('.');
        return dot < 0
                ? path + ": " + value + "\n"
                : path.substring(0, dot) + " {\n" + entry(path.substring(dot + 1), value) + "}\n";
    }

    private static List<Object> settings(ClusterConfiguration configuration) {
        return List.of(
                configuration.totem(),
                configuration.knet(),
                configuration.interfaces(),
                configuration.nodes(),
                configuration.system(),
                configuration.logging(),
                configuration.quorum(),
                configuration.access(),
                configuration.witnessIds());
    }

    private static Map<String, String> pairs(String text) {
        return Stream.of(text.split("\\s+", -1))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }
}
