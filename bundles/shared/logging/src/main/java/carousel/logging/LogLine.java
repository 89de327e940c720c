package carousel.logging;

import org.jspecify.annotations.Nullable;

/**
 * A log event.
 *
 * @param epochMillis the time of the event
 * @param priority its severity
 * @param subsystem the Corosync-style name of the subsystem that logged it
 * @param text the message, which can contain any characters
 * @param failure the exception whose stack trace is logged, or null
 * @param caller the source location, or null if no sink needs it
 */
public record LogLine(
        long epochMillis,
        LogPriority priority,
        String subsystem,
        String text,
        @Nullable Throwable failure,
        @Nullable StackTraceElement caller) {}
