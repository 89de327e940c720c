package carousel.shell.internal.filter;

import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.Invocation;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The commands that read a pipe or a file. Those of Gogo JLine do not fit into a node: they read lines and files of any
 * size into its heap, and they have another option parser and help format.
 */
public final class Filters {
    private static final int DEFAULT_LINES = 10;
    private static final Pattern WORD = Pattern.compile("\\S+");

    private static final String HEAD = """
            Prints the first lines.

            Usage:
              head [-n COUNT] [FILE]

            Options:
              -n, --lines COUNT  Print this number of lines (default: 10).

            Examples:
              bundle:list | head -n 5""";

    private static final String TAIL = """
            Prints the last lines.

            Usage:
              tail [-n COUNT] [FILE]

            Options:
              -n, --lines COUNT  Print this number of lines (default: 10). +COUNT starts at that line.

            Examples:
              bundle:list | tail -n 5
              links | tail -n +2""";

    private static final String CAT = """
            Prints a text file.

            Usage:
              cat [FILE]

            Examples:
              cat /etc/corosync/corosync.conf""";

    private static final String WC = """
            Counts lines and words.

            Usage:
              wc [OPTIONS] [FILE]

            Options:
              -l, --lines  Print the number of lines.
              -w, --words  Print the number of words.

            Examples:
              cmapctl nodelist. | wc -l""";

    private Filters() {}

    public static List<Builtin> builtins() {
        return List.of(
                new Builtin("grep shell:grep", Grep.HELP, Grep::run),
                new Builtin("sort shell:sort", Sort.HELP, Sort::run),
                new Builtin("head shell:head", HEAD, call -> copy(call, 1, count(call))),
                new Builtin("tail shell:tail", TAIL, Filters::tail),
                new Builtin("cat shell:cat", CAT, call -> copy(call, 1, Long.MAX_VALUE)),
                new Builtin("wc shell:wc", WC, Filters::wordCount));
    }

    private static long count(Invocation call) throws CommandFailure {
        return call.line().number("--lines", 0, Long.MAX_VALUE, DEFAULT_LINES);
    }

    private static @Nullable String copy(Invocation call, long firstLine, long lastLine)
            throws CommandFailure, InterruptedException, IOException {
        try (LineInput input = LineInput.open(call, 0)) {
            for (long number = 1; number <= lastLine; number++) {
                String line = input.next();
                if (line == null) {
                    break;
                }
                if (number >= firstLine) {
                    ToolOutput.ofCommand().line(line);
                }
            }
        }
        return null;
    }

    private static @Nullable String tail(Invocation call) throws CommandFailure, InterruptedException, IOException {
        String count = call.line().value("--lines").orElse("");
        if (count.startsWith("+")) {
            return copy(
                    call, call.line().parseNumber("--lines", count.substring(1), 0, Long.MAX_VALUE), Long.MAX_VALUE);
        }
        return LineBuffer.read(call, count(call)).stream()
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    private static String wordCount(Invocation call) throws CommandFailure, InterruptedException, IOException {
        long lines = 0;
        long words = 0;
        try (LineInput input = LineInput.open(call, 0)) {
            for (String line = input.next(); line != null; line = input.next()) {
                lines++;
                words += WORD.matcher(line).results().count();
            }
        }
        if (call.line().has("-l") == call.line().has("-w")) {
            return lines + " " + words;
        }
        return Long.toString(call.line().has("-l") ? lines : words);
    }
}
