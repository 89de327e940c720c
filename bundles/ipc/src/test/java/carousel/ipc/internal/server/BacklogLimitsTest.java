package carousel.ipc.internal.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BacklogLimitsTest {
    @Test
    void readsMebibytesAndKeepsTheOtherDefault() {
        assertEquals(
                new BacklogLimits(256L << 20, 4L << 30),
                BacklogLimits.read(Map.of(BacklogLimits.TOTAL_PROPERTY, "4096 ")::get));
    }

    @Test
    void rejectsInvalidValuesAndNamesTheProperty() {
        for (String value : List.of("", "15", "-1", "256m", "65537", "99999999999999999999")) {
            IllegalArgumentException e = assertThrows(
                    IllegalArgumentException.class,
                    () -> BacklogLimits.read(Map.of(BacklogLimits.CLIENT_PROPERTY, value)::get));
            assertTrue(e.toString().contains(BacklogLimits.CLIENT_PROPERTY), e::toString);
        }
    }
}
