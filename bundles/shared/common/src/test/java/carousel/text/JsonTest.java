package carousel.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.text.Json.JsonObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonTest {
    @Test
    void escapesStrings() {
        assertEquals(
                "{\"a\\\"\\\\\": \"\\u000a</script>\\ud83d\\ude00\"}",
                Json.line(Map.of("a\"\\", "\n</script>\ud83d\ude00")));
    }

    @Test
    void writesOneLinePerObjectInList() {
        JsonObject node = new JsonObject().withNode("node", -1).with("latency_us", Double.NaN);
        assertEquals(
                """
                {
                  "links": [
                    {"node": 4294967295, "latency_us": "NaN"}
                  ],
                  "names": ["a", "b"]
                }""",
                new JsonObject()
                        .with("links", List.of(node))
                        .with("names", List.of("a", "b"))
                        .text());
    }
}
