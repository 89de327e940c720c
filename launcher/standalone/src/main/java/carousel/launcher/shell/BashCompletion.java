package carousel.launcher.shell;

import carousel.text.command.CommandSyntax;
import carousel.text.command.NextWords;
import carousel.text.command.UsageForm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Completes a command line of {@code carousel} for {@code bin/bash-completion.sh}. Subcommands and options come from the
 * commands' help texts. A running node adds the names of nodes, applications and the like.
 *
 * <p>The first line of the output is {@code files} if bash should also offer file names, and otherwise {@code words}.
 * Each further line is a candidate for the last word.
 */
public final class BashCompletion {
    private static final String PROGRAM_PREFIX = "carousel-";
    private static final String STATE = "--state";
    private static final Set<String> PATHS = Set.of("FILE", "DIRECTORY");
    private static final Pattern LONG_OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z-]+");

    private final Path bin;
    private final Map<String, CommandSyntax> commands;
    private final SortedSet<String> candidates = new TreeSet<>();
    private @Nullable Path state;
    private boolean offersFiles;

    private BashCompletion(Path home) throws IOException {
        bin = home.resolve("bin");
        commands = CommandDefinitions.read(home.resolve("bundles"));
    }

    /** Prints the completions. The arguments are the distribution's directory and the line up to the cursor. */
    public static void main(String[] arguments) throws IOException {
        List<String> words = new ArrayList<>(List.of(arguments[1].stripLeading().split("\\s+", -1)));
        String prefix = words.remove(words.size() - 1);
        BashCompletion completion = new BashCompletion(Path.of(arguments[0]));
        List<String> typed = words.stream().skip(1).toList();
        boolean needsNode = completion.addDefined(typed, prefix);
        System.out.println(completion.offersFiles ? "files" : "words");
        completion.print(List.copyOf(completion.candidates), prefix);
        // The script ends this program if the node does not respond, and still uses the lines so far.
        if (needsNode) {
            completion.print(
                    completion.askNode(completion.withoutState(typed), prefix).stream()
                            .filter(candidate -> !completion.candidates.contains(candidate))
                            .toList(),
                    prefix);
        }
    }

    private void print(List<String> words, String prefix) {
        words.stream().filter(word -> word.startsWith(prefix)).forEach(System.out::println);
        System.out.flush();
    }

    /** Adds the candidates that the definitions give. Returns whether a running node may know more. */
    private boolean addDefined(List<String> typed, String prefix) throws IOException {
        if (typed.isEmpty() || typed.equals(List.of("help"))) {
            candidates.addAll(commands.keySet());
            candidates.addAll(programs());
            candidates.addAll(prefix.startsWith("-") ? List.of("--help", "--version") : List.of("status"));
            return candidates.stream().noneMatch(name -> name.startsWith(prefix));
        }
        String name = typed.get(0);
        CommandSyntax syntax = commands.get(name.equals("status") ? "ring" : name);
        boolean isProgram = programs().contains(name);
        if (typed.get(typed.size() - 1).equals(STATE)) {
            offersFiles = true;
            return false;
        }
        if (syntax == null && isProgram) {
            addOptionsOfProgram(name, prefix);
            return false;
        }
        if (typed.size() == 1 && prefix.startsWith("-") && !name.equals("keygen")) {
            candidates.add(STATE);
        }
        if (syntax == null) {
            return true;
        }
        List<String> words = withoutState(typed);
        boolean needsNode = false;
        for (String word : NextWords.of(syntax, words.subList(1, words.size()), prefix)) {
            if (UsageForm.isLiteral(word)) {
                candidates.add(word);
            } else if (PATHS.contains(word)) {
                offersFiles = true;
            } else {
                needsNode = true;
            }
        }
        return needsNode;
    }

    /** Removes the option that may follow the command's name, and remembers its directory. */
    private List<String> withoutState(List<String> typed) {
        List<String> words = new ArrayList<>(typed);
        if (words.size() > 2 && words.get(1).equals(STATE)) {
            state = Path.of(words.remove(2));
            words.remove(1);
        } else if (words.size() > 1 && words.get(1).startsWith(STATE + "=")) {
            state = Path.of(words.remove(1).substring(STATE.length() + 1));
        }
        return words;
    }

    /** Returns the commands that are programs of their own. */
    private List<String> programs() throws IOException {
        try (Stream<Path> files = Files.list(bin)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.startsWith(PROGRAM_PREFIX))
                    .map(name -> name.substring(PROGRAM_PREFIX.length()))
                    .filter(name -> commands.containsKey(name) || !name.equals("cluster"))
                    .toList();
        }
    }

    /** Adds the options that a program's help names. The script's timeout also ends that program. */
    private void addOptionsOfProgram(String name, String prefix) throws IOException {
        offersFiles = !prefix.startsWith("-");
        if (!offersFiles) {
            Process help = new ProcessBuilder(bin.resolve(PROGRAM_PREFIX + name).toString(), "--help")
                    .redirectErrorStream(true)
                    .start();
            LONG_OPTION
                    .matcher(new String(help.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .forEach(option -> candidates.add(option.group()));
        }
    }

    /** Returns the node's candidates, or none if no node runs or it belongs to another user. */
    private List<String> askNode(List<String> words, String prefix) {
        String line = String.join(" ", words) + " " + prefix;
        try (ShellConnection connection = ShellConnection.open(
                state != null ? state : RunningNodes.only(RunningNodes.stateDirectories(RunningNodes.SOCKETS)))) {
            return connection.complete(line, line.length());
        } catch (IOException | NodeAbsentException e) {
            return List.of();
        }
    }
}
