package carousel.service.cfg.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ReloadPlan.KeyChange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReloadReportTest {
    private static final CmapValue BEFORE = CmapValue.of("first");
    private static final CmapValue AFTER = CmapValue.of("second");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sam.application.0.environment.PASS",
                "sam.application.0.command",
                "maglev.hash_key",
                "maglev.command.web",
                "quorum.device.heuristics.exec_bmc"
            })
    void omitsSecretValues(String key) {
        assertEquals(key + ": changed", ReloadReport.describe(key, new KeyChange(BEFORE, AFTER)));
        assertEquals(key + ": set", ReloadReport.describe(key, new KeyChange(null, AFTER)));
        assertEquals(key + ": removed", ReloadReport.describe(key, new KeyChange(BEFORE, null)));
    }

    @Test
    void hidesWhatAPreviewHides() {
        assertEquals(
                "maglev.check.db.send: *** -> ***",
                ReloadReport.describe("maglev.check.db.send", new KeyChange(BEFORE, AFTER)));
    }

    @Test
    void showsOtherValues() {
        String text = ReloadReport.describe("sam.application.0.name", new KeyChange(BEFORE, AFTER));
        assertTrue(text.matches("sam.application.0.name: .*first.* -> .*second.*"), text);
    }
}
