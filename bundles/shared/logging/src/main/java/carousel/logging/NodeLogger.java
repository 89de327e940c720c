package carousel.logging;

import java.io.Serial;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** An SLF4J logger of one subsystem. */
final class NodeLogger extends AbstractLogger {
    @Serial
    private static final long serialVersionUID = 1;

    private static final String WEB_SERVER = "JETTY";

    private final transient NodeLog log;
    private final String subsystem;
    private volatile LogPriority lowest = LogPriority.INFO;

    NodeLogger(String name, NodeLog log) {
        this.name = name;
        this.log = log;
        subsystem = subsystem(name);
    }

    /**
     * Returns the subsystem of a logger. A name without a dot is a subsystem. Netty and the web server have one
     * subsystem each, and other classes use their simple name.
     */
    static String subsystem(String loggerName) {
        if (loggerName.startsWith("io.netty.")) {
            return "NETTY";
        }
        if (loggerName.startsWith("org.eclipse.jetty.") || loggerName.startsWith("org.apache.felix.http")) {
            return WEB_SERVER;
        }
        return loggerName.substring(loggerName.lastIndexOf('.') + 1);
    }

    String subsystem() {
        return subsystem;
    }

    /** Returns whether this logger belongs to a subsystem of the node rather than to a library class. */
    boolean isOfSubsystem() {
        return name.indexOf('.') < 0;
    }

    /** Sets the least urgent priority that this logger passes on. */
    void lowest(LogPriority priority) {
        // Jetty's debug lines contain whole requests, including passwords and tokens.
        boolean isMuted = subsystem.equals(WEB_SERVER) && !priority.isAtLeast(LogPriority.WARNING);
        lowest = isMuted ? LogPriority.WARNING : priority;
    }

    private boolean isEnabled(Level level, @Nullable Marker marker) {
        return LogPriority.of(level, marker).isAtLeast(lowest);
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String messagePattern,
            @Nullable Object @Nullable [] arguments,
            @Nullable Throwable throwable) {
        String text = String.valueOf(MessageFormatter.basicArrayFormat(messagePattern, arguments));
        log.add(new LogLine(
                System.currentTimeMillis(),
                LogPriority.of(level, marker),
                subsystem,
                text,
                throwable,
                log.callers() ? caller() : null));
    }

    private static @Nullable StackTraceElement caller() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(NodeLogger::isForeign)
                        .findFirst()
                        .map(StackWalker.StackFrame::toStackTraceElement)
                        .orElse(null));
    }

    private static boolean isForeign(StackWalker.StackFrame frame) {
        String type = frame.getClassName();
        return !type.equals(NodeLogger.class.getName()) && !type.startsWith("org.slf4j.");
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null; // The caller is found by walking the stack.
    }

    @Override
    public boolean isTraceEnabled() {
        return isEnabled(Level.TRACE, null);
    }

    @Override
    public boolean isTraceEnabled(Marker marker) {
        return isEnabled(Level.TRACE, marker);
    }

    @Override
    public boolean isDebugEnabled() {
        return isEnabled(Level.DEBUG, null);
    }

    @Override
    public boolean isDebugEnabled(Marker marker) {
        return isEnabled(Level.DEBUG, marker);
    }

    @Override
    public boolean isInfoEnabled() {
        return isEnabled(Level.INFO, null);
    }

    @Override
    public boolean isInfoEnabled(Marker marker) {
        return isEnabled(Level.INFO, marker);
    }

    @Override
    public boolean isWarnEnabled() {
        return isEnabled(Level.WARN, null);
    }

    @Override
    public boolean isWarnEnabled(Marker marker) {
        return isEnabled(Level.WARN, marker);
    }

    @Override
    public boolean isErrorEnabled() {
        return isEnabled(Level.ERROR, null);
    }

    @Override
    public boolean isErrorEnabled(Marker marker) {
        return isEnabled(Level.ERROR, marker);
    }
}
