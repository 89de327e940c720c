package carousel.itest.snippets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManualSnippetsTest {
    private static final Path REPOSITORY = Path.of("../..");

    @TempDir
    Path output;

    @Test
    void everyJavaSnippetCompiles() throws IOException {
        List<Snippet> snippets = new ArrayList<>();
        try (Stream<Path> docs = Files.walk(REPOSITORY.resolve("docs"))) {
            List<Path> pages = Stream.concat(Stream.of(REPOSITORY.resolve("README.md")), docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList();
            for (Path page : pages) {
                snippets.addAll(Snippet.in(REPOSITORY.relativize(page).toString(), Files.readAllLines(page)));
            }
        }
        assertTrue(
                snippets.stream().anyMatch(snippet -> snippet.page().equals("docs/java/embedding.md")),
                "no snippets found in the subdirectories of docs");
        assertEquals("", String.join("\n", new SnippetCompiler().compile(snippets, output)));
    }

    @Test
    void reportsPageAndLineOfEachBrokenSnippet() throws IOException {
        String page = """
                A statement with an unknown method:
                ```java
                node.noSuchMethod();
                ```
                A member that uses a deprecated name:
                ```java
                void build() { new java.util.Date().getYear(); }
                ```
                A complete class that lacks an import:
                ```java
                import java.util.List;
                public class Complete { List<ByteBuffer> buffers; }
                ```
                """;
        List<String> problems =
                new SnippetCompiler().compile(Snippet.in("a.md", page.lines().toList()), output);
        assertEquals(
                List.of("a.md:12", "a.md:3", "a.md:7"),
                problems.stream()
                        .map(problem -> problem.split(": ", 2)[0])
                        .sorted()
                        .toList(),
                problems::toString);
    }
}
