package carousel.recorder.internal;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.log.LogEntry;
import org.osgi.service.log.LogLevel;
import org.osgi.service.log.LogListener;
import org.osgi.service.log.LogReaderService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Forwards the OSGi log of the framework and the Felix bundles to SLF4J as subsystem OSGI, so that a node has a single
 * log.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {},
        immediate = true)
public final class LogBridge implements LogListener {
    private static final Logger LOGGER = LoggerFactory.getLogger("OSGI");
    private static final String EVENT_LOGGERS = "Events";

    private final LogReaderService reader;

    @Activate
    public LogBridge(@Reference LogReaderService reader) {
        this.reader = reader;
        reader.addLogListener(this);
    }

    @Deactivate
    void stop() {
        reader.removeLogListener(this);
    }

    @Override
    public void logged(LogEntry entry) {
        Level level = level(entry.getLogLevel(), entry.getLoggerName());
        Throwable cause = entry.getException();
        String text = text(symbolicName(entry), entry.getMessage());
        if (cause == null) {
            LOGGER.atLevel(level).log(text);
        } else if (level == Level.ERROR || LOGGER.isDebugEnabled()) {
            LOGGER.atLevel(level).setCause(cause).log(text);
        } else {
            // Omit the stack trace of third-party warnings, such as an unresolved bundle.
            LOGGER.atLevel(level).log(text + ": " + cause.getMessage());
        }
    }

    private static @Nullable String symbolicName(LogEntry entry) {
        return entry.getBundle() == null ? null : entry.getBundle().getSymbolicName();
    }

    /** Prefixes the message with the bundle's name, because OSGi logger names rarely include it. */
    static String text(@Nullable String symbolicName, @Nullable String message) {
        String text = message == null ? "" : message;
        return symbolicName == null || text.contains(symbolicName) ? text : symbolicName + ": " + text;
    }

    /**
     * Maps an OSGi log level. Routine bundle and service events are lowered to DEBUG, because they only matter for
     * troubleshooting.
     */
    static Level level(LogLevel level, @Nullable String loggerName) {
        boolean event = loggerName != null && loggerName.startsWith(EVENT_LOGGERS);
        return switch (level) {
            case AUDIT, INFO -> event ? Level.DEBUG : Level.INFO;
            case ERROR -> Level.ERROR;
            case WARN -> Level.WARN;
            case DEBUG -> Level.DEBUG;
            case TRACE -> Level.TRACE;
        };
    }
}
