package carousel.config.internal.grammar;

import carousel.config.internal.keys.InterfaceKeys;
import carousel.config.internal.keys.LoggingKeys;
import carousel.config.internal.keys.NodeKeys;
import carousel.config.internal.keys.QuorumKeys;
import carousel.config.internal.keys.SystemKeys;
import carousel.config.internal.keys.TotemKeys;
import carousel.config.internal.keys.UnusedKeys;
import carousel.text.value.KeyTable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The known keys of corosync.conf, by section. A key is known if some version of Corosync, corosync-qdevice, Carousel
 * or a management tool such as pcs uses it. In the names, X stands for a number and NAME for a name that the user
 * chooses.
 */
final class KnownKeys {
    private static final String HEURISTICS = "quorum.device.heuristics";
    private static final String APPLICATION = "sam.application";
    private static final String ENVIRONMENT = APPLICATION + ".environment";
    private static final String SATELLITE = "satellites.NAME";
    private static final Pattern NAMED_SATELLITE = Pattern.compile("satellites\\.[^.]+");

    /** The load balancer's section. Its own parser reports unknown keys and subsections. */
    private static final String MAGLEV = "maglev";

    /**
     * Sections whose values may be commands or secrets. Quotes and {@code #} in these values can be intentional, so
     * they are not reported as mistakes.
     */
    private static final Set<String> COMMANDS = Set.of(HEURISTICS, APPLICATION, ENVIRONMENT, MAGLEV);

    /** Sections in which users may add keys of their own. */
    private static final Set<String> OPEN = Set.of("nodelist.node", HEURISTICS, ENVIRONMENT, MAGLEV);

    /**
     * Sections that are accepted without checking their keys: obsolete ones from Corosync 1 and 2 that Linux
     * distributions still ship, and {@code resources.process}, which libsam uses. The sam bundle checks {@code restored}.
     */
    private static final Set<String> IGNORED =
            Set.of("service", "aisexec", "amf", "event", "resources.process", "restored");

    private static final Pattern NUMBERED_ADDRESS = Pattern.compile("ring[0-9]+_addr");
    private static final Map<String, Set<String>> KEYS = new TreeMap<>();

    /** The keys that the node only stores, because the program of a quorum device reads them, by section. */
    static final Map<String, String> OF_QUORUM_DEVICE = Map.of(
            "quorum.device",
            "master_wins",
            "quorum.device.net",
            "host port tls algorithm tie_breaker connect_timeout force_ip_version keep_active_partition_tie_breaker",
            HEURISTICS,
            "mode timeout sync_timeout interval");

    /** The keys that are left over from earlier Corosync releases, by section. */
    static final Map<String, String> OBSOLETE = Map.of(
            "",
            "compatibility",
            "totem",
            "threads crypto_type crypto_accept fail_to_recv_const vsftype rrp_mode rrp_token_expired_timeout"
                    + " rrp_problem_count_timeout rrp_problem_count_threshold rrp_problem_count_mcast_threshold"
                    + " rrp_autorecovery_check_timeout",
            "quorum",
            "leaving_timeout quorumdev_poll disallowed",
            "logging.logger_subsys",
            "tags",
            "qb",
            "ipc_type");

    /**
     * The keys that other bundles define, by section. They are known even if these bundles are not installed. {@code
     * cnf/generate-reference} fails if this list and the definitions differ.
     */
    static final Map<String, String> OF_OTHER_BUNDLES = Map.of(
            "totem",
            "failure_detection quarantine_time token_parking",
            "totem.interface",
            "ttl",
            "resources",
            "watchdog_device watchdog_timeout",
            "resources.system.memory_used",
            "max recovery poll_period",
            APPLICATION,
            "name command class arguments class_path java_options working_dir health interval start_timeout recovery"
                    + " quorum cmap warn_signal stop_timeout restart_delay restart_max_delay restart_settling"
                    + " restart_limit final_statuses spare user group singleton unit memory_max tasks_max"
                    + " mount_without_watchdog fall disk_timeout disk_reservation accept_risks",
            "satellites",
            "secretfile extra_secretfile certfile keyfile cafile rebalance rebalance_delay rebalance_rate",
            SATELLITE,
            "nodeid address port count parents cmap_read",
            "nozzle",
            "name ipaddr ipprefix macaddr");

