package carousel.cluster.internal.preview;

import carousel.text.Json.JsonObject;
import carousel.text.Printable;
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
        String name, @Nullable String before, @Nullable String after) {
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

    JsonObject json() {
        JsonObject json = new JsonObject().with("setting", name);
        if (before != null) {
            json.with("old", before);
        }
        return after == null ? json : json.with("new", after);
    }
}
