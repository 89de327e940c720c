package carousel.service.mon.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.CmapValue;
import carousel.itest.doubles.FakeIcmap;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.doubles.ManualPage;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks the defaults of the section {@code resources} in docs/configuration-keys.md against the services. */
class KeysPageTest {
    @Test
    void servicesUseTheDocumentedDefaults() throws IOException {
        Map<String, String> documented = ManualPage.defaults("configuration-keys.md", "## resources");
        FakeIcmap map = new FakeIcmap();
        CmapValue zero = CmapValue.signed32(0);
        new MonitoredResource("memory_used", zero, () -> 0, value -> zero, map, new ManualLoop()).start();

        assertEquals(
                documented.get("poll_period"), String.valueOf(map.get("resources.system.memory_used.poll_period")));
        assertEquals(
                documented.get("watchdog_timeout"),
                String.valueOf(WatchdogSettings.read(map).timeoutSeconds()));
    }
}
