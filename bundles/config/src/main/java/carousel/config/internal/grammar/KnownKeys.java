package carousel.config.internal.grammar;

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
     * distributions still ship, and {@code resources.process}, which libsam uses.
     */
    private static final Set<String> IGNORED = Set.of("service", "aisexec", "amf", "event", "resources.process");

    private static final String LOG_TARGETS = "to_stderr to_logfile to_file to_syslog logfile logfile_priority"
            + " syslog_facility syslog_priority syslog_level debug";
    private static final Pattern NUMBERED_ADDRESS = Pattern.compile("ring[0-9]+_addr");
    private static final Map<String, Set<String>> KEYS = new TreeMap<>();

    static {
        section("", "compatibility");
        section(
                "totem",
                "version corosync_release extra_sections cluster_name cluster_uuid config_version transport ip_version ip_dscp link_mode nodeid clear_node_high_bit netmtu threads"
                        + " crypto_model crypto_cipher crypto_hash crypto_type crypto_accept secauth keyfile key"
                        + " token token_warning token_coefficient token_retransmit token_retransmits_before_loss_const hold"
                        + " join send_join consensus merge downcheck fail_recv_const fail_to_recv_const seqno_unchanged_const"
                        + " heartbeat_failures_allowed max_network_delay window_size max_messages miss_count_const"
                        + " block_unlisted_ips cancel_token_hold_on_retransmit failure_detection quarantine_time"
                        + " token_parking track_host_names knet_pmtud_interval knet_mtu knet_compression_model knet_compression_threshold"
                        + " knet_compression_level rrp_mode rrp_token_expired_timeout rrp_problem_count_timeout"
                        + " rrp_problem_count_threshold rrp_problem_count_mcast_threshold rrp_autorecovery_check_timeout"
                        + " vsftype");
        section(
                "totem.interface",
                "linknumber ringnumber bindnetaddr mcastaddr mcastport broadcast ttl knet_link_priority knet_ping_interval"
                        + " knet_ping_timeout knet_ping_precision knet_pong_count knet_transport");
        section("totem.interface.member", "memberaddr");
        section("nodelist", "");
        section("nodelist.node", "nodeid name ringX_addr quorum_votes");
        section(
                "quorum",
                "provider expected_votes votes two_node wait_for_all auto_tie_breaker auto_tie_breaker_node last_man_standing"
                        + " last_man_standing_window allow_downscale expected_votes_tracking leaving_timeout cancel_wait_for_all"
                        + " quorumdev_poll disallowed");
        section("quorum.device", "model votes timeout sync_timeout master_wins");
        section(
                "quorum.device.net",
                "host port tls algorithm tie_breaker connect_timeout force_ip_version keep_active_partition_tie_breaker");
        section(HEURISTICS, "mode timeout sync_timeout interval");
        section("logging", LOG_TARGETS + " timestamp fileline function_name blackbox");
        section("logging.logger_subsys", LOG_TARGETS + " subsys tags");
        section("logging.logging_daemon", LOG_TARGETS + " name subsys");
        section("system", "qb_ipc_type sched_rr priority move_to_root_cgroup allow_knet_handle_fallback state_dir");
        section("uidgid", "uid gid");
        section("resources", "watchdog_device watchdog_timeout");
        section("resources.system", "");
        section("resources.system.memory_used", "max recovery poll_period");
        section("resources.system.load_15min", "max recovery poll_period");
        section("sam", "");
        section(
                APPLICATION,
                "name command class arguments class_path java_options working_dir health interval start_timeout recovery quorum cmap"
                        + " warn_signal stop_timeout restart_delay restart_max_delay restart_settling restart_limit"
                        + " final_statuses spare user group singleton folder restart_pause restart_longest_pause"
                        + " unit memory_max tasks_max");
        section(ENVIRONMENT, "");
        section("satellites", "secretfile certfile keyfile cafile rebalance rebalance_delay rebalance_rate");
        section(SATELLITE, "nodeid address port count parents cmap_read cmap_write");
        section(MAGLEV, "");
        section("nozzle", "name ipaddr ipprefix macaddr");
        section("pload", "count size start");
        section("qb", "ipc_type");
    }

    private KnownKeys() {}

    private static void section(String path, String keys) {
        KEYS.put(path, keys.isEmpty() ? Set.of() : new TreeSet<>(List.of(keys.split(" ", -1))));
    }

    private static String withPlaceholder(String path) {
        return NAMED_SATELLITE.matcher(path).matches() ? SATELLITE : path;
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
