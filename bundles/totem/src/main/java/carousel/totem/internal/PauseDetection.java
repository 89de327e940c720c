package carousel.totem.internal;

import carousel.api.log.Priority;
import carousel.api.loop.LoopTimer;
import carousel.totem.internal.wire.MessageType;
import java.util.concurrent.TimeUnit;

/**
 * Detects that this process was not scheduled for a long time (protocol rule P-1). The receive queue then holds stale
 * datagrams from a ring that has continued without this node, so the join messages among them must be ignored. The
 * engine logs the scheduling warning (P-2).
 */
final class PauseDetection {
    private static final int RECORDS_PER_TOKEN = 5;

    private final RingContext context;
    private final LoopTimer record;
    private long recordedNanos;
    /** Set when a join arrives after a pause, and cleared when the event loop next runs the timer. */
    private boolean isFlushing;

    PauseDetection(RingContext context) {
        this.context = context;
        record = context.newTimer(this::record);
    }

    void start() {
        record();
    }

    /** Restarts the timer for a new token timeout. The old interval could otherwise be mistaken for a pause. */
    void settingsChanged() {
        if (record.isRunning()) {
            start();
        }
    }

    /**
     * Starts discarding datagrams when a join message arrives after a pause (protocol rule P-1). This class cannot
     * drain the receive queue, so it discards everything until the overdue timer runs, by which time the queue is
     * empty. A current join that is discarded by mistake will be retransmitted.
     */
    void received(MessageType type) {
        if (type != MessageType.JOIN || isFlushing) {
            return;
        }
        long pausedMillis = TimeUnit.NANOSECONDS.toMillis(context.loop.nanoTime() - recordedNanos);
        if (pausedMillis <= context.settings.tokenMillis() / 2) {
            return;
        }
        RingContext.LOG.info(
                Priority.NOTICE, "Process pause detected for {} ms, flushing membership messages.", pausedMillis);
        isFlushing = true;
    }

    /** Returns whether incoming datagrams are being discarded. */
    boolean isFlushing() {
        return isFlushing;
    }

    private void record() {
        recordedNanos = context.loop.nanoTime();
        isFlushing = false;
        context.start(record, Math.max(1, context.settings.tokenMillis() / RECORDS_PER_TOKEN));
    }
}
