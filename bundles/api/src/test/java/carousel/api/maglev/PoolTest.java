package carousel.api.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class PoolTest {
    @Test
    @SuppressWarnings("deprecation")
    void lastResortReturnsFallback() {
        assertEquals("other", new Pool("web", List.of(), LookupTable.EMPTY, "other").lastResort());
    }
}
