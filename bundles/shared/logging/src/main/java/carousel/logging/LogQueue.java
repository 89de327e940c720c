package carousel.logging;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The bounded queue between the threads that log and the log thread. Adding takes no lock, because the event loop may
 * run at real-time priority and must not wait for a lower-priority thread.
 */
final class LogQueue {
    /** Limits the queued lines to about 2 MiB of memory. */
    static final int DEFAULT_LIMIT_CHARACTERS = 1 << 20;

    /** How long the log thread pauses after an error, so that other threads can free memory. */
    private static final long RECOVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The overhead, in characters, that each line adds to the queue's size in addition to its text. */
    private static final int LINE_CHARACTERS = 64;

    private final ConcurrentLinkedQueue<Object> entries = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedCharacters = new AtomicInteger();
    private final AtomicLong dropped = new AtomicLong();
    private final int limitCharacters;
    private final Consumer<LogLine> write;
    private final Runnable flush;
    private final Thread thread;
    private volatile boolean idle;

    /** The log thread's errors that are not reported yet. Only that thread uses this field and lastFailure. */
    private long failures;

    private @Nullable Throwable lastFailure;

    /**
     * @param write writes a line; called on the log thread
     * @param flush called when the queue is empty
     */
    LogQueue(int limitCharacters, Consumer<LogLine> write, Runnable flush) {
        this.limitCharacters = limitCharacters;
        this.write = write;
        this.flush = flush;
        thread = new Thread(this::run, "carousel-log");
        thread.setDaemon(true);
        thread.start();
    }

    /** Queues a line, or drops it if the queue is full. Debug and trace lines may fill only half of the queue. */
    void add(LogLine line) {
        int weight = weight(line);
        int limit = line.priority().isAtLeast(LogPriority.INFO) ? limitCharacters : limitCharacters / 2;
        if (queuedCharacters.addAndGet(weight) > limit) {
            queuedCharacters.addAndGet(-weight);
            dropped.incrementAndGet();
            return;
        }
        put(line);
    }

    /** Queues a task for the log thread. Tasks are never dropped. */
    void add(Runnable task) {
        put(task);
    }

    private void put(Object entry) {
        entries.add(entry);
        if (idle) {
            idle = false;
            LockSupport.unpark(thread);
        }
    }

    private static int weight(LogLine line) {
        return line.text().length() + LINE_CHARACTERS;
    }

    /**
     * Runs the log thread until the process exits. It catches all errors; otherwise an OutOfMemoryError would silently
     * stop all logging.
     */
    private void run() {
        while (true) {
            try {
                processNext();
            } catch (Throwable failure) { // Mainly OutOfMemoryError.
                failures++;
                lastFailure = failure;
                LockSupport.parkNanos(this, RECOVERY_NANOS);
            }
        }
    }

    private void processNext() {
        Object entry = entries.poll();
        if (entry == null) {
            reportDropped();
            flush.run();
            idle = true;
            if (entries.isEmpty()) {
                LockSupport.park(this);
            }
            idle = false;
        } else if (entry instanceof LogLine line) {
            queuedCharacters.addAndGet(-weight(line));
            write.accept(line);
        } else {
            reportDropped();
            ((Runnable) entry).run();
        }
    }

    private void reportDropped() {
        long lines = dropped.getAndSet(0);
        if (lines > 0) {
            warn(lines + " log lines were dropped: the log targets could not keep up.");
        }
        Throwable failure = lastFailure;
        if (failure != null) {
            warn("Logging failed " + failures + " times and has resumed; lines may be missing: " + failure);
            lastFailure = null;
            failures = 0;
        }
    }

    private void warn(String message) {
        write.accept(new LogLine(System.currentTimeMillis(), LogPriority.WARNING, "MAIN", message, null, null));
    }
}
