package carousel.text;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Writes JSON (RFC 8259). By convention, names follow the style of Corosync's keys, such as {@code latency_us}. A
 * nested value that contains no objects is written on one line, so a list of simple objects has one line per object.
 */
public final class Json {
    private static final String INDENT = "  ";

    private Json() {}

    /** A JSON object that keeps its members in insertion order. Not thread-safe. */
    public static final class JsonObject {
        private final Map<String, Object> members = new LinkedHashMap<>();

        /** Adds a member: a string, number, boolean, object, or list of these. */
        public JsonObject with(String name, Object value) {
            members.put(name, value);
            return this;
        }

        /** Adds a node id as an unsigned number. */
        public JsonObject withNode(String name, int nodeId) {
            return with(name, Integer.toUnsignedLong(nodeId));
        }

        /** Formats the object with one member per line, even if all its values are simple. */
        public String text() {
            return members.isEmpty() ? "{}" : multiLine("{", lines(members, INDENT), "}", "");
        }

        /** Formats the object on one line. */
        public String line() {
            return singleLine(this);
        }
    }

    /** Formats a map, or any value that a member can have, on one line. */
    public static String line(Object value) {
        return singleLine(value);
    }

    private static boolean isShort(Object value) {
        return value instanceof Collection<?> list ? list.stream().allMatch(Json::isScalar) : isScalar(value);
    }

    private static boolean isScalar(Object value) {
        return !(value instanceof JsonObject || value instanceof Map || value instanceof Collection);
    }

    private static String pretty(Object value, String indent) {
        if (value instanceof JsonObject object
                && !object.members.values().stream().allMatch(Json::isShort)) {
            return multiLine("{", lines(object.members, indent + INDENT), "}", indent);
        }
        if (value instanceof Collection<?> list && !isShort(list)) {
            List<String> elements = new ArrayList<>();
            list.forEach(element -> elements.add(pretty(element, indent + INDENT)));
            return multiLine("[", elements, "]", indent);
        }
        return singleLine(value);
    }

    private static List<String> lines(Map<String, Object> members, String indent) {
        List<String> lines = new ArrayList<>();
        members.forEach((name, value) -> lines.add(string(name) + ": " + pretty(value, indent)));
        return lines;
    }

    private static String multiLine(String open, List<String> elements, String close, String indent) {
        String gap = "\n" + indent + INDENT;
        return open + gap + String.join("," + gap, elements) + "\n" + indent + close;
    }

    private static String singleLine(Object value) {
        if (value instanceof JsonObject object) {
            return singleLine(object.members);
        }
        if (value instanceof Map<?, ?> map) {
            List<String> members = new ArrayList<>();
            map.forEach((name, member) -> members.add(string(name.toString()) + ": " + singleLine(member)));
            return "{" + String.join(", ", members) + "}";
        }
        if (value instanceof Collection<?> list) {
            return "[" + String.join(", ", list.stream().map(Json::singleLine).toList()) + "]";
        }
        if (value instanceof Double number && !Double.isFinite(number)) {
            return string(number.toString()); // JSON numbers cannot express NaN or infinity
        }
        return value instanceof Number || value instanceof Boolean ? value.toString() : string(value.toString());
    }

    private static String string(String text) {
        StringBuilder json = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (character == '"' || character == '\\') {
                json.append('\\').append(character);
            } else if (Character.isISOControl(character) || Character.isSurrogate(character)) {
                json.append(String.format(Locale.ROOT, "\\u%04x", (int) character));
            } else {
                json.append(character);
            }
        }
        return json.append('"').toString();
    }
}
