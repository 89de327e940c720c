package carousel.totem.internal.token;

import carousel.totem.internal.wire.ParkingTrailer;
import java.util.concurrent.TimeUnit;

/**
 * Observes which member sends after this one, and how soon, to decide where the token should wait (protocol rules
 * Y-7 to Y-10). The decisions affect only latency and CPU time.
 */
final class SenderPattern {
    /** The token keeps rotating for this long after a message while several members are busy. */
    static final long SPIN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /**
     * The token also keeps rotating for this long after two members have sent within {@link #SPIN_NANOS} of each other.
     * Otherwise busy senders that their hosts have delayed would have to request the token as well.
     */
    private static final long CONTENDED_SPIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** One member's consecutive messages are a stream if they are at most this far apart. */
    static final long STREAM_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A member counts as the only sender when the others have sent nothing for this long. */
    private static final long SOLE_SENDER_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** With this weight, the token spins if another member quickly follows more than a third of the messages. */
    private static final int CONTENDED_WEIGHT = 2;

    private static final int SPIN_CONTENTION = 4;
    private static final int MAX_CONTENTION = 8;

    private final int nodeId;

    /** The member that sent next after this member's previous message. It can be this member itself. */
    private int lastFollower;

    private int expectedFollower;
    private int contention;
    private boolean isLastSender;
    private boolean isStream;
    private long ownMessageNanos;
    private long otherMessageNanos;
    private int lastSender;

    /** Whether, and when last, a message has quickly followed that of another member. All members observe this. */
    private boolean hasSeenContention;

    private long contentionNanos;

    SenderPattern(int nodeId) {
        this.nodeId = nodeId;
        lastFollower = nodeId;
        expectedFollower = nodeId;
    }

    /** Forgets the pattern, because the members have changed. */
    void reset(long nowNanos) {
        lastFollower = nodeId;
        expectedFollower = nodeId;
        contention = 0;
        lastSender = 0;
        hasSeenContention = false;
        isLastSender = false;
        isStream = false;
        ownMessageNanos = nowNanos;
        otherMessageNanos = nowNanos;
    }

    /** Records that a member, possibly this one, has sent a message. */
    void sent(int sender, long nowNanos) {
        if (lastSender != 0 && sender != lastSender && hasRecentMessage(nowNanos)) {
            hasSeenContention = true;
            contentionNanos = nowNanos;
        }
        lastSender = sender;
        if (isLastSender) {
            boolean isContended = sender != nodeId && isWithin(SPIN_NANOS, ownMessageNanos, nowNanos);
            contention =
                    isContended ? Math.min(contention + CONTENDED_WEIGHT, MAX_CONTENTION) : Math.max(contention - 1, 0);
            expectedFollower = sender == lastFollower ? sender : nodeId;
            lastFollower = sender;
        }
        isStream = sender == nodeId && isLastSender && isWithin(STREAM_NANOS, ownMessageNanos, nowNanos);
        isLastSender = sender == nodeId;
        if (isLastSender) {
            ownMessageNanos = nowNanos;
        } else {
            otherMessageNanos = nowNanos;
        }
    }

    /** Returns where the token should wait after this member's message, or {@link ParkingTrailer#NO_HOLDER}. */
    int nextHolder() {
        return contention >= SPIN_CONTENTION ? ParkingTrailer.NO_HOLDER : expectedFollower;
    }

    /** Returns whether a token without a holder should keep rotating (protocol rule Y-2). */
    boolean isBusy(long nowNanos) {
        return hasRecentMessage(nowNanos)
                || (hasSeenContention && isWithin(CONTENDED_SPIN_NANOS, contentionNanos, nowNanos));
    }

    private boolean hasRecentMessage(long nowNanos) {
        return isWithin(SPIN_NANOS, isLastSender ? ownMessageNanos : otherMessageNanos, nowNanos);
    }

    /** Returns whether the ring's last two messages were this member's, and another one is likely to follow soon. */
    boolean isStreaming(long nowNanos) {
        return isStream && isWithin(STREAM_NANOS, ownMessageNanos, nowNanos);
    }

    boolean isSoleSender(long nowNanos) {
        return !isWithin(SOLE_SENDER_NANOS, otherMessageNanos, nowNanos);
    }

    /** Returns whether an event is at most {@code limitNanos} old. A clock that has stepped back makes it old. */
    static boolean isWithin(long limitNanos, long eventNanos, long nowNanos) {
        long ageNanos = nowNanos - eventNanos;
        return ageNanos >= 0 && ageNanos <= limitNanos;
    }
}
