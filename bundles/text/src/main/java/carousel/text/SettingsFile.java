package carousel.text;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A file {@code etc/NAME.cfg} as people save it: with a byte-order mark, and with blanks behind values. */
public final class SettingsFile {
    /** What the framework adds to the keys of the file. */
    private static final String OF_OTHERS = "(service|component|felix|osgi)\\..*|.*\\.target";

    /** In UTF-8, and as it is read by who takes each byte for a character. */
    private static final String BYTE_ORDER_MARK = "^(\ufeff|\u00ef\u00bb\u00bf)";

    private SettingsFile() {}

    /** What the file says, taken from the properties of its component. */
    public static SortedMap<String, String> texts(Map<String, ?> properties) {
        SortedMap<String, String> texts = new TreeMap<>();
        properties.forEach((name, value) -> {
            String key = name.replaceFirst(BYTE_ORDER_MARK, "");
            // behind a mark, an empty line or a comment is taken for a key
            if (!key.isEmpty() && !key.startsWith("#") && !key.matches(OF_OTHERS)) {
                texts.put(key, String.valueOf(value).strip());
            }
        });
        return texts;
    }
}
