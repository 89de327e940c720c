package carousel.launcher.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ShellRequestTest {
    private static final List<String> PIECES = List.of(
            "--interactive",
            "--state /run/a",
            "--state",
            "--unlisted",
            "--tool ring --",
            "--tool",
            "-e ring",
            "-e",
            "--",
            "--help",
            "-",
            "@file",
            "word");

    @Test
    void recognisesTheFormsOfTheScripts() {
        assertNotNull(ShellRequest.ofUsualForm(List.of("--tool", "ring", "--")));
        assertNotNull(ShellRequest.ofUsualForm(List.of("--state", "/run/a", "--unlisted", "--tool", "x", "--", "-h")));
        assertNotNull(ShellRequest.ofUsualForm(List.of("--interactive", "-e", "ring; links")));
        assertNull(ShellRequest.ofUsualForm(List.of("--help")));
        assertNull(ShellRequest.ofUsualForm(List.of("-e", "ring", "--state", "/run/a")));
    }

    @Test
    void agreesWithPicocliOnEveryFormThatItRecognises() {
        Random random = new Random(1);
        ShellOptions options = new ShellOptions();
        CommandLine parser = new CommandLine(options);
        int recognised = 0;
        for (int i = 0; i < 20_000; i++) {
            List<String> words = new ArrayList<>();
            for (int pieces = random.nextInt(6); pieces > 0; pieces--) {
                words.addAll(List.of(PIECES.get(random.nextInt(PIECES.size())).split(" ", 0)));
            }
            ShellRequest usual = ShellRequest.ofUsualForm(words);
            if (usual != null) {
                recognised++;
                parser.parseArgs(words.toArray(String[]::new));
                assertEquals(options.request(), usual, words::toString);
            }
        }
        assertTrue(recognised > 1000, "only " + recognised + " forms were recognised");
    }
}
