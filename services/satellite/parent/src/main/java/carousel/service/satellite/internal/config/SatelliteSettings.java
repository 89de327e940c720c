package carousel.service.satellite.internal.config;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.internal.NodeReferences;
import carousel.text.net.SatelliteSection;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import carousel.text.value.ValueReader;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The section {@code satellites} of corosync.conf, which Corosync daemons ignore. Each subsection has a unique name, and
 * defines one satellite or several with consecutive ids. {@link SatelliteSection} reads their addresses:
 *
 * <pre>
 * satellites {
 *     rack {
 *         nodeid: 1001
 *         address: 10.1.0.1
 *         count: 300
 *         port: 5405
 *         parents: node1 node2
 *         cmap_read: stats. shop.
 *     }
 * }
 * </pre>
 *
 * @param satellites the satellites by node id
 * @param problems an error message for each section or key that was skipped
 */
public record SatelliteSettings(
        SortedMap<Integer, Satellite> satellites, RebalanceSettings rebalance, List<String> problems) {
    private static final String SECTION = SatelliteSection.PREFIX;

    static final KeyTable SATELLITE_KEYS = new KeyTable("satellites-name", "satellites.NAME");

    /** The names or ids of preferred parents. Otherwise the parent with the fewest satellites is chosen. */
    private static final Key PARENTS = SATELLITE_KEYS.add(Key.list("parents"));

    /** Prefixes of cmap keys that the satellite may read beyond its default rights. {@code *} means all keys. */
    private static final Key CMAP_READ = SATELLITE_KEYS.add(Key.list("cmap_read"));

    static final KeyTable REBALANCE_KEYS = new KeyTable("satellites", "satellites");

    /** With {@code no} on any parent, satellites move only on a failure or a command. */
    private static final Key REBALANCE =
            REBALANCE_KEYS.add(Key.flag("rebalance", RebalanceSettings.DEFAULT.isEnabled()));

    /** The seconds for which a parent must be quorate before it takes satellites. */
    private static final Key REBALANCE_DELAY = REBALANCE_KEYS.add(Key.number(
            "rebalance_delay", RebalanceSettings.DEFAULT.delaySeconds(), 1, RebalanceSettings.MAX_DELAY_SECONDS));

    /** The maximum number of satellites that a parent takes per second. */
    private static final Key REBALANCE_RATE = REBALANCE_KEYS.add(Key.number(
            "rebalance_rate", RebalanceSettings.DEFAULT.movesPerSecond(), 1, RebalanceSettings.MAX_MOVES_PER_SECOND));

    private static final Pattern CMAP_PREFIX = Pattern.compile("[A-Za-z0-9._/:-]+");

    /** Parses the satellites of a configuration. Invalid sections are skipped. */
    public static SatelliteSettings of(ClusterConfiguration configuration) {
        if (SatelliteSection.isSharedFile(configuration.keys())
                && of(configuration.keys(), Set.of())
                        .satellites()
                        .containsKey(configuration.local().nodeId())) {
            // This machine was meant to be a satellite. As a parent, it would take the other satellites from their
            // ring.
            return of(new TreeMap<>(), Set.of());
        }
        return of(
                configuration.keys(),
                configuration.nodes().stream().map(NodeConfiguration::nodeId).collect(Collectors.toSet()));
    }

    /** {@code members} are the ids of the ring's nodes, which no satellite may have. */
    public static SatelliteSettings of(NavigableMap<String, String> keys, Set<Integer> members) {
        SortedMap<Integer, Satellite> satellites = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        for (String section : SatelliteSection.subsections(keys)) {
            try {
                for (Satellite satellite : read(section, keys)) {
                    if (members.contains(satellite.nodeId())) {
                        throw new IllegalArgumentException(
                                "nodeid " + satellite.nodeId() + " is already used by a node of the ring");
                    }
                    Satellite other = satellites.putIfAbsent(satellite.nodeId(), satellite);
                    if (other != null) {
                        throw new IllegalArgumentException(
                                "nodeid " + satellite.nodeId() + " is already used by satellite " + other.name());
                    }
                }
            } catch (IllegalArgumentException e) {
                problems.add(SECTION + section + ": " + e.getMessage());
            }
        }
        RebalanceSettings rebalance = RebalanceSettings.OFF;
        try {
            rebalance = readRebalance(SatelliteSection.reader(SECTION, keys));
        } catch (IllegalArgumentException e) {
            problems.add(SECTION + e.getMessage() + "; automatic rebalancing is off");
        }
        return new SatelliteSettings(satellites, rebalance, problems);
    }

    private static RebalanceSettings readRebalance(ValueReader<IllegalArgumentException> section) {
        return new RebalanceSettings(
                section.flag(REBALANCE), section.number(REBALANCE_DELAY), section.number(REBALANCE_RATE));
    }

    private static List<Satellite> read(String name, NavigableMap<String, String> keys) {
        List<SatelliteSection.Entry> entries = SatelliteSection.entries(name, keys);
        ValueReader<IllegalArgumentException> section = SatelliteSection.reader(SECTION + name + ".", keys);
        List<Integer> parents = section.has(PARENTS) ? parents(section.text(PARENTS)) : List.of();
        List<String> cmapRead = prefixes(section, CMAP_READ);
        return entries.stream()
                .map(entry -> new Satellite(entry.nodeId(), entry.name(), entry.address(), parents, cmapRead))
                .toList();
    }

    private static List<String> prefixes(ValueReader<IllegalArgumentException> section, Key key) {
        String text = section.text(key);
        if (text.isBlank()) {
            return List.of();
        }
        List<String> prefixes = new ArrayList<>();
        for (String prefix : text.trim().split("[\\s,]+", -1)) {
            if (!prefix.equals("*") && !CMAP_PREFIX.matcher(prefix).matches()) {
                throw new IllegalArgumentException(key.name() + " is \"" + text
                        + "\", expected prefixes of cmap keys such as \"shop.\", or * for all keys");
            }
            prefixes.add(prefix.equals("*") ? "" : prefix);
        }
        return List.copyOf(prefixes);
    }

    private static List<Integer> parents(String text) {
        List<Integer> parents = new ArrayList<>();
        for (String id : text.trim().split("[ ,]+", -1)) {
            if (NodeReferences.isName(id)) {
                continue; // The configuration reader has replaced the names of all existing nodes.
            }
            try {
                parents.add(id.startsWith("-") ? Integer.parseInt(id) : Integer.parseUnsignedInt(id));
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(ValueReader.message("parents", text, "names or ids of nodes"));
            }
        }
        return List.copyOf(parents);
    }
}
