package carousel.config.internal.grammar;

import carousel.config.internal.keys.TotemKeys;
import carousel.text.ConfigLine;
import carousel.text.value.Spelling;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds keys and sections that Corosync stores but ignores, because they are unknown, mistyped or misplaced. Keys
 * inside an unknown section and custom keys of a nodelist entry are not checked.
 */
final class SpellingCheck {
    /** The key that lists the top-level sections which other programs or the user's own bundles read. */
    static final String EXTRA_SECTIONS = TotemKeys.EXTRA_SECTIONS.name();

    /** Features that are configured in their own settings file instead of corosync.conf. */
    private static final Set<String> WITH_SETTINGS_FILE = Set.of("administration", "console", "metrics", "notify");

    /** Matches the paths in the sections that only Carousel reads. */
    private static final Pattern OWN_SECTIONS = Pattern.compile("(sam|satellites|maglev)(\\..*)?");

    /** The keys that Carousel adds to Corosync's section {@code totem}. */
    private static final Set<String> OWN_TOTEM_KEYS = Set.of(
            "corosync_release",
            "extra_sections",
            "failure_detection",
            "large_groups",
            "quarantine_time",
            "token_parking",
            "track_host_names");

    /** {@code carousel cluster} recognises these words, and rejects a change that adds such a key or section. */
    private static final String UNKNOWN_TO_CAROUSEL = " is unknown to Carousel";

    private SpellingCheck() {}

    private static boolean isOwn(String path) {
        return OWN_SECTIONS.matcher(path).matches();
    }

    private static String unknownIn(String section) {
        return isOwn(section) ? UNKNOWN_TO_CAROUSEL : " is unknown to Corosync";
    }

    /** Returns a warning for an unknown or misplaced key, or null if the key is acceptable. */
    static @Nullable String ofKey(String section, String key) {
        if (!KnownKeys.isSection(section) || KnownKeys.isKey(section, key)) {
            return null;
        }
        if (section.isEmpty()) {
            int dot = key.lastIndexOf('.');
            boolean isPath = dot > 0 && KnownKeys.isKey(key.substring(0, dot), key.substring(dot + 1));
            return isPath
                    ? belongsInMessage(key.substring(dot + 1), List.of(key.substring(0, dot)))
                    : placementHint(key);
        }
        String path = section + "." + key;
        if (KnownKeys.isSatellite(section) && key.equals("cmap_write")) {
            return path + UNKNOWN_TO_CAROUSEL + " since release 0.9.0, because a satellite writes only the keys below"
                    + " satellite.NODEID. Remove it, and list the prefixes that the satellite reads in cmap_read";
        }
        String near = Spelling.nearest(key, KnownKeys.keys(section));
        if (near != null) {
            return path + (OWN_TOTEM_KEYS.contains(near) ? " is unknown" : unknownIn(section)) + "; did you mean "
                    + near.replace("ringX", "ring0") + "?";
        }
        if (KnownKeys.isOpen(section)) {
            return null;
        }
        String place = placementHint(key);
        return path + unknownIn(section) + (place == null ? " and has no effect" : "; " + place);
    }

    /** Returns a hint that names the section in which a key belongs, or null unless one or two sections have it. */
    private static @Nullable String placementHint(String key) {
        List<String> owners = KnownKeys.sectionsWith(key);
        return owners.isEmpty() || owners.size() > 2 ? null : belongsInMessage(key, owners);
    }

    private static String belongsInMessage(String key, List<String> owners) {
        return key + " belongs in the section " + String.join(" or ", owners);
    }

    /** Returns a warning for quotes or a trailing comment, which Corosync reads as part of the value, or null. */
    static @Nullable String ofValue(String section, String value) {
        if (!KnownKeys.isSection(section) || KnownKeys.hasCommands(section)) {
            return null;
        }
        if (value.contains(" #")) {
            return "a comment must be on its own line; here it is part of the value \"" + value + "\"";
        }
        return value.matches("\"[^\"]*\"|'[^']*'")
                ? "do not quote values; here the quotes are part of the value " + value
                : null;
    }

    /** Returns a warning for an unknown or misplaced section, or null if the section is acceptable. */
    static @Nullable String ofSection(String parent, String path) {
        if (KnownKeys.isSection(path) || KnownKeys.isIgnored(path) || !KnownKeys.isSection(parent)) {
            return null;
        }
        String name = lastName(path);
        List<String> owners = KnownKeys.sections().stream()
                .filter(known -> lastName(known).equals(name))
                .toList();
        if (!owners.isEmpty()) {
            return "the section " + (isOwn(parent) ? path + UNKNOWN_TO_CAROUSEL : name + " is misplaced")
                    + "; it belongs in " + parents(owners);
        }
        List<String> siblings = KnownKeys.sections().stream()
                .filter(known -> known.equals(ConfigLine.join(parent, lastName(known))))
                .map(SpellingCheck::lastName)
                .toList();
        String near = Spelling.nearest(name, siblings);
        if (near != null) {
            return "the section " + path + unknownIn(ConfigLine.join(parent, near)) + "; did you mean " + near + "?";
        }
        String unknown = isOwn(parent) ? UNKNOWN_TO_CAROUSEL : " is unknown";
        return KnownKeys.isOpen(parent) ? null : "the section " + path + unknown + " and has no effect" + advice(path);
    }

    private static String advice(String unknownSection) {
        if (WITH_SETTINGS_FILE.contains(unknownSection)) {
            return "; its settings belong in etc/carousel." + unknownSection + ".cfg";
        }
        return unknownSection.contains(".") ? "" : "; if another program reads it, list it in " + EXTRA_SECTIONS;
    }

    private static String parents(List<String> paths) {
        return paths.stream()
                .map(path ->
                        path.contains(".") ? path.substring(0, path.lastIndexOf('.')) : "the top level of the file")
                .collect(Collectors.joining(" or "));
    }

    private static String lastName(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }
}
