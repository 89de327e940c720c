package carousel.totem.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.totem.TotemSettings;
import carousel.itest.doubles.ChangedSettings;
import org.junit.jupiter.api.Test;

class SettingsCheckTest {
    @Test
    void errorNamesSettingOutOfRange() {
        TotemSettings bad = with(0, 65_536);
        IllegalArgumentException error = assertThrows(IllegalArgumentException.class, () -> SettingsCheck.check(bad));
        assertEquals("totem.fail_recv_const is 0, it must be at least 1", error.getMessage());
        assertThrows(IllegalArgumentException.class, () -> SettingsCheck.check(with(1, 65_537)));
        SettingsCheck.check(TotemSettings.defaults(1, 1000));
    }

    private static TotemSettings with(int failReceiveConst, int netMtuBytes) {
        return ChangedSettings.of(
                TotemSettings.defaults(1, 1000), "failReceiveConst", failReceiveConst, "netMtuBytes", netMtuBytes);
    }
}
