package carousel.service.maglev.internal.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;

/**
 * Recognises configurations that release 0.2.0 rejects. A balancer of that release would keep its previous tables, and
 * so send flows to other backends than the newer balancers do.
 */
public final class EarlierRelease {
    private static final Pattern KNOWN_KEY = Pattern.compile(String.join(
            "|",
            "table_size|hash_key|mtu|gue_port|connections|new_flows_per_second|device|tracer|tracer_port",
            "persistent|interfaces|tunnel6?\\.[0-9]+",
            "vip\\.[^.]+\\.(addr|proto|port|pool|key|conn|frag|icmp_echo)",
            "pool\\.[^.]+\\.(backends|encap|check|slow_start_ms|last_resort|table_size)",
            "pool\\.[^.]+\\.backend\\..+\\.(addr|weight|state|encap)",
            "check\\.[^.]+\\.(type|port|path|interval_ms|timeout_ms|rise|fall)"));

    /** The known values, by the last part of the key. */
    private static final Map<String, Set<String>> KNOWN_VALUES =
            Map.of("encap", Set.of("gre", "ipip", "gue", "gue-header"), "type", Set.of("tcp", "http", "udp", "icmp"));

    private EarlierRelease() {}

    /** Returns a key that release 0.2.0 rejects in a configuration that this release accepts. */
    public static Optional<String> rejectedKey(SortedMap<String, String> keys) {
        for (Map.Entry<String, String> entry : keys.entrySet()) {
            String key = entry.getKey();
            String last = key.substring(key.lastIndexOf('.') + 1);
            Set<String> values = KNOWN_VALUES.get(last);
            if (!KNOWN_KEY.matcher(key).matches() || (values != null && !values.contains(entry.getValue()))) {
                return Optional.of(key);
            }
            for (String backend :
                    last.equals("backends") ? PoolKeys.listedNames(entry.getValue()) : List.<String>of()) {
                String prefix = key.substring(0, key.length() - last.length()) + "backend." + backend + ".";
                SortedMap<String, String> refinements = keys.subMap(prefix, prefix + Character.MAX_VALUE);
                if (!refinements.isEmpty()) {
                    return Optional.of(refinements.firstKey());
                }
            }
        }
        return Optional.empty();
    }
}
