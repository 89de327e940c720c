package carousel.ipc.internal.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The queue of events that do not yet fit into one client's event channel. An event that is queued for several clients
 * is stored only once. Use the queue on the event loop only.
 */
final class EventQueue {
    private static final int MIN_CHUNK_BYTES = 16 << 10;

    /** The maximum size of a chunk, unless a single event needs more. */
    static final int MAX_CHUNK_BYTES = 4 << 20;

    /**
     * The size of a CPG message header. Headers do not count towards a client's backlog limit, so the limit allows the
     * same amount of payload for small and large messages.
     */
    private static final int HEADER_BYTES = 184;

    /** A run of consecutive events in one chunk, from offset {@code from} up to {@code to}, exclusive. */
    private static final class Span {
        private final EventChunk chunk;
        private int from;
        private int to;

        Span(EventChunk chunk, int from) {
            this.chunk = chunk;
            this.from = from;
            to = from;
        }
    }

    private final EventMemory memory;
    private final ArrayDeque<Span> spans = new ArrayDeque<>();
    /** The chunk that this queue appends to. */
    private EventChunk written = EventChunk.NONE;

    private long bytes;
    private long events;
    private long lastCopyNumber;

    /** The size of the chunks that this queue has allocated and that any queue still uses. */
    private long chunkBytes;

    EventQueue(EventMemory memory) {
        this.memory = memory;
    }

    boolean isEmpty() {
        return spans.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    /** Returns the bytes of all queued events without their headers. */
    long payloadBytes() {
        return Math.max(0, bytes - events * HEADER_BYTES);
    }

    /**
     * Adds a copy of an event from two buffers, without modifying them.
     *
     * @throws IOException if the operating system has no memory
     */
    void add(ByteBuffer head, ByteBuffer tail) throws IOException {
        memory.add(this, head, tail);
        bytes += head.remaining() + tail.remaining();
        events++;
    }

    /**
     * Returns a chunk of this queue with capacity for an event. The chunk size grows with the backlog. Many clients
     * with small backlogs thus use little memory, and a large backlog needs few memory mappings, whose number the
     * kernel limits.
     */
    EventChunk chunkFor(int eventBytes) throws IOException {
        if (!written.hasCapacity(eventBytes)) {
            int usualBytes = (int) Math.min(MAX_CHUNK_BYTES, Math.max(MIN_CHUNK_BYTES, chunkBytes / 8));
            written = memory.take(this, Math.max(usualBytes, EventChunk.neededBytes(eventBytes)));
        }
        return written;
    }

    void countChunk(int differenceBytes) {
        chunkBytes += differenceBytes;
    }

    long lastCopyNumber() {
        return lastCopyNumber;
    }

    /** Appends an event that this queue or another one has written. */
    void append(EventChunk chunk, int at, long copyNumber) {
        lastCopyNumber = copyNumber;
        Span last = spans.peekLast();
        if (last == null || last.chunk != chunk || last.to != at) {
            last = new Span(chunk, at);
            chunk.hold();
            spans.addLast(last);
        }
        last.to = chunk.next(at);
    }

    /** Returns the next event, or null. The buffer must not be accessed after the event is removed. */
    @Nullable
    ByteBuffer first() {
        Span span = spans.peekFirst();
        return span == null ? null : span.chunk.event(span.from);
    }

    void removeFirst() {
        Span span = spans.getFirst();
        int next = span.chunk.next(span.from);
        bytes -= next - span.from - EventChunk.neededBytes(0);
        events--;
        span.from = next;
        if (next == span.to) {
            memory.release(spans.removeFirst().chunk);
        }
    }

    void clear() {
        spans.forEach(span -> memory.release(span.chunk));
        spans.clear();
        bytes = 0;
        events = 0;
    }
}
