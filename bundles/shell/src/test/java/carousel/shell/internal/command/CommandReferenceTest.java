package carousel.shell.internal.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks {@code docs/tools.md} against the shell commands that the product's bundles declare. */
class CommandReferenceTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern DECLARATION = Pattern.compile("\"osgi\\.command\\.function=(\\w+)\"");
    private static final Pattern TABLE_ROW = Pattern.compile("(?m)^\\| `([a-z]+)");

    @Test
    void referenceListsExactlyTheShellCommands() throws IOException {
        Set<String> documented = commandsIn("Commands for a running node");
        documented.removeAll(List.of("status", "shell")); // implemented by bin/carousel
        assertTrue(commandsIn("Commands that need no running node").contains("keygen"));
        documented.add("keygen");

        assertEquals(declaredCommands(), documented);
    }

    private static Set<String> commandsIn(String heading) throws IOException {
        String page = Files.readString(ROOT.resolve("docs/tools.md"));
        int start = page.indexOf("\n## " + heading + "\n");
        assertTrue(start >= 0, "docs/tools.md has no section " + heading);
        Set<String> commands = new TreeSet<>();
        TABLE_ROW
                .matcher(page.substring(start, page.indexOf("\n## ", start + 1)))
                .results()
                .forEach(row -> commands.add(row.group(1)));
        return commands;
    }

    /** Reads the sources, because the commands are spread over bundles that this module does not depend on. */
    private static Set<String> declaredCommands() throws IOException {
        Set<String> commands = new TreeSet<>();
        for (String modules : List.of("bundles", "services")) {
            Files.walkFileTree(ROOT.resolve(modules), new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                    return directory.endsWith("target") || directory.endsWith("src/test")
                            ? FileVisitResult.SKIP_SUBTREE
                            : FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    if (file.toString().endsWith(".java")) {
                        DECLARATION.matcher(Files.readString(file)).results().forEach(m -> commands.add(m.group(1)));
                    }
                    return FileVisitResult.CONTINUE;
                }
            });
        }
        return commands;
    }
}
