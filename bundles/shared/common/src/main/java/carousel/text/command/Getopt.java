package carousel.text.command;

import carousel.text.Printable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A command's options and operands in their original order, parsed like GNU getopt_long(3). Options may follow
 * operands, short options may be combined, long names may be abbreviated if unambiguous, and everything after {@code
 * --} is an operand.
 */
public record Getopt(List<Option> options, List<String> operands) {
    /** One parsed option. A long option appears under its letter. The value is null if the option takes none. */
    public record Option(char letter, @Nullable String value) {
        /** Returns the value of an option that takes one. */
        public String required() {
            if (value == null) {
                throw new IllegalStateException("Option " + letter + " has no value");
            }
            return value;
        }

        /** Returns the value as a decimal number in a range, or fails with the message. */
        public long number(long min, long max, String message) throws CommandFailure {
            long number = required().matches("[0-9]{1,10}") ? Long.parseLong(required()) : -1;
            if (number < min || number > max) {
                throw new CommandFailure(message);
            }
            return number;
        }

        public int nodeId() throws CommandFailure {
            return (int) number(1, 0xffff_ffffL, "The nodeid was not valid, try a positive number");
        }
    }

    /** A long option's name, without dashes, and the letter that stands for it in a parsed {@link Option}. */
    public record LongOption(String name, char letter) {}

    public boolean has(char letter) {
        return options.stream().anyMatch(option -> option.letter() == letter);
    }

    /** Returns the values of all occurrences of an option that takes one. */
    public List<String> values(char letter) {
        return options.stream()
                .filter(option -> option.letter() == letter)
                .map(Option::required)
                .toList();
    }

    /** Returns the last value of an option, or null if it is missing. */
    public @Nullable String last(char letter) {
        List<String> values = values(letter);
        return values.isEmpty() ? null : values.getLast();
    }

    /**
     * Parses a command's arguments.
     *
     * @param program the command name, for error messages
     * @param letters the short options; a colon after a letter means that it takes a value
     * @param names the long options, in the order in which an ambiguity error lists them
     * @throws CommandFailure with getopt's error message
     */
    public static Getopt parse(String program, String letters, List<LongOption> names, List<String> arguments)
            throws CommandFailure {
        List<Option> options = new ArrayList<>();
        List<String> operands = new ArrayList<>();
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String argument = rest.next();
            if (argument.equals("--")) {
                rest.forEachRemaining(operands::add);
            } else if (argument.startsWith("--")) {
                options.add(longOption(program, letters, names, argument, rest));
            } else if (argument.length() > 1 && argument.charAt(0) == '-') {
                options.addAll(shortOptions(program, letters, argument, rest));
            } else {
                operands.add(argument);
            }
        }
        return new Getopt(List.copyOf(options), List.copyOf(operands));
    }

    /**
     * Parses like {@link #parse}, but rejects abbreviated names. This is for a program whose script reads some of the
     * same options, and would miss them.
     */
    public static Getopt parseUnabbreviated(
            String program, String letters, List<LongOption> names, List<String> arguments) throws CommandFailure {
        for (String argument : arguments) {
            String name = argument.split("=", 2)[0];
            if (name.startsWith("--")
                    && name.length() > 2
                    && !name.equals(
                            "--" + find(program, name.substring(2), names).name())) {
                throw new CommandFailure(program + ": unrecognized option '" + name + "'");
            }
        }
        return parse(program, letters, names, arguments);
    }

    private static Option longOption(
            String program, String letters, List<LongOption> names, String argument, Iterator<String> rest)
            throws CommandFailure {
        String[] nameAndValue = argument.substring(2).split("=", 2);
        LongOption option = find(program, nameAndValue[0], names);
        String value = nameAndValue.length == 2 ? nameAndValue[1] : null;
        boolean needsValue = hasValue(letters, option.letter());
        if (!needsValue && value != null) {
            throw new CommandFailure(program + ": option '--" + option.name() + "' doesn't allow an argument");
        }
        if (needsValue && value == null && !rest.hasNext()) {
            throw new CommandFailure(program + ": option '--" + option.name() + "' requires an argument");
        }
        return new Option(option.letter(), needsValue && value == null ? rest.next() : value);
    }

    private static LongOption find(String program, String name, List<LongOption> names) throws CommandFailure {
        List<LongOption> candidates =
                names.stream().filter(option -> option.name().startsWith(name)).toList();
        if (candidates.isEmpty()) {
            throw new CommandFailure(program + ": unrecognized option '--" + Printable.of(name) + "'");
        }
        for (LongOption candidate : candidates) {
            if (candidate.name().equals(name)) {
                return candidate;
            }
        }
        if (candidates.stream().mapToInt(LongOption::letter).distinct().count() > 1) {
            throw new CommandFailure(program + ": option '--" + name + "' is ambiguous; possibilities:"
                    + candidates.stream()
                            .map(candidate -> " '--" + candidate.name() + "'")
                            .collect(Collectors.joining()));
        }
        return candidates.get(0);
    }

    private static List<Option> shortOptions(String program, String letters, String argument, Iterator<String> rest)
            throws CommandFailure {
        List<Option> options = new ArrayList<>();
        for (int i = 1; i < argument.length(); i++) {
            char letter = argument.charAt(i);
            String attached = argument.substring(i + 1);
            if (letter == ':' || letters.indexOf(letter) < 0) {
                throw new CommandFailure(
                        program + ": invalid option -- '" + Printable.of(String.valueOf(letter)) + "'");
            }
            if (!hasValue(letters, letter)) {
                options.add(new Option(letter, null));
            } else if (attached.isEmpty() && !rest.hasNext()) {
                throw new CommandFailure(program + ": option requires an argument -- '" + letter + "'");
            } else {
                options.add(new Option(letter, attached.isEmpty() ? rest.next() : attached));
                break;
            }
        }
        return options;
    }

    private static boolean hasValue(String letters, char letter) {
        return letters.contains(letter + ":");
    }
}
