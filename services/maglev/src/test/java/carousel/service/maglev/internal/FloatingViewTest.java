package carousel.service.maglev.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.BalancerStatus.Role;
import carousel.service.maglev.internal.floating.FloatingStatus;
import carousel.text.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class FloatingViewTest {
    private static void assertShown(Role role, String forPeople, String inJson) {
        FloatingStatus status = new FloatingStatus(
                "web", List.of(), OptionalInt.of(1), "one", 100, role, Map.of(), "", Optional.empty());
        String table = FloatingView.table(List.of(status)).toString();

        assertEquals(forPeople, table.substring(table.indexOf("100") + 3).strip());
        assertTrue(Json.line(FloatingView.json(status)).endsWith("\"role\": \"" + inJson + "\"}"));
    }

    @Test
    void onlyANodeInTheMaintenanceModeIsInStandbyAndJsonKeepsItsValues() {
        assertShown(Role.STANDBY, "idle, not in standby", "standby");
        assertShown(Role.MAINTENANCE, "in standby", "maintenance");
        assertShown(Role.NO_QUORUM, "no quorum", "no_quorum");
    }
}
