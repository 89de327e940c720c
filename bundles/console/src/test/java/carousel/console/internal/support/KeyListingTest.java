package carousel.console.internal.support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.CmapValue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KeyListingTest {
    @Test
    void listsTheKeysThatFitAndCountsTheOthers() {
        Map<String, CmapValue> keys = new TreeMap<>();
        CmapValue value = CmapValue.of("v".repeat(9_976));
        for (int key = 1000; key < 1400; key++) {
            keys.put("app." + key, value);
        }
        assertEquals(List.copyOf(keys.keySet()), List.copyOf(KeyListing.of(keys).keySet()));

        keys.put("zone.a", value);
        keys.put("zone.b", value);
        Map<String, String> listed = KeyListing.of(keys);
        assertEquals(401, listed.size());
        assertEquals(
                "2 more entries exceed the limit of 4000000 characters. List them with carousel cmapctl.",
                listed.get("(omitted)"));
    }
}
