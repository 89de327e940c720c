package carousel.config.internal.grammar;

import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.text.value.Booleans;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The types and allowed values of the keys that the parser validates, by section (config reference 2 and 4). */
public final class KeyRules {
    /** The allowed values of a key, and the error message for any other value. */
    private record AllowedValues(List<String> allowed, String errorMessage) {}

    private static final Map<String, Map<String, NumberType>> TYPES = new HashMap<>();
    private static final Map<String, Map<String, AllowedValues>> ALLOWED_VALUES = new HashMap<>();

    static {
        type(
                "totem",
                NumberType.U32,
                "version nodeid threads token token_coefficient token_warning token_retransmits_before_loss_const"
                        + " token_retransmit hold join send_join consensus merge downcheck fail_recv_const"
                        + " seqno_unchanged_const heartbeat_failures_allowed max_network_delay window_size max_messages"
                        + " miss_count_const netmtu knet_pmtud_interval knet_mtu knet_compression_threshold");
        type("totem", NumberType.U32, "quarantine_time");
        type("totem", NumberType.I32, "knet_compression_level");
        type("totem", NumberType.U64, "config_version");
        type("totem.interface", NumberType.U8, "linknumber ttl knet_link_priority");
        type("totem.interface", NumberType.U16, "mcastport");
        type(
                "totem.interface",
                NumberType.U32,
                "knet_ping_interval knet_ping_timeout knet_ping_precision knet_pong_count");
        type("nodelist.node", NumberType.U32, "nodeid quorum_votes");
        type("quorum", NumberType.U32, "expected_votes votes last_man_standing_window leaving_timeout");
        type(
                "quorum",
                NumberType.U8,
                "two_node wait_for_all auto_tie_breaker last_man_standing allow_downscale expected_votes_tracking");
        type("quorum.device", NumberType.U32, "timeout sync_timeout votes");
        type("quorum.device", NumberType.U8, "master_wins");
        type("resources", NumberType.U32, "watchdog_timeout");
        type("resources.system.memory_used", NumberType.U64, "poll_period");
        type("resources.system.load_15min", NumberType.U64, "poll_period");

        allowedValues("totem", "ip_version", "Invalid ip_version type", "ipv4 ipv6 ipv4-6 ipv6-4");
        // The error message omits gcrypt to match Corosync 3.1.10. Later releases accept gcrypt.
        allowedValues("totem", "crypto_model", "Invalid crypto model. Should be nss or openssl", "nss openssl gcrypt");
        allowedValues(
                "totem",
                "crypto_cipher",
                "Invalid cipher type. Should be none, aes256, aes192 or aes128",
                "none aes256 aes192 aes128");
        allowedValues(
                "totem",
                "crypto_hash",
                "Invalid hash type. Should be none, md5, sha1, sha256, sha384 or sha512",
                "none md5 sha1 sha256 sha384 sha512");
        allowedValues(
                "totem",
                "knet_compression_model",
                "Invalid compression model. Should be zlib, lz4, lz4hc, lzo2, lzma, bzip2 or zstd",
                "zlib lz4 lz4hc lzo2 lzma bzip2 zstd");
        allowedValues(
                "totem",
                "failure_detection",
                "Invalid totem.failure_detection. Should be tolerant, adaptive or corosync",
                "tolerant adaptive corosync");
        allowedValues("totem", "token_parking", "Invalid totem.token_parking. Should be yes or no", "yes no");
        allowedValues("totem", "track_host_names", "Invalid totem.track_host_names. Should be yes or no", "yes no");
        allowedValues("system", "qb_ipc_type", "Invalid system.qb_ipc_type", "native shm socket");
        allowedValues("system", "sched_rr", "Invalid system.sched_rr value", "yes no");
        allowedValues("system", "move_to_root_cgroup", "Invalid system.move_to_root_cgroup", "yes no auto");
        allowedValues("system", "allow_knet_handle_fallback", "Invalid system.allow_knet_handle_fallback", "yes no");
    }

    /** Matches the link or node number at the end of a section path. Rules do not depend on it. */
    private static final Pattern NUMBER = Pattern.compile("\\.[0-9]+$");

    /** Carousel's own booleans in Corosync's sections. They are stored as {@code yes} or {@code no}. */
    private static final Set<String> OWN_BOOLEANS = Set.of("totem.token_parking", "totem.track_host_names");

