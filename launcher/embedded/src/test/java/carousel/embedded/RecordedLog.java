package carousel.embedded;

import java.io.Serial;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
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

/** The SLF4J provider of these tests. It discards all lines, except while a test records them. */
public final class RecordedLog implements SLF4JServiceProvider {
    record Line(
            Level level,
            String logger,
            String text,
            @Nullable Throwable cause) {}

    private static final Queue<Line> LINES = new ConcurrentLinkedQueue<>();
    private static volatile boolean isRecording;

    static void start() {
        LINES.clear();
        isRecording = true;
    }

    static void stop() {
        isRecording = false;
    }

    /** Returns the lines of these levels since {@link #start}. */
    static List<Line> lines(Level... levels) {
        return LINES.stream()
                .filter(line -> List.of(levels).contains(line.level()))
                .toList();
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return Recorder::new;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return new BasicMarkerFactory();
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return new NOPMDCAdapter();
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99";
    }

    @Override
    public void initialize() {
        // The state is static, because the tests cannot reach SLF4J's instance.
    }

    private static final class Recorder extends LegacyAbstractLogger {
        @Serial
        private static final long serialVersionUID = 1;

        Recorder(String name) {
            this.name = name;
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return isRecording;
        }

        @Override
        public boolean isInfoEnabled() {
            return isRecording;
        }

        @Override
        public boolean isWarnEnabled() {
            return isRecording;
        }

        @Override
        public boolean isErrorEnabled() {
            return isRecording;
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
            LINES.add(new Line(level, name, MessageFormatter.basicArrayFormat(pattern, arguments), cause));
        }
    }
}
