package carousel.service.cmap.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import java.util.List;
import java.util.Set;

/** The keys that clients may not write (services reference 5.2). */
final class WriteProtectedKeys {
    private static final List<String> PREFIXES = List.of(
            "internal_configuration.",
            "runtime.services.",
            "runtime.config.",
            "runtime.totem.",
            "runtime.satellites.",
            "runtime.maglev.",
            "runtime.sam.",
            "uidgid.config.",
            "system.",
            "nodelist.",
            // these keys name programs that run as root
            "maglev.command.");

    private static final Set<String> KEYS = Set.of(
            "totem.crypto_cipher",
            "totem.crypto_hash",
            "totem.crypto_model",
            "totem.keyfile",
            "totem.key",
            "totem.secauth",
            "totem.ip_version",
            "totem.ip_dscp",
            "totem.rrp_mode",
            "totem.transport",
            "totem.cluster_name",
            "totem.netmtu",
            "totem.threads",
            "totem.version",
            "totem.nodeid",
            "totem.clear_node_high_bit",
            "config.reload_in_progress",
            "config.totemconfig_reload_in_progress",
            "quorum.allow_downscale",
            "quorum.wait_for_all",
            "quorum.last_man_standing",
            "quorum.last_man_standing_window",
            "quorum.expected_votes_tracking",
            "quorum.auto_tie_breaker",
            "quorum.auto_tie_breaker_node",
            // this key names a program that runs as root, and clients need not be root
            "maglev.hook");

    private WriteProtectedKeys() {}

    static void check(String key) {
        if (KEYS.contains(key) || KeyValidation.hasPrefix(key, PREFIXES)) {
            throw new CorosyncException(CorosyncStatus.ACCESS, "The key " + key + " is read-only.");
        }
    }
}
