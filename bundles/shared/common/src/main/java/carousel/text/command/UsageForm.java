package carousel.text.command;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One line of a command's usage, such as {@code config set PID KEY=VALUE... [--group GROUP]}.
 *
 * <p>A word in lower case stands for itself, and any other word is a placeholder. {@code |} separates alternatives.
 * Operands in brackets are optional and come last, and {@code ...} repeats the last one. Each option has its own
 * brackets.
 *
 * @param text the line as written
 * @param words the operands
 * @param optionNames the options that the line names
 */
public record UsageForm(String text, String command, List<String> words, List<String> optionNames) {
    private static final Pattern OPTION = Pattern.compile("\\[(-[\\w-]+|OPTIONS)[^]]*](\\.\\.\\.)?");

    static UsageForm parse(String text) {
        List<String> words = List.of(OPTION.matcher(text).replaceAll("").split(" +"));
        List<String> optionNames =
                OPTION.matcher(text).results().map(match -> match.group(1)).toList();
        return new UsageForm(text, words.get(0), words.subList(1, words.size()), optionNames);
    }

    /** Returns the literals and placeholders of a word, without brackets and dots. */
    public static List<String> alternatives(String word) {
        return Stream.of(word.split("\\|"))
                .map(alternative -> alternative.replaceAll("[\\[\\]]|\\.\\.\\.", ""))
                .toList();
    }

    /** Returns whether an alternative stands for itself. */
    public static boolean isLiteral(String alternative) {
        return alternative.chars().noneMatch(Character::isUpperCase);
    }

    static boolean accepts(String word, String argument) {
        return alternatives(word).stream().anyMatch(choice -> !isLiteral(choice) || choice.equals(argument));
    }

    /** Returns the word that describes the operand at an index, or nothing if the form has fewer operands. */
    public Optional<String> wordAt(int index) {
        if (index < words.size()) {
            return Optional.of(words.get(index));
        }
        // A list such as NODE[,NODE...] repeats within one operand.
        String last = words.isEmpty() ? "" : words.get(words.size() - 1);
        return last.contains("...") && !last.contains(",") ? Optional.of(last) : Optional.empty();
    }

    /** Returns how many of the first operands fit this form. */
    public int countAccepted(List<String> operands) {
        for (int i = 0; i < operands.size(); i++) {
            Optional<String> word = wordAt(i);
            if (word.isEmpty() || !accepts(word.get(), operands.get(i))) {
                return i;
            }
        }
        return operands.size();
    }

    boolean matches(List<String> operands) {
        return countAccepted(operands) == operands.size()
                && (operands.size() >= words.size()
                        || words.get(operands.size()).startsWith("["));
    }

    /** Returns the names of the subcommand that this form begins with, if any. */
    List<String> subcommands() {
        List<String> first = words.isEmpty() ? List.of() : alternatives(words.get(0));
        return first.stream().allMatch(UsageForm::isLiteral) ? first : List.of();
    }

    boolean names(CommandSyntax.Option option) {
        return !Collections.disjoint(optionNames, option.names());
    }
}
