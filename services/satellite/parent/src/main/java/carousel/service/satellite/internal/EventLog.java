package carousel.service.satellite.internal;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.slf4j.event.Level;

/**
 * Logs the events of single satellites, and summarises an event that affects many. The lines that a summary replaces are
 * logged at the debug level. Use it on the event loop only.
 */
final class EventLog {
    /** Each kind is counted separately, so that a mass event hides no event of another kind. */
    enum Kind {
        CONNECTED(Level.INFO, "connected"),
        DISCONNECTED(Level.WARN, "disconnected"),
        RELEASED(Level.INFO, "were released to other parents"),
        NOT_CONNECTED_YET(Level.INFO, "are not connected yet"),
        UNREACHABLE(Level.WARN, "could not be reached"),
        AUTHENTICATION_FAILED(Level.WARN, "failed to authenticate"),
        REBALANCED(Level.INFO, "were moved by rebalancing"),
        NOT_REBALANCED(Level.INFO, "were left with their parents by rebalancing");

        private final Level level;
        private final String predicate;

        Kind(Level level, String predicate) {
            this.level = level;
            this.predicate = predicate;
        }
    }

    static final int MAX_LINES_PER_PERIOD = 10;
    static final int PERIOD_SECONDS = 10;

    private static final class Period {
        final long startNanos;
        int allowedLines;
        int omittedLines;
        String lastLine = "";

        Period(long startNanos, int allowedLines) {
            this.startNanos = startNanos;
            this.allowedLines = allowedLines;
        }
    }

    private final LongSupplier nanoTime;
    private final BiConsumer<Level, String> log;
    private final Map<Kind, Period> periods = new EnumMap<>(Kind.class);

    EventLog(LongSupplier nanoTime, BiConsumer<Level, String> log) {
        this.nanoTime = nanoTime;
        this.log = log;
    }

    void log(Kind kind, String line) {
        Period period = periods.computeIfAbsent(kind, _ -> new Period(nanoTime.getAsLong(), MAX_LINES_PER_PERIOD));
        if (period.allowedLines > 0) {
            period.allowedLines--;
            log.accept(kind.level, line);
        } else {
            period.omittedLines++;
            period.lastLine = line;
            log.accept(Level.DEBUG, line);
        }
    }

    /** Logs the summaries that are due. While a mass event continues, each period has only its summary. */
    void poll() {
        long now = nanoTime.getAsLong();
        for (Kind kind : Kind.values()) {
            Period period = periods.get(kind);
            if (period != null && now - period.startNanos >= TimeUnit.SECONDS.toNanos(PERIOD_SECONDS)) {
                periods.remove(kind);
                summarise(kind, period);
                if (period.omittedLines > MAX_LINES_PER_PERIOD) {
                    periods.put(kind, new Period(now, 0));
                }
            }
        }
    }

    /** Logs the pending summaries when the parent stops. */
    void close() {
        periods.forEach(this::summarise);
        periods.clear();
    }

    private void summarise(Kind kind, Period period) {
        if (period.omittedLines == 1) {
            log.accept(kind.level, period.lastLine);
        } else if (period.omittedLines > 1) {
            log.accept(
                    kind.level,
                    period.omittedLines + " more satellites " + kind.predicate + ". The last: " + period.lastLine);
        }
    }
}
