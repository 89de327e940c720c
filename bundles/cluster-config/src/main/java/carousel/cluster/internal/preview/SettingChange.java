package carousel.cluster.internal.preview;

import carousel.text.Printable;
import carousel.text.json.Json;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A setting that differs between two files. Its values contain no secrets, so they are equal if only a secret changes.
 *
 * @param before null if the setting is added
 * @param after null if the setting is removed
 */
public record SettingChange(
        @Json.Name("setting") String name,
        @Json.Name("old") @Nullable String before,
        @Json.Name("new") @Nullable String after) {
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (before != null) {
            lines.add(Printable.of("  - " + name + ": " + before));
        }
        if (after != null) {
            lines.add(
                    Printable.of("  + " + name + ": " + after) + (after.equals(before) ? " (the secret changes)" : ""));
        }
        return lines;
    }
}
