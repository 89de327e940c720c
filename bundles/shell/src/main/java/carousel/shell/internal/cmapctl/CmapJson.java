package carousel.shell.internal.cmapctl;

import carousel.api.cmap.CmapValue;
import carousel.shell.internal.command.Lines;
import carousel.text.Json.JsonObject;
import carousel.text.command.ToolOutput;
import java.math.BigDecimal;
import java.util.Map;

/** Formats keys and values as JSON. */
final class CmapJson {
    private CmapJson() {}

    /** Prints a JSON object with one property for each cmap key. The text of a full map would not fit the heap. */
    static void print(Map<String, CmapValue> entries, ToolOutput output) throws InterruptedException {
        if (entries.isEmpty()) {
            output.line(new JsonObject().text());
            return;
        }
        try (Lines lines = new Lines(output)) {
            lines.add("{");
            int remaining = entries.size();
            for (Map.Entry<String, CmapValue> entry : entries.entrySet()) {
                String object = new JsonObject()
                        .with(entry.getKey(), withValue(new JsonObject(), entry.getValue()))
                        .text();
                String property = object.substring("{\n".length(), object.length() - "\n}".length());
                lines.add(--remaining == 0 ? property : property + ",");
            }
            lines.add("}");
        }
    }

    /** Returns a change event on one line. */
    static String event(String event, String key, CmapValue value) {
        return withValue(new JsonObject().with("event", event).with("key", key), value)
                .line();
    }

    private static JsonObject withValue(JsonObject object, CmapValue value) {
        return object.with("type", value.type().shortName()).with("value", value(value));
    }

    private static Object value(CmapValue value) {
        if (value instanceof CmapValue.IntegerValue) {
            return new BigDecimal(value.toString());
        }
        if (value instanceof CmapValue.DecimalValue decimal) {
            return decimal.number();
        }
        return value.toString(); // binary values are hexadecimal
    }
}
