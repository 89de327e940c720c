package carousel.embedded.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NaturalOrderTest {
    @Test
    void comparesEmbeddedNumbersByValue() {
        assertEquals(
                List.of("10.0.0.2", "10.0.0.10", "10.0.1.1", "node2", "node2.example", "node10"),
                Stream.of("node10", "10.0.1.1", "node2.example", "10.0.0.10", "node2", "10.0.0.2")
                        .sorted(NaturalOrder.INSTANCE)
                        .toList());
    }

    /** Otherwise two applications could sort the same list differently. */
    @Test
    void differentStringsAreNeverEqual() {
        assertNotEquals(0, NaturalOrder.INSTANCE.compare("10.0.0.1", "10.0.0.01"));
        assertNotEquals(0, NaturalOrder.INSTANCE.compare("a", "a1"));
    }
}
