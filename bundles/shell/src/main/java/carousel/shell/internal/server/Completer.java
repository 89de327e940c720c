package carousel.shell.internal.server;

import carousel.shell.internal.cmapctl.CmapctlOptions;
import carousel.shell.internal.cpgtool.CpgCommand;
import carousel.shell.internal.view.SamCommand;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.felix.service.command.CommandSession;

/** Computes tab completions. Each candidate is a whole word, not only the missing suffix. */
final class Completer {
    /** The characters after which a command name follows. */
    private static final String SEPARATORS = ";|&({\n";

    /** The commands that take a bundle name. felix:start is absent because it takes only ids and locations. */
    private static final Set<String> BUNDLE_COMMANDS = Set.of("stop", "update", "uninstall");

    private static final Set<String> GROUP_SUB_COMMANDS = Set.of("members", "join", "leave", "send", "watch");

    /** The long options by command. Short options are not completed. */
    private static final Map<String, List<String>> LONG_OPTIONS = Map.ofEntries(
            Map.entry("cmapctl", List.of("--help", "--json")),
            Map.entry(
                    "cfgtool",
                    List.of(
                            "--address",
                            "--brief",
                            "--force",
                            "--help",
                            "--json",
                            "--kill",
                            "--nodes",
                            "--reload",
                            "--reopen",
                            "--shutdown",
                            "--status")),
            Map.entry("cpgtool", List.of("--help", "--json")),
            Map.entry("quorumtool", List.of("--help", "--json")),
            Map.entry("keygen", List.of("--help", "--key-file", "--less-secure", "--random-file", "--size")),
            Map.entry("ring", List.of("--help", "--json")),
            Map.entry("links", List.of("--help", "--json")),
            Map.entry("doctor", List.of("--help", "--json")),
            Map.entry("quarantine", List.of("--help", "--json")),
            Map.entry("maglev", List.of("--help", "--json")),
            Map.entry("providers", List.of("--help", "--json")),
            Map.entry("services", List.of("--help", "--json")),
            Map.entry("sam", List.of("--help", "--json")),
            Map.entry("deploy", List.of("--help", "--json")),
            Map.entry("undeploy", List.of("--help", "--json")),
            Map.entry("on", List.of("--help", "--json", "--timeout")),
            Map.entry("config", List.of("--group", "--help", "--json")),
            Map.entry("watch", List.of("--count", "--help", "--interval", "--json")),
            Map.entry("shutdown", List.of("--force")));

    private final CompletionSource source;

    Completer(CompletionSource source) {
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
        String command = words.get(0).toLowerCase(Locale.ROOT);
        int colon = command.indexOf(':');
        String scope = command.substring(0, Math.max(colon, 0));
        String function = command.substring(colon + 1);
        if (function.equals("help")) {
            return words.size() == 1 ? commandNames(session) : List.of();
        }
        if (scope.isEmpty() || scope.equals("carousel")) {
            Collection<String> known = prefix.startsWith("-")
                    ? LONG_OPTIONS.getOrDefault(function, List.of())
                    : arguments(function, words, prefix);
            if (!known.isEmpty()) {
                return known;
            }
        }
        if (BUNDLE_COMMANDS.contains(function) && (scope.isEmpty() || scope.equals("felix"))) {
            return source.bundleNames();
        }
        return List.of();
    }

    /** Returns the argument candidates for a command in the scope {@code carousel}. */
    private Collection<String> arguments(String function, List<String> words, String prefix) {
        String before = words.get(words.size() - 1);
        return switch (function) {
            case "cpg" -> {
                if (words.size() == 1) {
                    yield CpgCommand.SUB_COMMANDS;
                }
                yield words.size() == 2 && GROUP_SUB_COMMANDS.contains(before) ? source.groupNames() : List.of();
            }
            case "cmapctl" -> cmapctl(words, before, prefix);
            case "cfgtool" -> Set.of("-k", "-a", "--kill", "--address").contains(before) ? source.nodeIds() : List.of();
            case "quorumtool" ->
                switch (before) {
                    case "-n" -> source.nodeIds();
                    case "-o" -> List.of("a", "i", "n");
                    default -> List.of();
                };
            case "kill" -> words.size() == 1 ? source.nodeIds() : List.of();
            case "undeploy" -> isFirstOperand(words) ? source.bundleNames() : List.of();
            case "on" -> isFirstOperand(words) ? nodeLists(prefix) : List.of();
            case "config" -> isFirstOperand(words) ? List.of("list", "set", "unset") : List.of();
            case "quarantine" -> words.size() == 1 ? List.of("release") : nodeLists("");
            case "links" -> source.links();
            case "sam" -> words.size() == 1 ? SamCommand.ACTIONS : List.of();
            default -> List.of();
        };
    }

    /** Returns whether the word being completed is the first operand, that is, only options precede it. */
    private static boolean isFirstOperand(List<String> words) {
        int next = 1;
        while (next < words.size() && words.get(next).startsWith("-")) {
            next += Set.of("--group", "--timeout").contains(words.get(next)) ? 2 : 1;
        }
        return next == words.size();
    }

    /** Returns the completions of a comma-separated list of nodes: "all", and the list so far plus each id or name. */
    private List<String> nodeLists(String prefix) {
        String chosen = prefix.substring(0, prefix.lastIndexOf(',') + 1);
        List<String> lists = new ArrayList<>(List.of("all"));
        source.nodeIds().forEach(id -> lists.add(chosen + id));
        source.nodeNames().forEach(name -> lists.add(chosen + name));
        return lists;
    }

    private Collection<String> cmapctl(List<String> words, String before, String prefix) {
        return switch (before) {
            case "-m" -> List.of("icmap", "stats");
            case "-C" -> CmapctlOptions.CLEAR_TARGETS;
            default -> {
                int map = words.indexOf("-m");
                boolean statistics = map > 0 && words.get(map + 1).equals("stats");
                yield source.keyNames(statistics, prefix);
            }
        };
    }

    /** Returns every command name with and without its scope. Gogo accepts both forms. */
    private static Set<String> commandNames(CommandSession session) {
        Set<String> names = new TreeSet<>();
        if (session.get(".commands") instanceof Collection<?> commands) {
            for (Object command : commands) {
                String name = command.toString();
                names.add(name);
                names.add(name.substring(name.indexOf(':') + 1));
            }
        }
        return names;
    }
}
