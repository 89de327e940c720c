package carousel.shell.internal.server;

import carousel.shell.internal.interpreter.Command;
import carousel.shell.internal.interpreter.CommandResolver;
import carousel.shell.internal.interpreter.OptionalCommands;
import carousel.shell.internal.log.LogLevels;
import carousel.text.Printable;
import carousel.text.command.Caller;
import carousel.text.command.CommandSyntax;
import carousel.text.command.NextWords;
import carousel.text.command.UsageForm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;

/** Computes tab completions from the help texts. Each candidate is a whole word, not only the missing suffix. */
final class Completer {
    /** The characters after which a command name follows. */
    private static final String SEPARATORS = ";|&({\n";

    private static final int MAX_FILES = 1000;

    private final Supplier<CommandResolver> commands;
    private final CompletionSource source;

    Completer(Supplier<CommandResolver> commands, CompletionSource source) {
        this.commands = commands;
        this.source = source;
    }

    /** Returns the candidates in alphabetical order, or none if the cursor is outside the line. */
    List<String> complete(String line, int cursor, CommandSession session) {
        if (cursor < 0 || cursor > line.length()) {
            return List.of();
        }
        String statement = line.substring(0, cursor);
        for (int i = statement.length() - 1; i >= 0; i--) {
            if (SEPARATORS.indexOf(statement.charAt(i)) >= 0) {
                statement = statement.substring(i + 1);
                break;
            }
        }
        List<String> words =
                new ArrayList<>(Arrays.asList(statement.stripLeading().split("[ \t]+", -1)));
        String prefix = words.remove(words.size() - 1);
        TreeSet<String> candidates = new TreeSet<>();
        for (String candidate : candidates(words, prefix, session)) {
            if (candidate.startsWith(prefix)) {
                candidates.add(candidate);
            }
        }
        return List.copyOf(candidates);
    }

    private Collection<String> candidates(List<String> words, String prefix, CommandSession session) {
        if (words.isEmpty()) {
            return commandNames(session);
        }
        Command command = find(session, words.get(0)).orElse(null);
        if (command == null || !CommandSyntax.isHelp(command.help())) {
            return List.of();
        }
        List<String> candidates = new ArrayList<>();
        for (String word : NextWords.of(CommandSyntax.of(command.help()), words.subList(1, words.size()), prefix)) {
            if (UsageForm.isLiteral(word)) {
                candidates.add(word);
            } else {
                List<String> own = command.complete(word);
                candidates.addAll(own.isEmpty() ? values(word, words, prefix, session) : own);
            }
        }
        return List.copyOf(candidates);
    }

    private Optional<Command> find(CommandSession session, String name) {
        if (OptionalCommands.of(source.bundleNames()).contains(name.replaceFirst("^carousel:", ""))) {
            try {
                session.execute("# " + name); // The session's listeners start the bundle if it starts on demand.
            } catch (Exception e) {
                return Optional.empty(); // The session was closed.
            }
        }
        return commands.get().find(session, name);
    }

    private Collection<String> values(String placeholder, List<String> words, String prefix, CommandSession session) {
        return switch (placeholder) {
            case "BUNDLE" -> source.bundleNames();
            case "COMMAND" -> commandNames(session);
            case "COMPONENT" -> source.componentNames();
            case "DIRECTION" -> List.of("capability", "requirement");
            case "DIRECTORY" ->
                files(prefix, session).stream()
                        .filter(name -> name.endsWith("/"))
                        .toList();
            case "FILE" -> files(prefix, session);
            case "GROUP" -> source.groupNames();
            case "CMAP_KEY" -> source.keyNames(Collections.indexOfSubList(words, List.of("-m", "stats")) >= 0, prefix);
            case "LEVEL" -> LogLevels.LEVELS;
            case "NAMESPACE" -> List.of("service", "osgi.wiring.package", "osgi.wiring.bundle");
            case "NODE" -> nodeLists("");
            case "NODE,NODE" -> nodeLists(prefix);
            case "NODE/LINK" -> source.links();
            case "NODEID" -> source.nodeIds();
            case "SINGLETON" -> applicationNames();
            case "SUBSYSTEM" -> LogLevels.SUBSYSTEMS;
            default -> List.of();
        };
    }

    private List<String> applicationNames() {
        String prefix = "stats.sam.";
        return source.keyNames(true, prefix).stream()
                .filter(key -> key.endsWith(".state"))
                .map(key -> key.substring(prefix.length(), key.lastIndexOf('.')))
                .toList();
    }

    /** Returns the files that begin with a path or a file URL. Directories end with a slash. */
    private static List<String> files(String prefix, CommandSession session) {
        String scheme = prefix.startsWith("file:") ? "file:" : "";
        String directory = prefix.substring(scheme.length(), Math.max(scheme.length(), prefix.lastIndexOf('/') + 1));
        String start = prefix.substring(scheme.length() + directory.length());
        try (Stream<Path> files =
                Files.list(new Caller(session::get).directory().toAbsolutePath().resolve(directory))) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith(start))
                    .limit(MAX_FILES)
                    .map(file -> scheme + directory + file.getFileName() + (Files.isDirectory(file) ? "/" : ""))
                    .map(Printable::of)
                    .toList();
        } catch (IOException | UncheckedIOException | InvalidPathException e) {
            return List.of();
        }
    }

    /** Returns the completions of a comma-separated list of nodes: the list so far plus each id or name. */
    private List<String> nodeLists(String prefix) {
        String chosen = prefix.substring(0, prefix.lastIndexOf(',') + 1);
        List<String> lists = new ArrayList<>();
        source.nodeIds().forEach(id -> lists.add(chosen + id));
        source.nodeNames().forEach(name -> lists.add(chosen + name));
        return lists;
    }

    private Set<String> commandNames(CommandSession session) {
        Set<String> names = commands.get().names(session);
        names.addAll(OptionalCommands.of(source.bundleNames()));
        return names;
    }
}
