package carousel.console.internal.support;

import carousel.api.cmap.CmapValue;
import java.util.LinkedHashMap;
import java.util.Map;

/** Formats cmap keys up to a limit. Clients can fill the map with values whose text does not fit into the heap. */
public final class KeyListing {
    private static final int MAX_CHARACTERS = 4_000_000;

    /** Stands for the syntax around a key, so that many short keys reach the limit too. */
    private static final int CHARACTERS_PER_KEY = 16;

    private KeyListing() {}

    /** Returns the text of each value, in the same order. If keys are omitted, a last entry reports their number. */
    public static Map<String, String> of(Map<String, CmapValue> keys) {
        Map<String, String> listed = new LinkedHashMap<>();
        int characters = 0;
        for (Map.Entry<String, CmapValue> entry : keys.entrySet()) {
            String text = entry.getValue().toString();
            characters += CHARACTERS_PER_KEY + entry.getKey().length() + text.length();
            if (characters > MAX_CHARACTERS) {
                listed.put(
                        "(omitted)",
                        (keys.size() - listed.size()) + " more entries exceed the limit of " + MAX_CHARACTERS
                                + " characters. List them with carousel cmapctl.");
                break;
            }
            listed.put(entry.getKey(), text);
        }
        return listed;
    }
}
