package carousel.ipc.internal.cpg;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the total size of the fragmented messages that this node's clients are sending. This node passes each fragment
 * on, but every node with a Java listener in the group holds the fragments until the message is complete. The limits
 * are fractions of the heap, like those of the receivers. Use it on the event loop only.
 */
final class LongMessageBudget {
    /** A client that sends no fragment for this long loses its reservation when another client needs it. */
    static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The share of the budget that one fragmented message has. */
    final class Reservation {
        private final int sizeBytes;
        private final Runnable revoked;
        private long activeNanos;
        private boolean isWaitingForRing;

        private Reservation(int sizeBytes, long nowNanos, Runnable revoked) {
            this.sizeBytes = sizeBytes;
            this.revoked = revoked;
            activeNanos = nowNanos;
        }

        int sizeBytes() {
            return sizeBytes;
        }

        /** Records a fragment's arrival. The reservation cannot be revoked while the client waits for the ring. */
        void fragmentReceived() {
            isWaitingForRing = true;
        }

        /** Records that the ring has accepted the fragment, so that the client can send the next one. */
        void fragmentSent(long nowNanos) {
            isWaitingForRing = false;
            activeNanos = nowNanos;
        }

        /** Returns the share to the budget. Further calls have no effect. */
        void release() {
            if (reservations.remove(this)) {
                reservedBytes -= sizeBytes;
            }
        }
    }

    private final long heapBytes;
    private final List<Reservation> reservations = new ArrayList<>();
    private long reservedBytes;

    LongMessageBudget(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    long maxMessageBytes() {
        return heapBytes / 8;
    }

    /**
     * Reserves a share for a message, or returns null when the client has to try again later.
     *
     * @param revoked called during another client's reservation when this message has to be dropped
     */
    @Nullable
    Reservation reserve(int sizeBytes, long nowNanos, Runnable revoked) {
        while (reservedBytes + sizeBytes > heapBytes / 4) {
            Reservation idle = reservations.stream()
                    .filter(other -> !other.isWaitingForRing && nowNanos - other.activeNanos >= IDLE_TIMEOUT_NANOS)
                    .findFirst()
                    .orElse(null);
            if (idle == null) {
                return null;
            }
            idle.release();
            idle.revoked.run();
        }
        Reservation reservation = new Reservation(sizeBytes, nowNanos, revoked);
        reservations.add(reservation);
        reservedBytes += sizeBytes;
        return reservation;
    }
}
