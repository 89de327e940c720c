package carousel.config.internal.grammar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ReloadPlan;
import carousel.config.internal.ReaderFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the names, types, defaults and reload behaviour in docs/configuration-keys.md against the reader. */
class ConfigurationKeysPageTest {
    private static final Path PAGE = Path.of("../../docs/configuration-keys.md");
    private static final Pattern HEADING = Pattern.compile("#{2,3} ((?!knet$)[a-z.]+)");
    private static final Pattern ROW =
            Pattern.compile("\\| `(\\w+)`[^|]* \\| (\\w+) \\| ([^|]+) \\| (yes|restart|rejected) \\|.*");

    /** These sections are described on the pages of their features. */
    private static final Pattern OTHER_PAGES = Pattern.compile("(sam|satellites|maglev)(\\..*)?");

    /** These keys do not show in the typed settings of the test cluster, so their defaults are not checked. */
    private static final Pattern UNTYPED = Pattern.compile("(resources|nozzle)\\..*"
            + "|totem\\.(cluster_uuid|config_version|corosync_release|extra_sections|clear_node_high_bit|version)"
            + "|totem\\.(failure_detection|quarantine_time|token_parking|track_host_names)"
            + "|totem\\.(ip_version|key|interface\\.(linknumber|mcastaddr|broadcast|ttl))");

    /** The reader passes on a new value of these keys, but the bundle that uses it reads it only at startup. */
    private static final Pattern READ_AT_STARTUP = Pattern.compile("resources\\.watchdog_.*"
            + "|quorum\\.(wait_for_all|last_man_standing.*|auto_tie_breaker.*|allow_downscale|expected_votes_tracking)"
            + "|totem\\.(clear_node_high_bit|interface\\.(mcastaddr|broadcast|ttl))");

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
            transport=udpu ip_version=ipv4 netmtu=1400 corosync_release=3.1.7 link_mode=active failure_detection=corosync
            crypto_cipher=aes128 crypto_hash=sha1 crypto_model=openssl knet_compression_model=zlib
            consensus=5000 linknumber=0 knet_transport=sctp mcastaddr=239.1.1.1 ring0_addr=10.0.0.9
            provider=corosync_votequorum auto_tie_breaker_node=highest wait_for_all=1
            logfile_priority=err syslog_priority=err syslog_facility=local0 timestamp=off
            priority=min move_to_root_cgroup=no qb_ipc_type=shm""");

    private static final Map<String, String> OPPOSITES = pairs("yes=no no=yes on=off off=on");

    /** One row of a table. */
    record Row(String section, String key, String type, String defaultValue, String reload) {
        String path() {
            return section + "." + key;
        }

        boolean hasLiteralDefault() {
            return defaultValue.matches("`[^`]+`|[0-9.]+");
        }

        String literalDefault() {
            return defaultValue.replace("`", "");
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

    static List<Row> rows() throws IOException {
        List<Row> rows = new ArrayList<>();
        String section = "";
        for (String line : Files.readAllLines(PAGE)) {
            Matcher heading = HEADING.matcher(line);
            Matcher row = ROW.matcher(line);
            if (heading.matches()) {
                section = heading.group(1);
            } else if (line.startsWith("The subsections `resources.system.memory_used`")) {
                section = "resources.system.memory_used";
            } else if (row.matches()) {
                rows.add(new Row(section, row.group(1), row.group(2), row.group(3), row.group(4)));
            }
        }
        return rows;
    }

    static Stream<Row> rowsWithTypedDefault() throws IOException {
        // The fixture replaces the default of keyfile, so that no test reads the machine's key.
        return rows().stream().filter(row -> row.hasLiteralDefault() && isTyped(row) && !row.key.equals("keyfile"));
    }

    @Test
    void everyKnownKeyHasARowOrIsMentioned() throws IOException {
        List<String> documented = rows().stream().map(Row::path).toList();
        String prose = String.join(
                "\n",
                Files.readAllLines(PAGE).stream()
                        .filter(line -> !ROW.matcher(line).matches())
                        .toList());
        List<String> missing = new ArrayList<>();
        for (String section : KnownKeys.sections()) {
            for (String key : OTHER_PAGES.matcher(section).matches() ? Set.<String>of() : KnownKeys.keys(section)) {
                String path = (section + "." + key)
                        .replace("ringX", "ring0")
                        .replace("load_15min", "memory_used")
                        .replaceFirst("\\.(logger_subsys|logging_daemon)", "");
                String name = key.startsWith("rrp_") ? "rrp_" : key;
                if (!documented.contains(path)
                        && !Pattern.compile("[`.]" + name + "[`:]")
                                .matcher(prose)
                                .find()) {
                    missing.add(path);
                }
            }
        }
        assertEquals(List.of(), missing);
    }

    @ParameterizedTest
    @MethodSource("rows")
    void keyIsKnownAndHasTheDocumentedType(Row row) {
        assertTrue(KnownKeys.isKey(row.section, row.key), row.path());
        NumberType type = row.path().equals(Dscp.KEY) ? NumberType.U8 : KeyRules.numberType(row.section, row.key);
        assertEquals(row.type, type == null ? "str" : type.name().toLowerCase(Locale.ROOT), row.path());
    }

    @ParameterizedTest
    @MethodSource("rowsWithTypedDefault")
    void onlyTheDocumentedDefaultEqualsOmittingTheKey(Row row) throws Exception {
        String base = base(row);
        List<Object> omitted = settings(fixture.read(base));
        assertEquals(omitted, settings(fixture.read(base + entry(row.path(), row.literalDefault()))), row.path());
        assertNotEquals(omitted, settings(fixture.read(base + entry(row.path(), otherValue(row)))), row.path());
    }

    @Test
    void derivedTimeoutsMatchTheExample() throws Exception {
        Map<String, ?> map = fixture.read(entry("totem.version", "2") + NODES).map();
        String page = Files.readString(PAGE);
        for (String key : List.of("token", "token_retransmit", "hold", "consensus")) {
            String label = key.equals("token") ? "Token timeout" : "`" + key + "`";
            String row = "(?m)^\\| " + label + " \\|[^|]+\\| " + map.get("runtime.config.totem." + key) + " \\|$";
            assertTrue(Pattern.compile(row).matcher(page).find(), row);
        }
    }

    @ParameterizedTest
    @MethodSource("rows")
    void reloadBehavesAsDocumented(Row row) throws Exception {
        ClusterConfiguration running = fixture.read(base(row));
        Files.writeString(fixture.file(), base(row) + entry(row.path(), otherValue(row)));
        if (row.reload.equals("rejected")) {
            assertThrows(ConfigurationException.class, () -> fixture.reader().reread(running, null), row.path());
            return;
        }
        ReloadPlan plan = fixture.reader().reread(running, null);
        boolean isDeferred = !plan.notices().isEmpty()
                || plan.next().warnings().stream().anyMatch(warning -> warning.contains("takes effect when"))
                || READ_AT_STARTUP.matcher(row.path()).matches();
        assertEquals(row.reload, isDeferred ? "restart" : "yes", row.path());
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
            case "ttl" -> entry("totem.transport", "udp") + entry("totem.cluster_name", "test");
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
            return OTHER_VALUES.getOrDefault(row.key, OPPOSITES.getOrDefault(row.literalDefault(), "500"));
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
                configuration.access());
    }

    private static Map<String, String> pairs(String text) {
        return Stream.of(text.split("\\s+", -1))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }
}
