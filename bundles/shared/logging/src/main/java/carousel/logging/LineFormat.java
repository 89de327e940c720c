package carousel.logging;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/**
 * The format of a log line (logging 4). Immutable.
 *
 * @param time the precision of the timestamp
 * @param process the text between the timestamp and the priority, for example {@code [23882] node1 corosync}; empty to
 *     omit it
 * @param fileLine whether the caller's file and line precede the message
 * @param functionName whether the caller's method name precedes the message
 */
public record LineFormat(Time time, String process, boolean fileLine, boolean functionName) {
    private static final int SUBSYSTEM_WIDTH = 6;
    private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";
    private static final ZoneId ZONE = ZoneId.systemDefault();

    /** The precision of the timestamp, set by {@code logging.timestamp}. */
    public enum Time {
        /** No timestamp. */
        OFF,
        /** A timestamp with seconds. */
        SECONDS,
        /** A timestamp with milliseconds. */
        HIGH_RESOLUTION
    }

    /** The default format for standard error. */
    public static final LineFormat DEFAULT = new LineFormat(Time.HIGH_RESOLUTION, "", false, false);

    /** Appends the whole line with its terminator, followed by the stack trace if the line has an exception. */
    public void append(StringBuilder target, LogLine line) {
        if (time != Time.OFF) {
            appendTime(target, line.epochMillis());
        }
        if (!process.isEmpty()) {
            target.append(process).append(' ');
        }
        target.append(line.priority().paddedWord()).append(' ');
        appendMessage(target, line);
        target.append('\n');
        if (line.failure() != null) {
            StringWriter stack = new StringWriter();
            line.failure().printStackTrace(new PrintWriter(stack));
            target.append(stack);
        }
    }

    /** Appends a time like {@code Nov 06 11:31:58.307}. A DateTimeFormatter would load locale data at every start. */
    private void appendTime(StringBuilder target, long epochMillis) {
        LocalDateTime local = LocalDateTime.ofInstant(Instant.ofEpochMilli(epochMillis), ZONE);
        int monthEnd = 3 * local.getMonthValue();
        target.append(MONTHS, monthEnd - 3, monthEnd);
        appendTwoDigits(target.append(' '), local.getDayOfMonth());
        appendTwoDigits(target.append(' '), local.getHour());
        appendTwoDigits(target.append(':'), local.getMinute());
        appendTwoDigits(target.append(':'), local.getSecond());
        if (time == Time.HIGH_RESOLUTION) {
            int millis = Math.floorMod(epochMillis, 1000);
            appendTwoDigits(target.append('.').append(millis / 100), millis % 100);
        }
        target.append(' ');
    }

    private static void appendTwoDigits(StringBuilder target, int number) {
        target.append(number / 10).append(number % 10);
    }

    /** Appends the part that syslog receives: subsystem, caller and message, without a line terminator. */
    public void appendMessage(StringBuilder target, LogLine line) {
        target.append('[').append(line.subsystem());
        target.append(" ".repeat(Math.max(0, SUBSYSTEM_WIDTH - line.subsystem().length())));
        target.append("] ");
        appendCaller(target, line.caller());
        appendText(target, line.text());
    }

    private void appendCaller(StringBuilder target, @Nullable StackTraceElement caller) {
        if (caller == null || !(fileLine || functionName)) {
            return;
        }
        if (fileLine) {
            target.append(caller.getFileName()).append(':');
        }
        if (functionName) {
            target.append(caller.getMethodName());
        }
        if (fileLine) {
            target.append(functionName ? ":" : "").append(caller.getLineNumber());
        }
        target.append(' ');
    }

    /** Escapes line breaks and replaces control characters, so that a message cannot forge other log lines. */
    private static void appendText(StringBuilder target, String text) {
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            switch (character) {
                case '\n' -> target.append("\\n");
                case '\r' -> target.append("\\r");
                case '\t' -> target.append('\t');
                default -> target.append(Character.isISOControl(character) ? '?' : character);
            }
        }
    }
}
