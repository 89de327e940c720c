package carousel.api.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The accessors of release 0.2.0 return the renamed components. */
@SuppressWarnings("deprecation")
class DeprecatedAccessorsTest {
    @Test
    void applicationKeepsFolderAndShowsKeys() {
        Application application = new Application(
                "app",
                List.of("program"),
                Path.of("/srv"),
                Map.of(),
                new Health.Alive(),
                0,
                0,
                Recovery.RESTART,
                false,
                true,
                "TERM",
                1,
                RestartRules.DEFAULT,
                false);

        assertEquals(Path.of("/srv"), application.folder());
        assertTrue(application.showsKeys());
    }

    @Test
    void restartRulesKeepPauses() {
        RestartRules rules = new RestartRules(1, 2, 3, 4, Set.of());

        assertEquals(1, rules.pauseMillis());
        assertEquals(2, rules.longestPauseMillis());
    }

    @Test
    void healthCommandKeepsWords() {
        assertEquals(List.of("test", "-e"), new Health.Command(List.of("test", "-e")).words());
    }
}
