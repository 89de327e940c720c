package carousel.text.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The syntax of a command, read from its help text. The help, the parser and tab completion use this one text, so they
 * cannot disagree. It is a constant, which lets the shell read it from another bundle's {@code @Descriptor}.
 *
 * <pre>
 * Lists or cancels orders.
 *
 * Usage:
 *   orders [list] [--json]         List the orders.
 *   orders cancel|hold ORDER...    Cancel orders, or put them on hold.
 *
 * Options:
 *   -t, --timeout SECONDS  Give up after this time.
 *   --json                 Print JSON.
 *
 * Examples:
 *   orders cancel 17
 * </pre>
 *
 * <p>The first line is the summary. An entry of a section is indented by two spaces, and two more spaces separate it
 * from its description. Lines with a deeper indentation and other paragraphs are free text. Every command has the
 * options {@code -h} and {@code --help} without listing them.
 */
public record CommandSyntax(List<UsageForm> forms, List<Option> options) {
    private static final String USAGE = "Usage:";

    /**
     * An option.
     *
     * @param names its names with their dashes
     * @param value the word that describes its value, or an empty string if it takes none
     */
    public record Option(List<String> names, String value) {
        private static Option parse(String entry) {
            List<String> words = List.of(entry.split(",? "));
            String last = words.get(words.size() - 1);
            return last.startsWith("-") ? new Option(words, "") : new Option(words.subList(0, words.size() - 1), last);
        }

        public boolean takesValue() {
            return !value.isEmpty();
        }
    }

    /** Returns whether a text has the format that {@link #of} reads. */
    public static boolean isHelp(String text) {
        return !entries(text, USAGE).isEmpty();
    }

    /**
     * Reads a help text.
     *
     * @throws IllegalArgumentException if it has no usage section
     */
    public static CommandSyntax of(String help) {
        List<UsageForm> forms =
                entries(help, USAGE).stream().map(UsageForm::parse).toList();
        if (forms.isEmpty()) {
            throw new IllegalArgumentException("The help text has no section \"" + USAGE + "\": " + help);
        }
        List<Option> options = new ArrayList<>();
        entries(help, "Options:").forEach(entry -> options.add(Option.parse(entry)));
        options.add(Option.parse("-h, --help"));
        return new CommandSyntax(forms, List.copyOf(options));
    }

    private static List<String> entries(String help, String heading) {
        return help.lines()
                .dropWhile(line -> !line.equals(heading))
                .skip(1)
                .takeWhile(line -> line.startsWith("  "))
                .filter(line -> !line.startsWith("   ") && !line.isBlank())
                .map(line -> line.strip().split(" {2}", 2)[0])
                .toList();
    }

    /** Returns the command's name. */
    public String name() {
        return forms.get(0).command();
    }

    /** Finds an option by any of its names, such as {@code -t} or {@code --timeout}. */
    public Optional<Option> option(String name) {
        return options.stream().filter(option -> option.names().contains(name)).findFirst();
    }

    /** Returns whether a form accepts an option. An option that no form names belongs to all forms. */
    public boolean allows(UsageForm form, Option option) {
        return form.names(option) || forms.stream().noneMatch(other -> other.names(option));
    }
}
