package carousel.sample.transport.tcp;

import java.nio.ByteBuffer;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * The chunks of one connection. Their number limits how far the event loop can fall behind before the peer must wait.
 */
final class ChunkPool {
    private static final int MAX_CHUNKS = 8;

    private final TcpEndpoint endpoint;
    private final BlockingQueue<Chunk> free = new ArrayBlockingQueue<>(MAX_CHUNKS);

    /** Holds an incomplete packet while no chunk is free. */
    private final ByteBuffer rest = ByteBuffer.allocate(Chunk.BYTES).limit(0);

    private int made;

    /** Whether the connection is waiting for a free chunk. */
    private volatile boolean waiting;

    ChunkPool(TcpEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** Returns an empty chunk, or null if the event loop holds all of them. */
    Chunk take() {
        Chunk chunk = free.poll();
        if (chunk == null && made < MAX_CHUNKS) {
            made++;
            return new Chunk(endpoint, this);
        }
        return chunk;
    }

    void keepRest(Chunk full) {
        rest.clear();
        full.copyRestTo(rest);
        rest.flip();
        waiting = true;
    }

    /** Returns a chunk like {@link #take}, prefilled with the bytes that {@link #keepRest} saved. */
    Chunk takeWithRest() {
        Chunk chunk = take();
        if (chunk != null) {
            chunk.bytes().put(rest);
            waiting = false;
        }
        return chunk;
    }

    /** Returns a chunk to the pool. Called on the event loop. */
    void giveBack(Chunk chunk) {
        chunk.reset();
        free.add(chunk);
        if (waiting) {
            endpoint.wakeUp();
        }
    }
}
