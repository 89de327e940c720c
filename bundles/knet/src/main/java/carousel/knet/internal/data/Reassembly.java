package carousel.knet.internal.data;

import carousel.api.knet.DropReason;
import carousel.knet.internal.HandleCounters;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The incomplete fragmented messages of one host (knet-wire 3.5). Messages expire when newer packets arrive, so no
 * timer is needed.
 */
public final class Reassembly {
    /** Maximum number of incomplete messages. When it is reached, the message that has waited longest is dropped. */
    static final int MAX_BUFFERS = 32;

    /** An incomplete message is dropped when the sender's sequence number has advanced past it by more than this. */
    private static final int MAX_AGE = 32;

    private static final int NUMBER_MASK = 0xffff;

    private final ReassemblyPool pool;
    private final HandleCounters counters;
    private @Nullable ReassemblyBuffer[] buffers = new @Nullable ReassemblyBuffer[0];
    private int count;
    private long arrivals;
    private int newestSequence;

    public Reassembly(ReassemblyPool pool, HandleCounters counters) {
        this.pool = pool;
        this.counters = counters;
    }

    /**
     * Drops the incomplete messages that are too far behind the sequence number {@code reference}. Call it before the
     * duplicate detection window moves to a new sequence number.
     */
    public void expire(int reference) {
        newestSequence = reference;
        for (int i = count - 1; i >= 0; i--) {
            ReassemblyBuffer buffer = at(i);
            if ((reference - buffer.ageOrigin & NUMBER_MASK) > MAX_AGE) {
                discard(i);
            }
        }
    }

    /** Returns the incomplete message with this sequence number, or null. */
    @Nullable
    ReassemblyBuffer find(int sequence) {
        for (int i = 0; i < count; i++) {
            ReassemblyBuffer buffer = at(i);
            if (buffer.sequence() == sequence) {
                return buffer;
            }
        }
        return null;
    }

    ReassemblyBuffer begin(int sequence, int fragmentCount) {
        if (count == MAX_BUFFERS) {
            int oldest = 0;
            for (int i = 1; i < count; i++) {
                if (at(i).lastArrival() < at(oldest).lastArrival()) {
                    oldest = i;
                }
            }
            discard(oldest);
        }
        if (count == buffers.length) {
            buffers = Arrays.copyOf(buffers, Math.min(MAX_BUFFERS, Math.max(1, count * 2)));
        }
        ReassemblyBuffer buffer = pool.take();
        buffer.begin(sequence, fragmentCount);
        // After a restart of the sender that went unnoticed, all its packets are far behind the window. Counting their
        // age from their own numbers would drop every fragmented message until the sender has caught up.
        int lag = newestSequence - sequence & NUMBER_MASK;
        buffer.ageOrigin = lag > MAX_AGE && lag <= DuplicateWindow.SLOTS ? newestSequence : sequence;
        buffers[count++] = buffer;
        return buffer;
    }

    /**
     * Returns the next value of a counter of received fragments. The values show which incomplete message has waited
     * longest.
     */
    long nextArrival() {
        return ++arrivals;
    }

    /** Removes a complete message. The caller returns its buffer to the pool after delivery. */
    void remove(ReassemblyBuffer buffer) {
        for (int i = 0; i < count; i++) {
            if (buffers[i] == buffer) {
                removeAt(i);
                return;
            }
        }
    }

    public void clear() {
        while (count > 0) {
            discard(count - 1);
        }
    }

    private void discard(int index) {
        ReassemblyBuffer incomplete = at(index);
        removeAt(index);
        pool.release(incomplete);
        counters.drop(DropReason.INCOMPLETE);
    }

    int size() {
        return count;
    }

    public int memoryBytes() {
        int sum = 0;
        for (int i = 0; i < count; i++) {
            sum += at(i).memoryBytes();
        }
        return sum;
    }

    private ReassemblyBuffer at(int index) {
        ReassemblyBuffer buffer = buffers[index];
        if (buffer == null) {
            throw new IllegalStateException(
                    "No reassembly buffer at index " + index + ", although " + count + " are in use.");
        }
        return buffer;
    }

    private void removeAt(int index) {
        count--;
        buffers[index] = buffers[count];
        buffers[count] = null;
    }
}
