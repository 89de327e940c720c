package carousel.text.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonTest {
    private record Link(long nodeId, double latencyUs, boolean isUp, List<String> addresses) {}

    private record Change(
            @Nullable String old, @Json.Name("new") String now, TimeUnit unit) {}

    @Test
    void escapesOnlyWhatTerminalsOrUtf8CannotTake() {
        assertEquals(
                "{\"a\\\"\\\\\": \"\\n\\u001b\\u007f\\u009b\\udcff</b>='ä\ud83d\ude00\"}",
                Json.line(Map.of("a\"\\", "\n\u001b\u007f\u009b\udcff</b>='ä\ud83d\ude00")));
    }

    @Test
    void writesOneLinePerObjectInList() {
        record Peer(List<Link> links) {}
        record View(List<Peer> peers, List<String> names, List<Link> none, Map<String, Object> empty) {}
        List<Link> links =
                List.of(new Link(4294967295L, Double.NaN, false, List.of()), new Link(1, 2, true, List.of("a", "b")));
        assertEquals("""
                {
                  "peers": [
                    {
                      "links": [
                        {"node_id": 4294967295, "latency_us": "NaN", "up": false, "addresses": []},
                        {"node_id": 1, "latency_us": 2.0, "up": true, "addresses": ["a", "b"]}
                      ]
                    }
                  ],
                  "names": ["a", "b"],
                  "none": [],
                  "empty": {}
                }""", Json.text(new View(List.of(new Peer(links)), List.of("a", "b"), List.of(), Map.of())));
        assertEquals("{}", Json.text(Map.of()));
    }

    @Test
    void keepsTheDigitsOfNumbers() {
        assertEquals(
                "[0.1, 1.0E-5, \"-Infinity\", -1, 9223372036854775807]",
                Json.line(List.of(0.1f, 1e-5, Float.NEGATIVE_INFINITY, (byte) -1, Long.MAX_VALUE)));
    }

    @Test
    void mergesObjectsAndLeavesOutNull() {
        Object merged = Json.merge(new Change(null, "5", TimeUnit.SECONDS), null, Map.of("time", Instant.EPOCH));
        assertEquals(
                "[{\"new\": \"5\", \"unit\": \"seconds\", \"time\": \"1970-01-01T00:00:00Z\"}]",
                Json.line(List.of(merged)));
    }
}
