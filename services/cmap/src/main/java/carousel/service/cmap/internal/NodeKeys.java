package carousel.service.cmap.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.config.AddressText;
import carousel.api.service.NodeControl;
import carousel.api.totem.TotemSettings;
import carousel.text.SecretValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Maintains the keys of a running node: its configuration, the ring members and its services (services reference 5.4).
 * Use it on the event loop only.
 */
final class NodeKeys {
    static final String DUMP_STATE = "runtime.blackbox.dump_state";
    static final String DUMP_FLIGHT_DATA = "runtime.blackbox.dump_flight_data";
    static final String FORCE_GATHER = "runtime.force_gather";

    private static final String MEMBERS = "runtime.members.";
    private static final String FAILOVER = "runtime.totem.failover_ms";
    private static final String SERVICES = "internal_configuration.service.";
    private static final int COROSYNC_SERVICES = 8;

    /** The variables of supervised applications hold their passwords, which the clients of cmap must not read. */
    private static final Predicate<String> IS_SECRET =
            Pattern.compile("sam\\.(.*\\.)?environment\\..*").asMatchPredicate();

    private final Icmap map;

    /** The keys written from the configuration, so that stale ones can be deleted when the node restarts. */
    private final Set<String> configurationKeys = new HashSet<>();

    private final Map<Integer, String> addresses = new HashMap<>();
    private final Map<Integer, Long> joins = new HashMap<>();
    private final Set<Integer> joined = new HashSet<>();

    NodeKeys(Icmap map) {
        this.map = map;
    }

    /** Writes the keys when the node starts, and deletes those left from its previous run. */
    void attached(NodeControl node) {
        ClusterConfiguration configuration = node.configuration();
        configurationKeys.stream()
                .filter(key -> !configuration.map().containsKey(key))
                .forEach(map::delete);
        configurationKeys.clear();
        configurationKeys.addAll(configuration.map().keySet());
        map.deleteAll(MEMBERS);
        map.deleteAll(SERVICES);
        joins.clear();
        joined.clear();
        Map<String, CmapValue> values = new TreeMap<>(configuration.map());
        values.keySet().removeIf(IS_SECRET);
        values.replaceAll(NodeKeys::withoutPasswords);
        for (String trigger : List.of(DUMP_STATE, DUMP_FLIGHT_DATA, FORCE_GATHER)) {
            values.put(trigger, CmapValue.of("no"));
        }
        map.setAll(values);
        recordAddresses(configuration);
    }

    /** Hides the passwords in commands and health checks, because support reports list all of cmap. */
    private static CmapValue withoutPasswords(String key, CmapValue value) {
        return (key.startsWith("sam.") || key.startsWith("maglev.command."))
                        && value instanceof CmapValue.StringValue(String text)
                ? CmapValue.of(SecretValues.hide(key, text))
                : value;
    }

    private void recordAddresses(ClusterConfiguration configuration) {
        for (NodeConfiguration node : configuration.nodes()) {
            StringBuilder text = new StringBuilder();
            // Corosync's value also ends with a space.
            node.addresses()
                    .forEach((link, address) -> text.append("r(" + link + ") ip(" + AddressText.of(address) + ") "));
            addresses.put(node.nodeId(), text.toString());
        }
    }

    void configurationChanged(ReloadPlan change) {
        change.keys().forEach((key, values) -> {
            CmapValue after = values.after();
            if (after == null || IS_SECRET.test(key)) {
                map.delete(key);
                configurationKeys.remove(key);
            } else {
                map.set(key, withoutPasswords(key, after));
                configurationKeys.add(key);
            }
        });
        recordAddresses(change.next());
        joined.forEach(member -> map.set(MEMBERS + id(member) + ".ip", ip(member)));
    }

    private CmapValue ip(int member) {
        return CmapValue.of(addresses.getOrDefault(member, ""));
    }

    /**
     * Updates the member keys for a new ring.
     *
     * @param transitional the members that came from the same previous ring as this node
     */
    void ringFormed(List<Integer> members, List<Integer> transitional) {
        Set<Integer> stayed = new HashSet<>(transitional);
        stayed.retainAll(joined);
        for (int member : List.copyOf(joined)) {
            if (!stayed.contains(member)) {
                joined.remove(member);
                map.set(MEMBERS + id(member) + ".status", CmapValue.of("left"));
            }
        }
        for (int member : members) {
            if (joined.add(member)) {
                long count = joins.merge(member, 1L, Long::sum);
                map.setAll(Map.of(
                        MEMBERS + id(member) + ".ip", ip(member),
                        MEMBERS + id(member) + ".join_count", CmapValue.unsigned32(count),
                        MEMBERS + id(member) + ".status", CmapValue.of("joined")));
            }
        }
    }

    /** Publishes the time of a failover, unless it is unknown or Corosync's own keys add up to it. */
    void failover(long millis, TotemSettings totem) {
        if (millis > 0 && millis != totem.tokenMillis() + totem.consensusMillis()) {
            map.set(FAILOVER, CmapValue.unsigned64(millis));
        } else {
            map.delete(FAILOVER);
        }
    }

    /** Records the configuration version that a member reported. */
    void version(int member, long version) {
        map.set(MEMBERS + id(member) + ".config_version", CmapValue.unsigned64(version));
    }

    /** Publishes the running services, by id, under {@code internal_configuration.service.}. */
    void services(SortedMap<Integer, String> services) {
        Map<String, CmapValue> values = new TreeMap<>();
        services.forEach((id, name) -> {
            values.put(
                    SERVICES + id + ".name", CmapValue.of((id < COROSYNC_SERVICES ? "corosync_" : "carousel_") + name));
            values.put(SERVICES + id + ".ver", CmapValue.unsigned32(0));
        });
        List<String> gone = new ArrayList<>(map.entries(SERVICES).keySet());
        gone.removeAll(values.keySet());
        gone.forEach(map::delete);
        map.setAll(values);
    }

    private static String id(int nodeId) {
        return Integer.toUnsignedString(nodeId);
    }

    /** Returns whether {@code carousel cluster} keeps this node's corosync.conf up to date. */
    boolean isConfigurationManaged() {
        return map.get("runtime.config.cluster_managed") != null;
    }
}
