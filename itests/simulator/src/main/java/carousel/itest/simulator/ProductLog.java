package carousel.itest.simulator;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/** The simulator's SLF4J provider. It discards the log lines of the bundles, unless the current thread captures them. */
public final class ProductLog implements SLF4JServiceProvider {
    private static final ThreadLocal<@Nullable Consumer<String>> SINK = new ThreadLocal<>();

    private final IMarkerFactory markers = new BasicMarkerFactory();

    /** Passes the lines that this thread logs, from level DEBUG up, to a consumer; null ends the capture. */
    public static void capture(@Nullable Consumer<String> sink) {
        SINK.set(sink);
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return CapturingLogger::new;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return new NOPMDCAdapter();
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0";
    }

    @Override
    public void initialize() {}

    private static final class CapturingLogger extends LegacyAbstractLogger {
        private static final long serialVersionUID = 1;

        CapturingLogger(String name) {
            this.name = name;
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return SINK.get() != null;
        }

        @Override
        public boolean isInfoEnabled() {
            return isDebugEnabled();
        }

        @Override
        public boolean isWarnEnabled() {
            return isDebugEnabled();
        }

        @Override
        public boolean isErrorEnabled() {
            return isDebugEnabled();
        }

        @Override
        protected @Nullable String getFullyQualifiedCallerName() {
            return null;
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                @Nullable Marker marker,
                String pattern,
                Object @Nullable [] arguments,
                @Nullable Throwable cause) {
            Consumer<String> sink = SINK.get();
            if (sink != null) {
                String message = MessageFormatter.basicArrayFormat(pattern, arguments);
                sink.accept(level + " [" + name + "] " + message + (cause == null ? "" : ": " + cause));
            }
        }
    }
}
