package carousel.metrics.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * One entry of a header such as {@code Accept} or {@code Accept-Encoding} (RFC 9110, 12.5).
 *
 * @param name a media range or an encoding, in lower case
 * @param version the parameter {@code version}, or an empty string
 * @param quality the weight; 0 rejects the format
 */
record Preference(String name, String version, double quality) {
    /** Returns the entries of all lines of a header, in their order. An invalid weight counts as 1. */
    static List<Preference> parse(List<String> lines) {
        List<Preference> preferences = new ArrayList<>();
        for (String entry : String.join(",", lines).toLowerCase(Locale.ROOT).split(",", -1)) {
            String[] parts = entry.split(";", -1);
            Map<String, String> parameters = new HashMap<>();
            for (int i = 1; i < parts.length; i++) {
                String[] pair = parts[i].split("=", 2);
                if (pair.length == 2) {
                    parameters.put(pair[0].strip(), pair[1].replace("\"", "").strip());
                }
            }
            String weight = parameters.getOrDefault("q", "1");
            double quality = weight.matches("\\d+\\.?\\d*|\\.\\d+") ? Double.parseDouble(weight) : 1;
            if (!parts[0].isBlank()) {
                preferences.add(new Preference(parts[0].strip(), parameters.getOrDefault("version", ""), quality));
            }
        }
        return preferences;
    }
}
