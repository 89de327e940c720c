package carousel.logging;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** Passes lines to a sink and counts the lines that it loses, for example because a disk is full. */
final class SinkOutlet {
    private final LogSink sink;
    private final Report report;
    private long unflushed;
    private long lost;

    /** Logs a message about a failing sink to all other sinks. */
    @FunctionalInterface
    interface Report {
        void report(SinkOutlet failed, LogPriority priority, String text);
    }

    SinkOutlet(LogSink sink, Report report) {
        this.sink = sink;
        this.report = report;
    }

    void write(LogLine line) {
        unflushed++;
        try {
            sink.write(line);
        } catch (IOException | RuntimeException | LinkageError e) {
            failed(e);
        }
    }

    void flush() {
        if (unflushed == 0) {
            return;
        }
        try {
            sink.flush();
        } catch (IOException | RuntimeException | LinkageError e) {
            failed(e);
            return;
        }
        unflushed = 0;
        if (lost > 0) {
            long lostLines = lost;
            lost = 0;
            report.report(
                    this,
                    LogPriority.WARNING,
                    "Logging to " + sink.name() + " has resumed; " + lostLines + " lines were lost.");
        }
    }

    /** Returns the reason for a failure. A file system exception's own message is often only the file name. */
    private static String describe(Throwable failure) {
        if (failure instanceof NoSuchFileException) {
            return "No such file or directory";
        }
        if (failure instanceof AccessDeniedException) {
            return "Permission denied";
        }
        String reason = failure instanceof FileSystemException file ? file.getReason() : failure.getMessage();
        return reason == null ? failure.getClass().getSimpleName() : reason;
    }

    private void failed(Throwable reason) {
        boolean first = lost == 0;
        lost += unflushed;
        unflushed = 0;
        if (first) {
            report.report(
                    this,
                    LogPriority.ERROR,
                    "The log cannot write to " + sink.name() + ": " + describe(reason)
                            + ". Its lines are lost until writing succeeds again.");
        }
    }
}
