package carousel.shell.internal.filter;

import carousel.shell.internal.command.Invocation;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.command.ToolOutput;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** The command {@code grep}. */
final class Grep {
    static final String HELP = """
            Prints the lines that match a regular expression.

            Usage:
              grep [OPTIONS] PATTERN [FILE]

            Exits with 1 if no line matches. Put a pattern with special characters in single quotes.

            Options:
              -i, --ignore-case           Ignore the difference between upper and lower case.
              -v, --invert-match          Select the lines that do not match.
              -w, --word-regexp           Match whole words only.
              -F, --fixed-strings         Take PATTERN literally.
              -E, --extended-regexp       Take PATTERN as a Java regular expression (default).
              -n, --line-number           Print the number of each line.
              -c, --count                 Print only the number of selected lines.
              -q, --quiet                 Print nothing, and stop at the first selected line.
              -A, --after-context COUNT   Also print lines after each selected line.
              -B, --before-context COUNT  Also print lines before each selected line.
              -C, --context COUNT         Also print lines on both sides.

            Examples:
              bundle:list | grep -v Active
              log:tail | grep -i 'token|link'""";

    private final CommandLine options;
    private final Pattern pattern;
    private final long linesAfter;
    private final LineBuffer before;
    private final boolean hasContext;
    private final ToolOutput output = ToolOutput.ofCommand();
    private long lastPrinted;
    private long printUntil;

    private Grep(CommandLine options) throws CommandFailure {
        this.options = options;
        pattern = pattern(options);
        long context = options.number("-C", 0, LineBuffer.MAX_LINES, 0);
        long linesBefore = options.number("-B", 0, LineBuffer.MAX_LINES, context);
        linesAfter = options.number("-A", 0, LineBuffer.MAX_LINES, context);
        before = new LineBuffer(linesBefore);
        hasContext = linesBefore + linesAfter > 0;
    }

    static @Nullable Object run(Invocation call) throws CommandFailure, InterruptedException, IOException {
        Grep grep = new Grep(call.line());
        try (LineInput input = LineInput.open(call, 1)) {
            grep.search(input);
        } catch (CancellationException e) {
            throw new InterruptedException();
        } catch (StackOverflowError e) {
            throw new CommandFailure("grep: a line is too long for this pattern");
        }
        return null;
    }

    private static Pattern pattern(CommandLine options) throws CommandFailure {
        String given = options.operands().get(0);
        String expression = options.has("-F") ? Pattern.quote(given) : given;
        try {
            return Pattern.compile(
                    options.has("-w") ? "(?<!\\w)(?:" + expression + ")(?!\\w)" : expression,
                    options.has("-i") ? Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE : 0);
        } catch (PatternSyntaxException e) {
            throw options.usageError("invalid pattern \"" + given + "\": " + e.getDescription());
        }
    }

    private void search(LineInput input) throws CommandFailure, InterruptedException {
        boolean isInverted = options.has("-v");
        boolean isQuiet = options.has("-q");
        boolean isCounting = options.has("-c");
        long selected = 0;
        long number = 0;
        for (String line = input.next(); line != null; line = input.next()) {
            boolean isSelected = pattern.matcher(new Interruptible(line)).find() != isInverted;
            if (isSelected && isQuiet) {
                return;
            }
            selected += isSelected ? 1 : 0;
            if (!isCounting) {
                show(++number, line, isSelected);
            }
        }
        if (isCounting && !isQuiet) {
            output.line(Long.toString(selected));
        }
        if (selected == 0) {
            throw new CommandFailure("");
        }
    }

    private void show(long number, String line, boolean isSelected) throws CommandFailure {
        if (isSelected) {
            List<String> context = before.drain();
            for (int i = 0; i < context.size(); i++) {
                print(number - context.size() + i, "-", context.get(i));
            }
            print(number, ":", line);
            printUntil = number + linesAfter;
        } else if (number <= printUntil) {
            print(number, "-", line);
        } else {
            before.add(line);
        }
    }

    private void print(long number, String separator, String line) {
        if (hasContext && lastPrinted > 0 && number > lastPrinted + 1) {
            output.line("--");
        }
        output.line(options.has("-n") ? number + separator + line : line);
        lastPrinted = number;
    }

    /** Lets Ctrl-C stop a pattern that backtracks for hours. The matcher itself ignores interrupts. */
    private record Interruptible(String text) implements CharSequence {
        @Override
        public char charAt(int index) {
            if (Thread.interrupted()) {
                throw new CancellationException();
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
