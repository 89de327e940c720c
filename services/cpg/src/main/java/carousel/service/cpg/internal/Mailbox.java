package carousel.service.cpg.internal;

import carousel.api.internal.SubsystemLog;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Queues callbacks from the event loop for one listener. They run on the listener's executor, in order and one at a
 * time. The mailbox counts its queued bytes so that a slow listener throttles local senders.
 */
final class Mailbox {
    private static final Logger LOG = SubsystemLog.of("CPG");

    /**
     * The heap overhead that is added to each entry's size, so that many short messages also count as a large backlog.
     */
    static final int ENTRY_OVERHEAD_BYTES = 256;

    /**
     * A batch of listener calls. {@code call} is invoked with each index from 0 to {@code calls - 1}. {@code release}
     * runs exactly once, when the batch has been delivered or discarded.
     */
    private record Batch(long sizeBytes, int calls, IntConsumer call, Runnable release) {}

    private final Executor executor;
    private final ListenerBacklog backlog;
    private final Runnable onDrained;
    private final Runnable onRejected;

    /** Guarded by this. */
    private final Queue<Batch> batches = new ArrayDeque<>();

    /** The size of the batches that the listener has not finished. Guarded by this. */
    private long queuedBytes;

    /** Guarded by this. */
    private boolean running;

    /** Guarded by this. */
    private boolean closed;

    /** The batch being delivered. Setting it to null, with the lock held, discards the rest of that batch. */
    private volatile @Nullable Batch current;

    /**
     * Creates an empty mailbox.
     *
     * @param executor runs the calls
     * @param backlog counts the queued bytes of all mailboxes
     * @param onDrained called on any thread when the mailbox has become empty
     * @param onRejected called on the posting thread when the executor rejects work; the mailbox is then closed
     */
    Mailbox(Executor executor, ListenerBacklog backlog, Runnable onDrained, Runnable onRejected) {
        this.executor = executor;
        this.backlog = backlog;
        this.onDrained = onDrained;
        this.onRejected = onRejected;
    }

    /** Queues a call, or discards it if the mailbox is closed. Returns the number of bytes queued before it. */
    long post(int sizeBytes, Runnable call) {
        return post(sizeBytes, 1, _ -> call.run());
    }

    /**
     * Queues a batch that invokes {@code call} with each index from 0 to {@code calls - 1}. Returns the number of bytes
     * that were already queued.
     */
    long post(long sizeBytes, int calls, IntConsumer call) {
        return post(new Batch(sizeBytes + ENTRY_OVERHEAD_BYTES, calls, call, () -> {}), false);
    }

    /**
     * Queues a call that needs pooled memory. Returns the number of bytes that were already queued.
     *
     * @param release runs exactly once, on any thread, after the call has been made or discarded
     */
    long post(int sizeBytes, Runnable call, Runnable release) {
        return post(new Batch((long) sizeBytes + ENTRY_OVERHEAD_BYTES, 1, _ -> call.run(), release), false);
    }

    /** Queues a final call and closes the mailbox. */
    void postLast(Runnable call) {
        post(new Batch(ENTRY_OVERHEAD_BYTES, 1, _ -> call.run(), () -> {}), true);
    }

    private long post(Batch batch, boolean last) {
        long before;
        synchronized (this) {
            before = queuedBytes;
            if (closed) {
                batch.release().run();
                return before;
            }
            closed = last;
            batches.add(batch);
            count(batch.sizeBytes());
            if (running) {
                return before;
            }
            running = true;
        }
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException | OutOfMemoryError e) { // An application's executor may lack a thread.
            LOG.warn("A group listener's executor rejected a task, so the listener leaves its group", e);
            synchronized (this) {
                running = false;
            }
            clear();
            onRejected.run();
        }
        return before;
    }

    /**
     * Begins a listener call on the current thread, bypassing the queue. Calls posted meanwhile wait for {@link
     * #leave}. Returns false if the mailbox is closed or earlier calls have not finished.
     */
    synchronized boolean enter() {
        if (closed || running) {
            return false;
        }
        running = true;
        return true;
    }

    /** Ends the direct listener call that {@link #enter} began, and runs the calls queued meanwhile. */
    void leave() {
        boolean posted;
        synchronized (this) {
            posted = !batches.isEmpty();
            running = posted;
        }
        if (posted) {
            run();
        }
    }

    /** Adds to the count of queued bytes. The caller must hold the lock. */
    private void count(long bytes) {
        queuedBytes += bytes;
        backlog.add(bytes);
    }

    /** Closes the mailbox. Queued calls are still delivered. */
    synchronized void close() {
        closed = true;
    }

    /** Closes the mailbox and discards the queued calls. */
    synchronized void clear() {
        closed = true;
        discardQueued();
    }

    /** Replaces the queued calls with this one and closes the mailbox. */
    void replaceWith(Runnable call) {
        synchronized (this) {
            discardQueued();
        }
        postLast(call);
    }

    private void discardQueued() {
        for (Batch batch : batches) {
            count(-batch.sizeBytes());
            batch.release().run();
        }
        batches.clear();
        current = null;
    }

    synchronized long queuedBytes() {
        return queuedBytes;
    }

    private void run() {
        long doneBytes = 0;
        for (Batch batch = next(doneBytes); batch != null; batch = next(doneBytes)) {
            try {
                for (int i = 0; i < batch.calls() && current != null; i++) {
                    call(batch, i);
                }
            } finally {
                batch.release().run();
            }
            doneBytes = batch.sizeBytes();
        }
        onDrained.run();
    }

    private synchronized @Nullable Batch next(long doneBytes) {
        count(-doneBytes);
        Batch batch = batches.poll();
        current = batch;
        if (batch == null) {
            running = false;
        }
        return batch;
    }

    @SuppressWarnings("CatchingUnchecked") // a listener that throws still gets the next calls
    private static void call(Batch batch, int number) {
        try {
            batch.call().accept(number);
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            LOG.error("A group listener failed", e);
        }
    }
}
