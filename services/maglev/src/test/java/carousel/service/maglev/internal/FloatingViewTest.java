package carousel.service.maglev.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.service.maglev.internal.floating.FloatingStatus;
import carousel.service.maglev.internal.floating.FloatingStatus.Role;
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
        assertEquals(inJson, FloatingView.json(status).get("role"));
    }

    @Test
    void onlyANodeInTheMaintenanceModeIsInStandbyAndJsonKeepsItsValues() {
        assertShown(Role.STANDBY, "idle, not in standby", "standby");
        assertShown(Role.MAINTENANCE, "in standby", "maintenance");
        assertShown(Role.NO_QUORUM, "no quorum", "no_quorum");
    }
}