    private static final long MAX_QUARANTINE_MILLIS = 3_600_000;

    private KeyRules() {}

    private static void type(String section, NumberType type, String keys) {
        for (String key : keys.split(" ", -1)) {
            TYPES.computeIfAbsent(section, _ -> new HashMap<>()).put(key, type);
        }
    }

    private static void allowedValues(String section, String key, String errorMessage, String allowed) {
        ALLOWED_VALUES
                .computeIfAbsent(section, _ -> new HashMap<>())
                .put(key, new AllowedValues(List.of(allowed.split(" ", -1)), errorMessage));
    }

    /** Returns the keys that have rules, by section. */
    static Map<String, Set<String>> names() {
        Map<String, Set<String>> names = new HashMap<>();
        TYPES.forEach((section, keys) ->
                names.computeIfAbsent(section, _ -> new TreeSet<>()).addAll(keys.keySet()));
        ALLOWED_VALUES.forEach((section, keys) ->
                names.computeIfAbsent(section, _ -> new TreeSet<>()).addAll(keys.keySet()));
        return names;
    }

    /** Returns the integer type of a key, or null if the key is a string. */
    static @Nullable NumberType numberType(String section, String key) {
        return TYPES.getOrDefault(section, Map.of()).get(key);
    }

    /** Returns the only values that a string key may have, or an empty list if the parser accepts any. */
    static List<String> allowedValues(String section, String key) {
        AllowedValues values = ALLOWED_VALUES.getOrDefault(section, Map.of()).get(key);
        return values == null ? List.of() : values.allowed;
    }

    /**
     * Validates a value and stores it.
     *
     * @param section the section whose rules apply
     * @param key the key within the section
     * @param path the full cmap key under which the value is stored
     */
    static void store(ConfigurationKeys keys, String section, String key, String path, String value)
            throws InvalidLineException {
        try {
            NumberType type = numberType(section, key);
            if (type != null) {
                keys.putNumber(path, checkRange(path, type.parse(path, value)));
                return;
            }
            AllowedValues allowedValues =
                    ALLOWED_VALUES.getOrDefault(section, Map.of()).get(key);
            String text = OWN_BOOLEANS.contains(path)
                    ? Booleans.parse(value).map(isOn -> isOn ? "yes" : "no").orElse(value)
                    : value;
            if (allowedValues != null && !allowedValues.allowed.contains(text)) {
                throw new InvalidLineException(allowedValues.errorMessage);
            }
            if (path.equals(Dscp.KEY)) {
                keys.putNumber(path, new CmapValue.IntegerValue(CmapType.UINT8, Dscp.of(value)));
                return;
            }
            if (path.equals(Release.KEY)) {
                Release.check(value);
            }
            keys.putText(path, text);
        } catch (InvalidLineException e) {
            keys.markRejected(path);
            throw e;
        }
    }

    private static CmapValue.IntegerValue checkRange(String path, CmapValue.IntegerValue value)
            throws InvalidLineException {
        if (path.equals("totem.quarantine_time") && value.number() > MAX_QUARANTINE_MILLIS) {
            throw new InvalidLineException("Value of key \"" + path + "\" is expected to be integer in range (0.."
                    + MAX_QUARANTINE_MILLIS + "), but \"" + value + "\" was given");
        }
        return value;
    }

    /**
     * Validates and stores a value that a client has written to cmap. A null value removes the key.
     *
     * @param path the full cmap key
     */
    public static void set(ConfigurationKeys keys, String path, @Nullable CmapValue value) throws InvalidLineException {
        if (value == null) {
            keys.remove(path);
            return;
        }
        int dot = path.lastIndexOf('.');
        String section = NUMBER.matcher(path.substring(0, Math.max(dot, 0))).replaceFirst("");
        String key = path.substring(dot + 1);
        if (value instanceof CmapValue.IntegerValue number && numberType(section, key) == null) {
            keys.putNumber(path, number);
        } else if (value instanceof CmapValue.BinaryValue) {
            throw new InvalidLineException("Value of key \"" + path + "\" is binary, expected a string or a number");
        } else {
            store(keys, section, key, path, value.toString());
        }
    }
}
