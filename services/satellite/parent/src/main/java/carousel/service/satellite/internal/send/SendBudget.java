package carousel.service.satellite.internal.send;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the heap that the queued frames of all satellites take together. A frame counts once, however many satellites
 * wait for it. Beyond the limit, the satellites with the largest backlogs are disconnected, so that neither the ring nor
 * another satellite ever waits for them. Use it on the event loop only.
 */
public final class SendBudget {
    /** The heap for a buffer's object and the header of its array. */
    static final int BUFFER_BYTES = 96;

    /** The heap for one queue's reference to a buffer, including the queue's unused capacity. */
    static final int REFERENCE_BYTES = 6;

    private final long maxBytes;
    private final Set<Outbox> outboxes = new LinkedHashSet<>();
    private long usedBytes;

    public SendBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns a budget of three tenths of the heap, which holds a burst of 64 MiB with the default heap. */
    public static SendBudget ofHeap() {
        return new SendBudget(Runtime.getRuntime().maxMemory() / 10 * 3);
    }

    /**
     * Copies frames into a buffer that counts until its last reference is released. The caller must release it. A pooled
     * buffer is unsuitable, because a short one would keep its pool's whole chunk in memory.
     */
    public ByteBuf copy(ByteBuf frames) {
        int length = frames.readableBytes();
        usedBytes += length + BUFFER_BYTES;
        ByteBuf counted = new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, length, length) {
            @Override
            protected void deallocate() {
                usedBytes -= length + BUFFER_BYTES;
                super.deallocate();
            }
        };
        return counted.writeBytes(frames, frames.readerIndex(), length);
    }

    void add(Outbox outbox) {
        outboxes.add(outbox);
    }

    void remove(Outbox outbox) {
        outboxes.remove(outbox);
    }

    /** Counts the references that a queue has gained, or has lost if the number is negative. */
    void referencesChanged(int difference) {
        usedBytes += (long) difference * REFERENCE_BYTES;
    }

    public long usedBytes() {
        return usedBytes;
    }

    public long maxBytes() {
        return maxBytes;
    }

    boolean isHalfUsed() {
        return usedBytes > maxBytes / 2;
    }

    /** Disconnects satellites until the rest fits. */
    void enforce() {
        if (usedBytes <= maxBytes) {
            return;
        }
        List<Outbox> largestFirst = outboxes.stream()
                .filter(outbox -> outbox.heapBytes() > 0)
                .sorted(Comparator.comparingLong(Outbox::heapBytes).reversed())
                .toList();
        for (Outbox outbox : largestFirst) {
            if (usedBytes > maxBytes) {
                outbox.overflow();
            }
        }
    }
}
