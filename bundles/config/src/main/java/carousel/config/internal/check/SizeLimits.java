package carousel.config.internal.check;

import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.config.internal.grammar.Problems;
import carousel.text.net.SatelliteSection;
import java.util.NavigableMap;

/** Rejects a configuration with more nodes, applications or satellites than a node can hold. */
final class SizeLimits {
    /** Totem's messages list at most this many nodes, as does Corosync. */
    static final int MAX_NODES = 384;

    static final int MAX_APPLICATIONS = 1000;

    /**
     * A parent can have a connection to every satellite, and each needs about 22 KB, so these take half of the default
     * heap. A single line, such as a network of 16 bits, could otherwise declare 65,534.
     */
    static final int MAX_SATELLITES = 6000;

    private SizeLimits() {}

    /** Adds an error for each limit that is exceeded, and returns whether all are kept. */
    static boolean check(ConfigurationKeys keys, Problems problems) {
        boolean fits = true;
        if (countSections(keys, "nodelist.node.") > MAX_NODES) {
            problems.plain("nodelist has more than " + MAX_NODES
                    + " nodes, which is the limit of a ring; make the other machines satellites");
            fits = false;
        }
        if (countSections(keys, "sam.application.") > MAX_APPLICATIONS) {
            problems.plain("sam has more than " + MAX_APPLICATIONS
                    + " applications, which is the limit of a node; remove some, or use a further cluster");
            fits = false;
        }
        if (hasTooManySatellites(keys.published())) {
            problems.plain("satellites declares more than " + MAX_SATELLITES
                    + " satellites, which is the limit of a cluster; lower count, use a smaller network in address,"
                    + " or use a further cluster");
            fits = false;
        }
        return fits;
    }

    /** Counts the numbered sections below a prefix. */
    private static long countSections(ConfigurationKeys keys, String prefix) {
        return keys.withPrefix(prefix).keySet().stream()
                .filter(key -> key.indexOf('.', prefix.length()) > 0)
                .map(key -> key.substring(prefix.length(), key.indexOf('.', prefix.length())))
                .distinct()
                .count();
    }

    private static boolean hasTooManySatellites(NavigableMap<String, String> keys) {
        int count = 0;
        for (String section : SatelliteSection.subsections(keys)) {
            try {
                count += SatelliteSection.entries(section, keys).size();
            } catch (IllegalArgumentException _) {
                // The parents skip an invalid section, and report it.
            }
            if (count > MAX_SATELLITES) {
                return true;
            }
        }
        return false;
    }
}
