package carousel.service.maglev.internal.keepalived;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds what another server's file has that the translation of the first file lacks, and the reverse. */
final class ServerComparison {
    /** The keys that come from all files or follow from others, or that only repeat the name of a section. */
    private static final Pattern NOT_COMPARED = Pattern.compile(
            "floating\\.[^.]+\\.(priority|preempt|interface|quorum|whole).*|vip\\.[^.]+\\.pool|pool\\.[^.]+\\.check");

    private static final int MAX_LISTED_KEYS = 10;

    private ServerComparison() {}

    /** Adds notes to {@code result}. {@code other} is the translation of the other server's file alone. */
    static void compare(Translation result, Path file, Translation other) {
        Set<String> differing = new TreeSet<>();
        addMissing(result, other, differing);
        addMissing(other, result, differing);
        if (!differing.isEmpty()) {
            String keys = differing.stream().limit(MAX_LISTED_KEYS).collect(Collectors.joining(", "));
            result.note(file + " differs from the first file in " + keys
                    + (differing.size() > MAX_LISTED_KEYS ? " and more" : "")
                    + ". That server gets the settings of the first file. Only the section command may differ between"
                    + " nodes; import the file alone to see its values.");
        }
        Set<String> known = new HashSet<>();
        result.notes().forEach(note -> known.add(withoutLocation(note)));
        other.notes().stream()
                .filter(note -> !known.contains(withoutLocation(note)) && !note.equals(VrrpTranslator.ONE_FILE))
                .forEach(result::note);
    }

    private static String withoutLocation(String note) {
        return note.replaceFirst("^.*?:[0-9]+: ", "");
    }

    private static void addMissing(Translation from, Translation in, Set<String> keys) {
        Map<String, String> theirs = in.maglev().keys("");
        Map<String, String> ours = from.maglev().keys("");
        Set<String> present = theirs.entrySet().stream()
                .map(setting -> unnamed(theirs, setting))
                .collect(Collectors.toSet());
        ours.entrySet().stream()
                .filter(key -> !NOT_COMPARED.matcher(key.getKey()).matches() && !present.contains(unnamed(ours, key)))
                .forEach(key -> keys.add(key.getKey()));
    }

    /**
     * Returns a setting without the names of instances and scripts, which may differ between the servers. An instance
     * is identified by its addresses instead.
     */
    private static String unnamed(Map<String, String> keys, Map.Entry<String, String> setting) {
        String[] parts = setting.getKey().split("\\.", 3);
        if (parts.length < 2 || !List.of("floating", "check", "command").contains(parts[0])) {
            return setting.toString();
        }
        String rest = parts.length < 3 ? "" : parts[2].replaceFirst("^weight\\..*", "weight");
        boolean isOfInstance = parts[0].equals("floating") || rest.startsWith("notify");
        String instance = isOfInstance ? keys.getOrDefault("floating." + parts[1] + ".addr", "") : "";
        boolean listsScripts = parts[0].equals("floating") && (rest.equals("check") || rest.equals("reverse"));
        String value = listsScripts ? setting.getValue().replaceAll("\\S+", "script") : setting.getValue();
        return parts[0] + "[" + instance + "]" + rest + "=" + value;
    }
}
