package carousel.config.internal.check;

import carousel.config.internal.grammar.ConfigurationKeys;
import java.util.ArrayList;
import java.util.List;

/**
 * Keys that Corosync supports and this version ignores. They cause a warning, because an operator may rely on them.
 * When you implement a key, remove it here and in docs/configuration-keys.md.
 */
enum KeysWithoutEffect {
    /** Corosync's built-in load generator, pload. */
    PLOAD("pload.count", "there is no load generator");

    private final String key;
    private final String consequence;

    KeysWithoutEffect(String key, String consequence) {
        this.key = key;
        this.consequence = consequence;
    }

    /** Returns a warning for each such key that the file enables. */
    static List<String> warnings(ConfigurationKeys keys) {
        List<String> warnings = new ArrayList<>();
        for (KeysWithoutEffect row : values()) {
            String value = keys.text(row.key, "");
            // An empty value, 0 and off leave the feature disabled.
            if (!value.isEmpty() && !value.equals("0") && !value.equals("off")) {
                warnings.add(row.key + " " + value + " has no effect in this version: " + row.consequence + ".");
            }
        }
        return warnings;
    }
}
