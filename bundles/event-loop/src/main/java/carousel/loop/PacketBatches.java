package carousel.loop;

import carousel.api.loop.EventLoop;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes packets in batches from a reader thread to the node's event loop, for sockets that the loop cannot serve
 * itself. The reader fills a batch, and the loop processes and returns it. While the loop holds all batches, the reader
 * blocks, so senders either wait or lose packets.
 *
 * <p>Only one reader thread may call {@link #nextBuffer}, {@link #add} and {@link #submit}.
 *
 * @param <S> the type that identifies the source of a packet
 */
public final class PacketBatches<S> {
    private static final int BATCHES = 4;
    private static final int BATCH_BYTES = 1 << 18;
    private static final int BATCH_PACKETS = 1024;

    /** Receives the packets on the event loop. */
    @FunctionalInterface
    public interface Receiver<S> {
        /** Handles a packet. The buffer is valid only during the call. */
        void received(S source, ByteBuffer packet);
    }

    private final EventLoop loop;
    private final int maxPacketBytes;
    private final Receiver<S> receiver;
    private final BlockingQueue<Batch> freeBatches = new LinkedBlockingQueue<>();
    private volatile boolean isClosed;

    /** The batch being filled. Used only by the reader thread. */
    private @Nullable Batch current;

    /**
     * Allocates four direct buffers of 256 KiB each.
     *
     * @param maxPacketBytes the maximum packet size, at most 128 KiB
     */
    public PacketBatches(EventLoop loop, int maxPacketBytes, Receiver<S> receiver) {
        this.loop = loop;
        this.maxPacketBytes = maxPacketBytes;
        this.receiver = receiver;
        for (int i = 0; i < BATCHES; i++) {
            freeBatches.add(new Batch());
        }
    }

    /**
     * Returns the buffer for the next packet. Write the packet at the buffer's position; there is space for a packet of
     * the maximum size. Blocks while the loop holds all batches.
     *
     * @return the buffer, or null if a new batch is needed after {@link #close} was called or the loop has stopped
     */
    public @Nullable ByteBuffer nextBuffer() throws InterruptedException {
        Batch batch = current;
        if (batch != null && !batch.hasCapacity()) {
            submit();
            batch = null;
        }
        while (batch == null && !isClosed && loop.isAlive()) {
            batch = freeBatches.poll(1, TimeUnit.SECONDS);
        }
        current = batch;
        return batch == null ? null : batch.bytes;
    }

    /** Records the bytes written to the buffer since the previous call as one packet. */
    public void add(S source) {
        Batch batch = current;
        if (batch != null) {
            batch.add(source);
        }
    }

    /** Submits the current batch to the loop without blocking. The packets are dropped if the loop has stopped. */
    public void submit() {
        Batch batch = current;
        current = null;
        if (batch != null && (batch.count == 0 || !loop.tryExecute(batch))) {
            batch.recycle();
        }
    }

    /** Makes a blocked {@link #nextBuffer} return within about a second. Can be called from any thread. */
    public void close() {
        isClosed = true;
    }

    private final class Batch implements Runnable {
        private final ByteBuffer bytes = ByteBuffer.allocateDirect(BATCH_BYTES);
        private final ByteBuffer packet = bytes.duplicate();
        private final int[] ends = new int[BATCH_PACKETS];
        private final @Nullable Object[] sources = new @Nullable Object[BATCH_PACKETS];
        private int count;
        private int next;

        boolean hasCapacity() {
            return count < BATCH_PACKETS && bytes.remaining() >= maxPacketBytes;
        }

        void add(S source) {
            ends[count] = bytes.position();
            sources[count++] = source;
        }

        @Override
        public void run() {
            try {
                while (next < count) {
                    int start = next == 0 ? 0 : ends[next - 1];
                    @SuppressWarnings("unchecked") // add() stores only values of type S.
                    S source = (S) sources[next];
                    int end = ends[next++];
                    receiver.received(source, packet.clear().limit(end).position(start));
                }
            } finally {
                // If the receiver threw, the event loop logs the exception. Reschedule to deliver the rest.
                if (next == count || !loop.tryExecute(this)) {
                    recycle();
                }
            }
        }

        private void recycle() {
            count = 0;
            next = 0;
            bytes.clear();
            freeBatches.add(this);
        }
    }
}
