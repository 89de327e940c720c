package carousel.engine.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StartupProgressTest {
    private final List<String> log = new ArrayList<>();
    private final StartupProgress steps = new StartupProgress(() -> log.add("whole"), () -> log.add("ready"));

    @Test
    void signalsOnceAfterLastComponent() {
        steps.componentStarting();
        steps.componentStarting();
        steps.componentStarted();
        steps.componentStarted();
        assertEquals(List.of(), log);
        steps.componentStarted();
        assertEquals(List.of("whole"), log);
        steps.componentStarting();
        steps.componentStarted();
        steps.componentStarted();
        assertEquals(List.of("whole"), log);
    }

    @Test
    void staysCompleteOnceBundlesAndServicesAreReady() {
        assertFalse(steps.update(true), "bundles are still to come");
        steps.bundlesStarted();
        assertFalse(steps.update(false), "they brought a service");
        assertEquals(List.of(), log);
        assertTrue(steps.update(true));
        assertTrue(steps.update(false));
        assertTrue(steps.update(true));
        assertEquals(List.of("ready"), log);
    }
}
