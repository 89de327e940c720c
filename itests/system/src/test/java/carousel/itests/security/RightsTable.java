package carousel.itests.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the table of rights in {@code docs/reference/access.md}. */
final class RightsTable {
    private static final String HEADER = "| Action |";
    private static final Set<String> RESPONSES = Set.of("yes", "no", "n/a");

    /** A cell that contains "no". */
    record Denial(String action, String actor) {
        @Override
        public String toString() {
            return actor + ": " + action;
        }
    }

    private RightsTable() {}

    /** Returns the denials row by row. Fails on a cell that is not understood, since it might be a denial. */
    static List<Denial> denials() throws IOException {
        Path page = Path.of(System.getProperty("docs.dir"), "reference", "access.md");
        List<List<String>> rows = Files.readAllLines(page).stream()
                .dropWhile(line -> !line.startsWith(HEADER))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> Stream.of(line.substring(1).split("\\|"))
                        .map(String::strip)
                        .toList())
                .toList();
        assertTrue(rows.size() > 2, page + " has no table that begins with " + HEADER);
        List<String> actors = rows.get(0);
        List<Denial> denials = new ArrayList<>();
        for (List<String> row : rows.subList(2, rows.size())) {
            assertEquals(actors.size(), row.size(), row::toString);
            for (int column = 1; column < row.size(); column++) {
                assertTrue(RESPONSES.contains(row.get(column)), () -> row + " has a cell other than " + RESPONSES);
                if (row.get(column).equals("no")) {
                    denials.add(new Denial(row.get(0), actors.get(column)));
                }
            }
        }
        return denials;
    }
}
