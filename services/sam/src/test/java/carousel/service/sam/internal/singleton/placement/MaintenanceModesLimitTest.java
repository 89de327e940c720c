package carousel.service.sam.internal.singleton.placement;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Mode;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Setting;
import org.junit.jupiter.api.Test;

class MaintenanceModesLimitTest {
    @Test
    void thousandModesLeaveCapacityOnlyForTheirOwnChanges() {
        MaintenanceModes modes = MaintenanceModes.NONE;
        for (int node = 1; node <= 1000; node++) {
            assertTrue(modes.hasCapacityFor(Mode.standby(node)));
            modes = modes.merge(MaintenanceModes.of(Mode.standby(node), new Setting(0, node)));
        }

        assertFalse(modes.hasCapacityFor(Mode.standby(1001)));
        assertTrue(modes.hasCapacityFor(Mode.standby(1)));
    }
}
