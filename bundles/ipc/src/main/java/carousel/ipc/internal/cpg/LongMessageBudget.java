package carousel.ipc.internal.cpg;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the Java heap that the fragmented messages of all clients use while the node reassembles and sends them.
 * Thread-safe, because the result of a send may arrive on any thread.
 */
final class LongMessageBudget {
    /** A client that sends no fragment for this long loses its reservation when another client needs it. */
    static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The heap memory that is reserved for one fragmented message. */
    final class Reservation {
        private final int sizeBytes;
        private final Runnable revoked;
        private long activeNanos;
        private boolean complete;

        private Reservation(int sizeBytes, long nowNanos, Runnable revoked) {
            this.sizeBytes = sizeBytes;
            this.revoked = revoked;
            activeNanos = nowNanos;
        }

        /** Records a fragment's arrival. After the last fragment, the reservation can no longer be revoked. */
        void fragmentReceived(long nowNanos, boolean last) {
            synchronized (LongMessageBudget.this) {
                activeNanos = nowNanos;
                complete = last;
            }
        }

        /** Releases the reserved memory. Further calls have no effect. */
        void release() {
            synchronized (LongMessageBudget.this) {
                if (reservations.remove(this)) {
                    reservedBytes -= sizeBytes;
                }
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
     * Reserves memory for a message, or returns null when the client has to try again later.
     *
     * @param revoked called during another client's reservation when this message has to be dropped
     */
    synchronized @Nullable Reservation reserve(int sizeBytes, long nowNanos, Runnable revoked) {
        while (reservedBytes + sizeBytes > heapBytes / 4) {
            Reservation idle = reservations.stream()
                    .filter(other -> !other.complete && nowNanos - other.activeNanos >= IDLE_TIMEOUT_NANOS)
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
