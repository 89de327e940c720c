package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SystemdTest {
    private static @Nullable String problem(String property, String value) {
        Map<String, String> properties = new HashMap<>(Map.of("LoadState", "loaded", "Type", "forking"));
        properties.put(property, value);
        return Systemd.problem("web.service", properties);
    }

    @Test
    void rejectsUnitsThatTheNodeCannotControl() {
        assertNull(problem("CanStop", "yes"));
        assertEquals("there is no unit web.service", problem("LoadState", "not-found"));
        assertNotNull(problem("LoadState", "masked"));
        assertNotNull(problem("Type", "oneshot"));
        assertNotNull(problem("CanStop", "no"));
        assertNotNull(problem("Id", "corosync.service"));
    }
}
