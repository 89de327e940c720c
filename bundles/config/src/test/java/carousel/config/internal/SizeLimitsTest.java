package carousel.config.internal;

import static carousel.config.internal.Verdicts.NODES;
import static carousel.config.internal.Verdicts.node;
import static carousel.config.internal.Verdicts.nodelist;
import static carousel.config.internal.Verdicts.totem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads files at each limit, and just beyond it. */
class SizeLimitsTest {
    @TempDir
    Path directory;

    private void assertLimit(int limit, String error, IntFunction<String> file) throws Exception {
        ReaderFixture fixture = new ReaderFixture(directory);
        assertEquals("here", fixture.read(file.apply(limit)).local().name());

        List<String> problems = fixture.problems(file.apply(limit + 1));
        assertTrue(problems.getFirst().contains(error), problems::toString);
    }

    private static String repeat(int count, IntFunction<String> text) {
        return IntStream.rangeClosed(1, count).mapToObj(text).collect(Collectors.joining());
    }

    @Test
    void limitsNodes() throws Exception {
        IntFunction<String> entry =
                id -> node(id == 1 ? "here" : "n" + id, id, "ring0_addr: 127.0." + id / 200 + "." + (id % 200 + 1));
        assertLimit(384, "more than 384 nodes", count -> totem() + nodelist(repeat(count, entry)));
    }

    @Test
    void limitsApplications() throws Exception {
        IntFunction<String> entry = id -> "application {\nname: a" + id + "\ncommand: true\n}\n";
        assertLimit(
                1000,
                "more than 1000 applications",
                count -> totem() + NODES + "sam {\n" + repeat(count, entry) + "}\n");
    }

    @Test
    void limitsTheSatellitesOfAllSectionsTogether() throws Exception {
        assertLimit(6000, "more than 6000 satellites", count -> totem() + NODES + """
                satellites {
                    east {
                        nodeid: 100
                        address: 127.1.0.1
                        count: 4000
                    }
                    west {
                        nodeid: 10000
                        address: 127.2.0.1
                        count: %d
                    }
                }
                """.formatted(count - 4000));
    }

    @Test
    void countsThePathOfASectionForEachOfItsKeys() {
        String file = totem() + NODES + "s".repeat(240) + " {\n" + repeat(17_000, id -> "k" + id + ": 1\n") + "}\n";

        List<String> problems = new ReaderFixture(directory).problems(file);
        assertTrue(problems.getFirst().contains("more than 4000000 characters"), problems::toString);
    }

    @Test
    void limitsKeysAndSections() throws Exception {
        String start = totem() + NODES + "# a comment: not counted\nshop {\n";
        int used =
                (int) start.lines().filter(line -> line.matches("[^#]*[:{].*")).count();
        assertLimit(
                50_000,
                "more than 50000 keys and sections",
                count -> start + repeat(count - used, id -> "k" + id + ": 1\n") + "}\n");
    }
}
