package carousel.logging;

import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.Level;

/** Corosync's log priorities, the most urgent first (logging reference 2). */
public enum LogPriority {
    /** The system is unusable. */
    EMERG(0),
    /** Immediate action is required. */
    ALERT(1),
    /** A critical condition. */
    CRIT(2),
    /** An error. */
    ERROR(3),
    /** A warning. */
    WARNING(4),
    /** A normal but significant event. Most lines that operators look for have this priority. */
    NOTICE(5),
    /** An informational message. */
    INFO(6),
    /** A debug message. */
    DEBUG(7),
    /** More detailed than debug. Syslog has no such severity, so these lines are sent with the debug severity. */
    TRACE(7);

    private static final int WORD_WIDTH = 7;

    private static final Map<String, LogPriority> MARKED =
            Map.of("emerg", EMERG, "alert", ALERT, "crit", CRIT, "notice", NOTICE);

    private final int severity;
    private final String word = name().toLowerCase(Locale.ROOT);
    private final String paddedWord = word + " ".repeat(WORD_WIDTH - word.length());

    LogPriority(int severity) {
        this.severity = severity;
    }

    /** Returns the syslog severity, 0 to 7. */
    public int severity() {
        return severity;
    }

    /** Returns the name that appears in log lines. */
    public String word() {
        return word;
    }

    /** Returns the priority's name, padded to 7 characters (logging reference 4). */
    String paddedWord() {
        return paddedWord;
    }

    /** Returns whether this priority is at least as urgent as {@code lowest}. */
    public boolean isAtLeast(LogPriority lowest) {
        return compareTo(lowest) <= 0;
    }

    /** Maps an SLF4J level to a priority. The markers emerg, alert, crit and notice override the level. */
    static LogPriority of(Level level, @Nullable Marker marker) {
        LogPriority marked = marker == null ? null : MARKED.get(marker.getName());
        if (marked != null) {
            return marked;
        }
        return switch (level) {
            case ERROR -> ERROR;
            case WARN -> WARNING;
            case INFO -> INFO;
            case DEBUG -> DEBUG;
            case TRACE -> TRACE;
        };
    }
}