    /** The definitions of the keys that this bundle reads. */
    static final List<KeyTable> TABLES = List.of(
            TotemKeys.GENERAL,
            TotemKeys.ENCRYPTION,
            TotemKeys.TIMERS,
            TotemKeys.FLOW_CONTROL,
            TotemKeys.KNET,
            InterfaceKeys.TABLE,
            NodeKeys.TABLE,
            QuorumKeys.TABLE,
            QuorumKeys.DEVICE,
            LoggingKeys.TARGETS,
            LoggingKeys.COMMON,
            LoggingKeys.SUBSECTIONS,
            SystemKeys.TABLE,
            SystemKeys.UIDGID,
            UnusedKeys.TABLE);

    static {
        for (KeyTable table : TABLES) {
            for (String name : table.names()) {
                String path = table.section().isEmpty() ? name : table.section() + "." + name;
                int dot = path.lastIndexOf('.');
                section(path.substring(0, dot)).add(path.substring(dot + 1));
            }
        }
        for (Map<String, String> lists : List.of(OF_QUORUM_DEVICE, OBSOLETE, OF_OTHER_BUNDLES)) {
            for (Map.Entry<String, String> list : lists.entrySet()) {
                section(list.getKey()).addAll(List.of(list.getValue().split(" ", -1)));
            }
        }
        section("logging.logger_subsys").addAll(LoggingKeys.TARGETS.names());
        section("logging.logging_daemon").addAll(LoggingKeys.TARGETS.names());
        section("resources.system.load_15min").addAll(section("resources.system.memory_used"));
        for (String withoutKeys : List.of("nodelist", "resources.system", "sam", ENVIRONMENT, MAGLEV)) {
            KEYS.put(withoutKeys, Set.of());
        }
    }

    private KnownKeys() {}

    private static Set<String> section(String path) {
        return KEYS.computeIfAbsent(path, _ -> new TreeSet<>());
    }

    private static String withPlaceholder(String path) {
        return isSatellite(path) ? SATELLITE : path;
    }

    /** Returns whether the section is a subsection of {@code satellites}. */
    static boolean isSatellite(String path) {
        return NAMED_SATELLITE.matcher(path).matches();
    }

    /** Returns whether the section is known. The empty path, for the top level, is known. */
    static boolean isSection(String path) {
        return KEYS.containsKey(withPlaceholder(path));
    }

    /** Returns whether the section is accepted without checking its keys. */
    static boolean isIgnored(String path) {
        return IGNORED.contains(path) || path.startsWith(MAGLEV + ".");
    }

    /** Returns whether users may add keys of their own to the section. */
    static boolean isOpen(String path) {
        return OPEN.contains(path);
    }

    /** Returns whether quotes and {@code #} can be intentional in the section's values. */
    static boolean hasCommands(String path) {
        return COMMANDS.contains(path);
    }

    static Set<String> keys(String path) {
        return KEYS.getOrDefault(withPlaceholder(path), Set.of());
    }

    static boolean isKey(String path, String key) {
        return keys(path).contains(NUMBERED_ADDRESS.matcher(key).matches() ? "ringX_addr" : key);
    }

    /** Returns the sections in which the key is known. */
    static List<String> sectionsWith(String key) {
        return KEYS.keySet().stream().filter(path -> isKey(path, key)).toList();
    }

    /** Returns the paths of all known sections, except the top level. */
    static List<String> sections() {
        return KEYS.keySet().stream().filter(path -> !path.isEmpty()).toList();
    }
}
