package carousel.shell.internal.filter;

import carousel.shell.internal.command.Invocation;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The command {@code sort}. */
final class Sort {
    static final String HELP = """
            Sorts lines.

            Usage:
              sort [OPTIONS] [FILE]

            Lines with equal keys keep their order.

            Options:
              -k, --key FIELD             Compare from this field on, counted from 1; 2,3 ends at field 3.
              -t, --field-separator TEXT  Split the fields at this text instead of at blanks.
              -n, --numeric-sort          Compare the number at the start of the key.
              -f, --ignore-case           Ignore the difference between upper and lower case.
              -r, --reverse               Sort in descending order.
              -u, --unique                Print only the first of the lines with equal keys.

            Examples:
              bundle:list | sort -k 5
              cmapctl -m stats stats.srp. | sort -n -r -k 4 | head""";

    private static final int MAX_FIELD = 10_000;
    private static final Pattern NUMBER = Pattern.compile("\\s*-?([0-9]+([.][0-9]*)?|[.][0-9]+)");

    private record Keyed(String line, String key, double number) {}

    private Sort() {}

    static String run(Invocation call) throws CommandFailure, InterruptedException, IOException {
        CommandLine options = call.line();
        UnaryOperator<String> keyOf = key(options);
        Comparator<Keyed> order = options.has("-n")
                ? Comparator.comparingDouble(Keyed::number)
                : Comparator.comparing(
                        Keyed::key,
                        options.has("-f") ? String.CASE_INSENSITIVE_ORDER : Comparator.<String>naturalOrder());
        List<Keyed> lines = new ArrayList<>();
        for (String line : LineBuffer.read(call, Long.MAX_VALUE)) {
            String key = keyOf.apply(line);
            Matcher number = NUMBER.matcher(key);
            lines.add(new Keyed(line, key, number.lookingAt() ? Double.parseDouble(number.group()) : 0));
        }
        lines.sort(options.has("-r") ? order.reversed() : order);
        boolean isUnique = options.has("-u");
        return IntStream.range(0, lines.size())
                .filter(i -> !isUnique || i == 0 || order.compare(lines.get(i - 1), lines.get(i)) != 0)
                .mapToObj(i -> lines.get(i).line() + "\n")
                .collect(Collectors.joining());
    }

    private static UnaryOperator<String> key(CommandLine options) throws CommandFailure {
        if (!options.has("-k")) {
            return line -> line;
        }
        if (options.values("-k").size() > 1) {
            throw options.usageError("expected only one --key");
        }
        String[] range = options.values("-k").get(0).split(",", 2);
        long first = options.parseNumber("--key", range[0], 1, MAX_FIELD);
        long last = range.length == 1 ? MAX_FIELD : options.parseNumber("--key", range[1], first, MAX_FIELD);
        Optional<String> separator = options.value("-t");
        Pattern between = Pattern.compile(separator.map(Pattern::quote).orElse("\\s+"));
        return line -> between.splitAsStream(separator.isPresent() ? line : line.stripLeading())
                .limit(last)
                .skip(first - 1)
                .collect(Collectors.joining(separator.orElse(" ")));
    }
}
