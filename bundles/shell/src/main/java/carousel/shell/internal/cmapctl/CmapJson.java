package carousel.shell.internal.cmapctl;

import carousel.api.cmap.CmapValue;
import carousel.shell.internal.command.Lines;
import carousel.text.command.ToolOutput;
import carousel.text.json.Json;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;

/** Formats keys and values as JSON. */
final class CmapJson {
    /** The text of a full map would not fit the heap, and a call of {@link Json} for each key would be slow. */
    private static final int KEYS_PER_BLOCK = 32;

    private record Typed(String type, Object value) {}

    private record Event(String event, String key, String type, Object value) {}

    private CmapJson() {}

    /** Prints a JSON object with one member for each cmap key. */
    static void print(Map<String, CmapValue> entries, ToolOutput output) throws InterruptedException {
        if (entries.isEmpty()) {
            output.line("{}");
            return;
        }
        try (Lines lines = new Lines(output)) {
            lines.add("{");
            Map<String, Typed> block = new LinkedHashMap<>();
            int remaining = entries.size();
            for (Map.Entry<String, CmapValue> entry : entries.entrySet()) {
                block.put(entry.getKey(), new Typed(entry.getValue().type().shortName(), value(entry.getValue())));
                if (--remaining % KEYS_PER_BLOCK == 0) {
                    String object = Json.text(block);
                    String members = object.substring("{\n".length(), object.length() - "\n}".length());
                    lines.add(remaining == 0 ? members : members + ",");
                    block.clear();
                }
            }
            lines.add("}");
        }
    }

    /** Returns a change event on one line. */
    static String event(String event, String key, CmapValue value) {
        return Json.line(new Event(event, key, value.type().shortName(), value(value)));
    }

    private static Object value(CmapValue value) {
        return switch (value) {
            case CmapValue.IntegerValue _ -> new BigDecimal(value.toString());
            case CmapValue.DecimalValue decimal -> decimal.number();
            default -> value.toString(); // binary values are hexadecimal
        };
    }
}
