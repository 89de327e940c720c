package carousel.api.internal;

import java.io.Serial;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.spi.CallerBoundaryAware;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Passes a subsystem's lines to the application's logger, with other levels for INFO and WARN. It drops the markers,
 * because only a daemon's log knows Corosync's priorities.
 */
final class EmbeddedLogger extends LegacyAbstractLogger {
    @Serial
    private static final long serialVersionUID = 1;

    private final transient Logger target;
    private final Level infoLevel;
    private final Level warnLevel;

    EmbeddedLogger(Logger target, Level infoLevel, Level warnLevel) {
        name = target.getName();
        this.target = target;
        this.infoLevel = infoLevel;
        this.warnLevel = warnLevel;
    }

    @Override
    public boolean isTraceEnabled() {
        return target.isTraceEnabled();
    }

    @Override
    public boolean isDebugEnabled() {
        return target.isDebugEnabled();
    }

    @Override
    public boolean isInfoEnabled() {
        return target.isEnabledForLevel(infoLevel);
    }

    @Override
    public boolean isWarnEnabled() {
        return target.isEnabledForLevel(warnLevel);
    }

    @Override
    public boolean isErrorEnabled() {
        return target.isErrorEnabled();
    }

    /** Returns the class that the subsystems call, so that a log pattern shows their class and line. */
    @Override
    protected String getFullyQualifiedCallerName() {
        return AbstractLogger.class.getName();
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String pattern,
            Object @Nullable [] arguments,
            @Nullable Throwable cause) {
        LoggingEventBuilder line = target.atLevel(translate(level)).setCause(cause);
        if (line instanceof CallerBoundaryAware located) {
            located.setCallerBoundary(getFullyQualifiedCallerName());
        }
        line.log(pattern, arguments == null ? new Object[0] : arguments);
    }

    private Level translate(Level level) {
        return switch (level) {
            case INFO -> infoLevel;
            case WARN -> warnLevel;
            case TRACE, DEBUG, ERROR -> level;
        };
    }
}
