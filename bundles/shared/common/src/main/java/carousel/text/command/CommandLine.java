package carousel.text.command;

import carousel.text.Printable;
import carousel.text.command.CommandSyntax.Option;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The arguments of a command, parsed by {@link Getopt} and checked against its {@link CommandSyntax help text}. */
public final class CommandLine {
    /** Getopt identifies options by letter. Options without one get a character from Unicode's private use area. */
    private static final int FIRST_PRIVATE_LETTER = 0xE000;

    private final CommandSyntax syntax;
    private final Map<Option, List<String>> given = new LinkedHashMap<>();
    private String subcommand = "";
    private List<String> operands = List.of();

    private CommandLine(CommandSyntax syntax) {
        this.syntax = syntax;
    }

    /**
     * Parses a command's arguments. If they ask for help, the operands are not checked.
     *
     * @throws CommandFailure if an option is unknown, or the arguments fit no line of the usage
     */
    public static CommandLine parse(String help, String... arguments) throws CommandFailure {
        CommandLine line = new CommandLine(CommandSyntax.of(help));
        // Gogo passes an unset variable as null.
        line.readOptions(Stream.of(arguments).map(String::valueOf).toList());
        if (!line.isHelp()) {
            line.selectForm();
        }
        return line;
    }

    /** Parses arguments that end in free text, which begins at an index and may contain words with a leading dash. */
    public static CommandLine parseWithText(String help, int textIndex, String... arguments) throws CommandFailure {
        List<String> words = new ArrayList<>(Arrays.asList(arguments));
        if (words.size() > textIndex && !"--help".equals(words.get(textIndex)) && !"-h".equals(words.get(textIndex))) {
            words.add(textIndex, "--");
        }
        return parse(help, words.toArray(String[]::new));
    }

    private void readOptions(List<String> arguments) throws CommandFailure {
        StringBuilder letters = new StringBuilder();
        List<Getopt.LongOption> longOptions = new ArrayList<>();
        Map<Character, Option> byLetter = new HashMap<>();
        for (Option option : syntax.options()) {
            for (String name : option.names()) {
                boolean isLong = name.startsWith("--");
                char letter = isLong ? (char) (FIRST_PRIVATE_LETTER + longOptions.size()) : name.charAt(1);
                if (isLong) {
                    longOptions.add(new Getopt.LongOption(name.substring(2), letter));
                }
                letters.append(letter).append(option.takesValue() ? ":" : "");
                byLetter.putIfAbsent(letter, option);
            }
        }
        Getopt parsed;
        try {
            parsed = Getopt.parse(syntax.name(), letters.toString(), longOptions, arguments);
        } catch (CommandFailure e) {
            throw new CommandFailure(e.message() + helpAdvice());
        }
        for (Getopt.Option option : parsed.options()) {
            given.computeIfAbsent(Objects.requireNonNull(byLetter.get(option.letter())), first -> new ArrayList<>())
                    .add(Objects.requireNonNullElse(option.value(), ""));
        }
        operands = parsed.operands();
    }

    private void selectForm() throws CommandFailure {
        UsageForm form = syntax.forms().stream()
                .filter(candidate -> candidate.matches(operands))
                .findFirst()
                .orElseThrow(this::mismatch);
        for (Map.Entry<Option, List<String>> entry : given.entrySet()) {
            check(form, entry.getKey(), entry.getValue());
        }
        if (form.subcommands().isEmpty()) {
            return;
        }
        subcommand = operands.isEmpty() ? form.subcommands().get(0) : operands.get(0);
        operands = operands.stream().skip(1).toList();
    }

    private void check(UsageForm form, Option option, List<String> values) throws CommandFailure {
        String name = option.names().get(option.names().size() - 1);
        if (!syntax.allows(form, option)) {
            throw usageError("option '" + name + "' does not apply to \"" + form.text() + "\"");
        }
        for (String value : values) {
            if (option.takesValue() && !UsageForm.accepts(option.value(), value)) {
                throw usageError("invalid value \"" + value + "\" for " + name + ", expected " + option.value());
            }
        }
    }

    /** Describes the first operand that no form accepts, or the one that is missing. */
    private CommandFailure mismatch() {
        int accepted = syntax.forms().stream()
                .mapToInt(form -> form.countAccepted(operands))
                .max()
                .orElse(0);
        String expected = syntax.forms().stream()
                .filter(form -> form.countAccepted(operands) == accepted)
                .flatMap(form -> form.wordAt(accepted).stream())
                .flatMap(word -> UsageForm.alternatives(word).stream())
                .distinct()
                .collect(Collectors.joining("|"));
        String problem = accepted == operands.size()
                ? "missing argument"
                : "unexpected argument \"" + operands.get(accepted) + "\"";
        return usageError(expected.isEmpty() ? problem : problem + ", expected " + expected);
    }

    public boolean isHelp() {
        return has("--help");
    }

    public boolean isJson() {
        return has("--json");
    }

    /** Returns whether an option was given under any of its names. */
    public boolean has(String option) {
        return !values(option).isEmpty();
    }

    /** Returns the last value of an option. */
    public Optional<String> value(String option) {
        return values(option).stream().reduce((earlier, later) -> later);
    }

    /**
     * Returns all values of an option, in their order.
     *
     * @throws IllegalArgumentException if the help text does not list the option
     */
    public List<String> values(String option) {
        Option known = syntax.option(option)
                .orElseThrow(() -> new IllegalArgumentException(syntax.name() + " has no option " + option));
        return List.copyOf(given.getOrDefault(known, List.of()));
    }

    /** Returns the value of an option as a whole number from {@code min} to {@code max}. */
    public long number(String option, long min, long max, long defaultValue) throws CommandFailure {
        Optional<String> value = value(option);
        return value.isEmpty() ? defaultValue : parseNumber(option, value.get(), min, max);
    }

    /** Parses an argument as a whole number from {@code min} to {@code max}. The name appears in the usage error. */
    public long parseNumber(String name, String text, long min, long max) throws CommandFailure {
        if (!text.matches("-?[0-9]{1,18}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
            throw usageError("invalid value \"" + text + "\" for " + name + ", expected "
                    + (max == Long.MAX_VALUE ? "a number of at least " + min : min + " to " + max));
        }
        return Long.parseLong(text);
    }

    /** Returns the subcommand, which may be a default such as {@code [list]}, or an empty string if there is none. */
    public String subcommand() {
        return subcommand;
    }

    /** Returns the operands after the subcommand. */
    public List<String> operands() {
        return operands;
    }

    /** Returns a failure that names the command and points to its help. Control characters are escaped. */
    public CommandFailure usageError(String problem) {
        return new CommandFailure(syntax.name() + ": " + Printable.of(problem) + helpAdvice());
    }

    private String helpAdvice() {
        return "; see " + syntax.name() + " -h";
    }
}
