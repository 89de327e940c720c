package carousel.totem.internal;

import carousel.api.log.Priority;
import carousel.api.loop.LoopTimer;
import carousel.totem.internal.wire.MessageType;
import java.util.concurrent.TimeUnit;

/**
 * Detects that this process was not scheduled for a long time (P-1; the engine logs the warning of P-2). After such a
 * pause the receive queue holds stale datagrams from a ring that has continued without this node, so joins among them
 * must not be processed.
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

    /** Restarts the timer with the new token timeout. The old interval may be longer than the new pause threshold. */
    void settingsChanged() {
        if (record.isRunning()) {
            start();
        }
    }

    /**
     * Starts flushing when a join arrives after a pause (P-1). The receive queue belongs to the network and cannot be
     * drained from here. It is empty once the event loop has run the overdue timer, so all datagrams are discarded
     * until then. A current join that is discarded by mistake will be retransmitted.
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
