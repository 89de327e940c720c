package carousel.totem.internal;

import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.internal.log.Priority;
import carousel.api.loop.LoopTimer;
import carousel.totem.internal.wire.MessageType;
import java.util.concurrent.TimeUnit;

/**
 * Detects that this process was not scheduled for a long time (protocol rule P-1). The receive queue then holds stale
 * datagrams from a ring that has continued without this node, so the membership join messages among them must be
 * ignored. The warning about scheduling delays is logged by the engine, not here (protocol rule P-2).
 */
final class PauseDetection {
    private static final int RECORDS_PER_TOKEN = 5;

    private final RingContext context;
    private final LoopTimer record;
    private long recordedNanos;
    /**
     * Whether incoming datagrams are being discarded. Set when a membership join message arrives after a process pause,
     * and cleared when the timer next runs.
     */
    private boolean isFlushing;

    PauseDetection(RingContext context) {
        this.context = context;
        record = context.newTimer(this::record);
    }

    void start() {
        record();
    }

    /**
     * Restarts the timer after the token timeout has changed. Otherwise the old timer interval could be mistaken for a
     * process pause.
     */
    void settingsChanged() {
        if (record.isRunning()) {
            start();
        }
    }

    /**
     * Starts discarding datagrams when a membership join message arrives after a process pause (protocol rule P-1). All
     * datagrams are discarded until this class's overdue timer runs, by which time the stale ones have left the receive
     * queue. If an up-to-date join message is discarded too, its sender retransmits it.
     */
    void received(MessageType type) {
        if (type != MessageType.JOIN || isFlushing) {
            return;
        }
        long pausedMillis = TimeUnit.NANOSECONDS.toMillis(context.loop.nanoTime() - recordedNanos);
        if (pausedMillis <= context.settings.tokenMillis() / 2) {
            return;
        }
        RingContext.PROBLEM_LOG.info(
                Priority.NOTICE, "Process pause detected for {} ms, flushing membership messages.", pausedMillis);
        isFlushing = true;
    }

    /** Returns whether incoming datagrams are being discarded. */
    boolean isFlushing() {
        return isFlushing;
    }

    /** Records the time early if the timer is due before the next heartbeat, which saves an idle node a wake-up. */
    void afterHeartbeat() {
        long nextHeartbeatNanos = context.loop.nanoTime() + HeartbeatUser.HEARTBEAT_NANOS;
        if (record.isRunning() && nextHeartbeatNanos - recordedNanos >= TimeUnit.MILLISECONDS.toNanos(periodMillis())) {
            record();
        }
    }

    private void record() {
        recordedNanos = context.loop.nanoTime();
        isFlushing = false;
        context.start(record, periodMillis());
    }

    private long periodMillis() {
        return Math.max(1, context.settings.tokenMillis() / RECORDS_PER_TOKEN);
    }
}
