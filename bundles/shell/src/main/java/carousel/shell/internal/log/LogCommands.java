package carousel.shell.internal.log;

import carousel.api.internal.log.RecentLog;
import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.Invocation;
import carousel.shell.internal.command.Services;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import carousel.text.json.Json;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The commands that print the node's log. */
public record LogCommands(Services services, ZoneId zone) {
    private static final List<String> PRIORITIES =
            List.of("emerg", "alert", "crit", "error", "warning", "notice", "info", "debug", "trace");
    private static final long POLL_MILLIS = 100;
    private static final int TAIL_LINES = 10;

    private static final String DISPLAY = """
            Prints the recent lines of the node's log.

            Usage:
              log:display [OPTIONS] [SUBSYSTEM]

            The node keeps its last 1000 lines in memory.

            Options:
              -n, --lines COUNT  Print only this number of lines.
              -l, --level LEVEL  Print only this level and above: error, warning, notice, info or debug.
              --json             Print JSON.

            Examples:
              log:display -l warning
              log:display -n 20 TOTEM""";

    private static final String TAIL = """
            Prints the node's log continuously, until Ctrl-C.

            Usage:
              log:tail [OPTIONS] [SUBSYSTEM]

            Options:
              -n, --lines COUNT  Begin with this number of earlier lines (default: 10).
              -l, --level LEVEL  Print only this level and above: error, warning, notice, info or debug.
              --json             Print one JSON object per line.

            Examples:
              log:tail
              log:tail KNET | grep link""";

    private static final String FELIX_LOG = """
            Prints the node's log, like log:display.

            Usage:
              felix:log [LEVEL]
              felix:log COUNT [LEVEL]

            See also log:display, log:tail, log:get and log:set.

            Options:
              --json  Print JSON.

            Examples:
              felix:log 3 warn""";

    private record LineJson(Instant time, String level, String subsystem, String message) {}

    public List<Builtin> builtins() {
        return List.of(
                new Builtin("log:display", DISPLAY, call -> display(call, filter(call), count(call, Long.MAX_VALUE))),
                new Builtin("log:tail", TAIL, this::tail),
                new Builtin("felix:log log", FELIX_LOG, this::felixLog));
    }

    private static long count(Invocation call, long defaultCount) throws CommandFailure {
        return call.line().number("--lines", 0, Long.MAX_VALUE, defaultCount);
    }

    private static Predicate<RecentLog.Line> filter(Invocation call) throws CommandFailure {
        return atLeast(call, call.line().value("--level"))
                .and(line -> call.operands().isEmpty() || call.operand(0).equalsIgnoreCase(line.subsystem()));
    }

    private static Predicate<RecentLog.Line> atLeast(Invocation call, Optional<String> level) throws CommandFailure {
        int lowest = PRIORITIES.indexOf(LogLevels.parse(call.line(), level.orElse("trace"), PRIORITIES));
        return line -> PRIORITIES.indexOf(line.priority()) <= lowest;
    }

    private String felixLog(Invocation call) throws CommandFailure {
        boolean hasCount = call.operands().size() == 2
                || call.optionalOperand(0).orElse("").matches("[0-9]+");
        long count = hasCount ? call.line().parseNumber("COUNT", call.operand(0), 0, Long.MAX_VALUE) : Long.MAX_VALUE;
        return display(call, atLeast(call, call.optionalOperand(hasCount ? 1 : 0)), count);
    }

    private String display(Invocation call, Predicate<RecentLog.Line> filter, long count) throws CommandFailure {
        List<RecentLog.Line> lines = last(linesAfter(0), filter, count);
        return call.line().isJson()
                ? Json.text(
                        Map.of("lines", lines.stream().map(LogCommands::json).toList()))
                : lines.stream().map(this::text).collect(Collectors.joining("\n"));
    }

    /** Polls, so that a slow terminal can never delay the thread that writes the log. */
    private @Nullable Object tail(Invocation call) throws CommandFailure, InterruptedException {
        Predicate<RecentLog.Line> filter = filter(call);
        ToolOutput output = ToolOutput.ofCommand();
        long count = count(call, TAIL_LINES);
        long seen = 0;
        while (!output.out().checkError()) {
            List<RecentLog.Line> lines = linesAfter(seen);
            if (!lines.isEmpty()) {
                long skipped = lines.get(0).sequence() - seen - 1;
                if (seen > 0 && skipped > 0) {
                    output.error("(" + skipped + " lines were skipped because the log grows too fast)");
                }
                seen = lines.get(lines.size() - 1).sequence();
            }
            for (RecentLog.Line line : last(lines, filter, count)) {
                output.line(call.line().isJson() ? Json.line(json(line)) : text(line));
            }
            count = Long.MAX_VALUE;
            Thread.sleep(POLL_MILLIS);
        }
        return null;
    }

    private List<RecentLog.Line> linesAfter(long sequence) throws CommandFailure {
        return services.require(RecentLog.class, "carousel.recorder").lines(sequence, Integer.MAX_VALUE);
    }

    private static List<RecentLog.Line> last(List<RecentLog.Line> lines, Predicate<RecentLog.Line> filter, long count) {
        List<RecentLog.Line> selected = lines.stream().filter(filter).toList();
        return selected.subList((int) Math.max(0, selected.size() - count), selected.size());
    }

    /** Indents further lines, such as those of a stack trace, so that a message cannot forge a log line. */
    private String text(RecentLog.Line line) {
        String message =
                line.text().replace("\t", "  ").lines().map(Printable::of).collect(Collectors.joining("\n    "));
        return String.format(
                Locale.US,
                "%1$tb %1$td %1$tT.%1$tL %2$-7s [%3$-6s] %4$s",
                Instant.ofEpochMilli(line.epochMillis()).atZone(zone),
                line.priority(),
                Printable.of(line.subsystem()),
                message);
    }

    private static LineJson json(RecentLog.Line line) {
        return new LineJson(Instant.ofEpochMilli(line.epochMillis()), line.priority(), line.subsystem(), line.text());
    }
}
