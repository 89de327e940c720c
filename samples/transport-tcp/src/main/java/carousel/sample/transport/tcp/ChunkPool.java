package carousel.sample.transport.tcp;

import java.nio.ByteBuffer;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/** The receive buffers of one connection. While none is free, reading from the peer is paused. */
final class ChunkPool {
    private static final int MAX_CHUNKS = 8;

    private final TcpEndpoint endpoint;
    private final BlockingQueue<Chunk> free = new ArrayBlockingQueue<>(MAX_CHUNKS);

    /** Holds an incomplete packet while no chunk is free. */
    private final ByteBuffer remainder = ByteBuffer.allocate(Chunk.BYTES).limit(0);

    private int allocated;

    /** Whether the connection is waiting for a free chunk. */
    private volatile boolean waiting;

    ChunkPool(TcpEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** Returns an empty chunk, or null if the event loop holds all of them. */
    Chunk take() {
        Chunk chunk = free.poll();
        if (chunk == null && allocated < MAX_CHUNKS) {
            allocated++;
            return new Chunk(endpoint, this);
        }
        return chunk;
    }

    void saveRemainder(Chunk full) {
        remainder.clear();
        full.copyRemainderTo(remainder);
        remainder.flip();
        waiting = true;
    }

    /** Returns a chunk like {@link #take}, prefilled with the bytes that {@link #saveRemainder} saved. */
    Chunk takeWithRemainder() {
        Chunk chunk = take();
        if (chunk != null) {
            chunk.bytes().put(remainder);
            waiting = false;
        }
        return chunk;
    }

    /** Returns a chunk to the pool. Called on the event loop. */
    void release(Chunk chunk) {
        chunk.reset();
        free.add(chunk);
        if (waiting) {
            endpoint.wakeUp();
        }
    }
}
