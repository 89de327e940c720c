package carousel.totem.internal.token;

import carousel.api.loop.LoopTimer;
import carousel.totem.internal.RingContext;
import java.util.concurrent.TimeUnit;

/**
 * The allowance and timers of a token that is parked at this member. To the other members, that is one long visit, so
 * the flow control limit of one visit applies to everything that this member sends meanwhile (protocol rule Y-5).
 */
final class ParkedVisit {
    /**
     * How long the token stays after the last message of a stream. It bounds the delay if that message is lost, and is
     * longer than {@link SenderPattern#STREAM_NANOS} (protocol rule Y-9).
     */
    static final long CONFIRMATION_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /**
     * How long the token stays in a ring that cannot park it. It is below the margin of adaptive retransmission, because
     * the other members expect a circulating token (protocol rule Y-10).
     */
    static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final LoopTimer endTimer;
    private final LoopTimer confirmationTimer;
    private final DeferredTask sendTask;

    private boolean isUrgent;
    private int allowed;
    private int sent;

    /**
     * Creates an instance.
     *
     * @param send sends the queued messages with the parked token; may run after the visit has ended
     * @param release forwards the parked token
     */
    ParkedVisit(RingContext context, Runnable send, Runnable release) {
        endTimer = context.newTimer(release);
        confirmationTimer = context.newTimer(release);
        sendTask = new DeferredTask(context, send);
    }

    /** Parks the token for at most {@code nanos}. Sending does not extend that time. */
    void park(long nanos, int allowedMessages) {
        isUrgent = false;
        allowed = allowedMessages;
        sent = 0;
        endTimer.start(nanos);
    }

    /** Keeps the token for {@link #LINGER_NANOS} without the agreement of the other members. */
    void linger(int allowedMessages) {
        park(LINGER_NANOS, allowedMessages);
        isUrgent = true;
    }

    void end() {
        endTimer.cancel();
        confirmationTimer.cancel();
    }

    /** Sends after the tasks that the event loop has queued, so that their messages share a frame. */
    void scheduleSend() {
        sendTask.schedule();
    }

    /** Records that a member waits for the token. */
    void requested() {
        isUrgent = true;
    }

    /** Returns whether a member waits for the token or for a confirmation, so that a lost token would delay it. */
    boolean isUrgent() {
        return isUrgent || sent > 0;
    }

    /** Returns how many more messages flow control allows during this visit. */
    int remaining() {
        return allowed - sent;
    }

    /** Counts sent messages and returns their total for this visit. */
    int addSent(int messages) {
        sent += messages;
        return sent;
    }

    /** Forwards the token after {@link #CONFIRMATION_NANOS}, unless this method is called again before. */
    void deferConfirmation() {
        confirmationTimer.start(CONFIRMATION_NANOS);
    }
}
