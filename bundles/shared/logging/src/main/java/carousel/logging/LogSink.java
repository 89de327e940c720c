package carousel.logging;

import java.io.IOException;

/**
 * A destination for log lines. Only the log thread calls a sink. A sink may block; lines then queue up, and are dropped
 * and counted when the queue is full.
 */
public interface LogSink {
    /** Returns a name for error messages, such as the file path. */
    String name();

    /**
     * Writes a line, or buffers it until {@link #flush}.
     *
     * @throws IOException if the line is lost; logging continues and the failure is reported to the other sinks
     */
    void write(LogLine line) throws IOException;

    /**
     * Writes the buffered lines. Called whenever the queue is empty.
     *
     * @throws IOException if lines are lost
     */
    default void flush() throws IOException {}
}
