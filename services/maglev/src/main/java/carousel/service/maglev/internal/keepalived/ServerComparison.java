package carousel.service.maglev.internal.keepalived;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds what another server's file has that the translation of the first file lacks, and the reverse. */
final class ServerComparison {
    /** The keys that come from all files, or that only repeat the name of a section. */
    private static final Pattern NOT_COMPARED = Pattern.compile(
            "floating\\.[^.]+\\.(priority|preempt|interface|check|reverse).*|vip\\.[^.]+\\.pool|pool\\.[^.]+\\.check");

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
        Set<String> present = in.maglev().keys("").entrySet().stream()
                .map(ServerComparison::unnamed)
                .collect(Collectors.toSet());
        from.maglev().keys("").entrySet().stream()
                .filter(key -> !NOT_COMPARED.matcher(key.getKey()).matches() && !present.contains(unnamed(key)))
                .forEach(key -> keys.add(key.getKey()));
    }

    /** Returns a setting without the names of instances and scripts, which may differ between the servers. */
    private static String unnamed(Map.Entry<String, String> setting) {
        String key = setting.getKey()
                .replaceFirst("^(floating|check|command)\\.[^.]+", "$1")
                .replaceFirst("^floating\\.weight\\..*", "floating.weight");
        return key + "=" + setting.getValue();
    }
}
