package carousel.service.cpg.internal;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What waits for the listeners of a node, and how much may, in shares of the Java heap: better that a slow application loses its
 * place than that the whole node runs out of memory, or that the ring waits for it.
 */
final class Backlog {
    private final long heapBytes;
    private final AtomicLong queuedBytes = new AtomicLong();

    private final AtomicBoolean wasHigh = new AtomicBoolean();

    Backlog(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    /** What one listener may have waiting, besides the newest message. */
    long sessionLimitBytes() {
        return heapBytes / 4;
    }

    /** What all listeners together may have waiting; also what long messages may have that are not complete yet. */
    long limitBytes() {
        return heapBytes / 8 * 3;
    }

    void add(long bytes) {
        queuedBytes.addAndGet(bytes);
    }

    /** Returns the backlog of one group's listeners above which the group's local senders pause. */
    long pauseBytes() {
        return heapBytes / 32;
    }

    /** Returns whether all listeners together exceed {@link #pauseBytes}, so that some group might. */
    boolean isHigh() {
        if (queuedBytes.get() <= pauseBytes()) {
            return false;
        }
        wasHigh.set(true);
        return queuedBytes.get() > pauseBytes(); // a listener that was done in between has not seen the flag
    }

    /** Whether {@link #isHigh} has stopped somebody since the last call. */
    boolean takeWasHigh() {
        return wasHigh.get() && wasHigh.getAndSet(false);
    }

    boolean isOverLimit() {
        return queuedBytes.get() > limitBytes();
    }
}
