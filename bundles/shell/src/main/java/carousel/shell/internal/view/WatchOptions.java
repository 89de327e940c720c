package carousel.shell.internal.view;

import carousel.shell.internal.command.Usage;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import java.time.Duration;

/** The options of {@code carousel:watch}. The command exits after {@code count} intervals. */
record WatchOptions(boolean usage, boolean json, Duration interval, long count) {

    private static final long MIN_INTERVAL_MILLIS = 100;
    private static final long MAX_INTERVAL_MILLIS = 3_600_000;
    private static final int MILLIS_PER_SECOND = 1000;

    static WatchOptions parse(String... arguments) throws CommandFailure {
        CommandLine line = CommandLine.parse(Usage.WATCH, arguments);
        return new WatchOptions(
                line.isHelp(),
                line.isJson(),
                interval(line.value("--interval").orElse("1")),
                line.has("--count") ? count(line.value("--count").orElseThrow()) : Long.MAX_VALUE);
    }

    private static Duration interval(String text) throws CommandFailure {
        if (text.matches("[0-9]{1,7}([.][0-9]{1,6})?")) {
            long millis = Math.round(Double.parseDouble(text) * MILLIS_PER_SECOND);
            if (millis >= MIN_INTERVAL_MILLIS && millis <= MAX_INTERVAL_MILLIS) {
                return Duration.ofMillis(millis);
            }
        }
        throw new CommandFailure("watch: invalid interval " + Printable.of(text) + ", expected 0.1 to 3600 seconds");
    }

    private static long count(String text) throws CommandFailure {
        if (text.matches("[1-9][0-9]{0,17}")) {
            return Long.parseLong(text);
        }
        throw new CommandFailure("watch: invalid count " + Printable.of(text) + ", expected a positive number");
    }
}
