package carousel.blocks.internal.raft.stream;

import carousel.blocks.internal.raft.stream.Datagram.Range;
import carousel.blocks.internal.raft.stream.Datagram.Receipt;
import carousel.blocks.internal.raft.stream.Datagram.Segment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Puts the segments from one member in order, and splits them into messages. */
final class IncomingStream {
    /** Several times the largest message, which is a window of entries followed by a command of the maximum size. */
    private static final int MAX_MESSAGE_BYTES = 8 << 20;

    /** Twice the largest window, because retransmissions overlap the original segments. */
    private static final int MAX_EARLY_BYTES = 256 << 10;

    private static final int MAX_GAPS = 32;

    private final int id;

    /** The segments that have arrived before earlier ones, by offset. */
    private final TreeMap<Long, ByteBuffer> early = new TreeMap<>();

    private final ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
    private @Nullable ByteBuffer message;
    private long nextOffset;
    private int earlyBytes;
    private boolean isForgotten;

    IncomingStream(int id) {
        this.id = id;
    }

    int id() {
        return id;
    }

    /**
     * Adds a segment, and passes on the messages that it completes.
     *
     * @return whether it was the next segment and the last one so far. Otherwise the sender needs a receipt promptly
     */
    boolean add(Segment segment, ByteBuffer bytes, Consumer<ByteBuffer> receiver) {
        // This happens if only this member has seen the sender leave the group, and has dropped its stream.
        isForgotten |= segment.confirmedOffset() > nextOffset;
        if (isForgotten) {
            return false;
        }
        if (segment.offset() > nextOffset) {
            keep(segment.offset(), bytes);
            return false;
        }
        boolean isNext = segment.offset() == nextOffset && early.isEmpty();
        consume(segment.offset(), bytes, receiver);
        while (!early.isEmpty() && early.firstKey() <= nextOffset) {
            Map.Entry<Long, ByteBuffer> first = early.pollFirstEntry();
            earlyBytes -= first.getValue().remaining();
            consume(first.getKey(), first.getValue(), receiver);
        }
        return isNext;
    }

    private void keep(long offset, ByteBuffer bytes) {
        ByteBuffer known = early.get(offset);
        int addedBytes = bytes.remaining() - (known == null ? 0 : known.remaining());
        if (addedBytes > 0 && earlyBytes + addedBytes <= MAX_EARLY_BYTES) {
            early.put(offset, bytes);
            earlyBytes += addedBytes;
        }
    }

    private void consume(long offset, ByteBuffer bytes, Consumer<ByteBuffer> receiver) {
        if (offset + bytes.remaining() <= nextOffset) {
            return;
        }
        bytes.position(bytes.position() + (int) (nextOffset - offset));
        nextOffset += bytes.remaining();
        while (bytes.hasRemaining() && !isForgotten) {
            ByteBuffer started = message;
            ByteBuffer target = started == null ? length : started;
            int count = Math.min(target.remaining(), bytes.remaining());
            target.put(bytes.slice(bytes.position(), count));
            bytes.position(bytes.position() + count);
            if (target.hasRemaining()) {
                return;
            }
            if (started == null) {
                beginMessage(length.clear().getInt(0), bytes, receiver);
            } else {
                message = null;
                receiver.accept(started.flip());
            }
        }
    }

    private void beginMessage(int messageBytes, ByteBuffer bytes, Consumer<ByteBuffer> receiver) {
        if (messageBytes > 0 && messageBytes <= bytes.remaining()) { // Most messages fit into a segment.
            ByteBuffer whole = bytes.slice(bytes.position(), messageBytes);
            bytes.position(bytes.position() + messageBytes);
            receiver.accept(whole);
        } else if (messageBytes > 0 && messageBytes <= MAX_MESSAGE_BYTES) {
            message = ByteBuffer.allocate(messageBytes);
        } else {
            isForgotten = true; // The boundaries of the following messages are unknown.
        }
    }

    Receipt receipt() {
        if (early.isEmpty()) {
            return new Receipt(id, nextOffset, isForgotten, List.of());
        }
        List<Range> gaps = new ArrayList<>();
        long end = nextOffset;
        for (Map.Entry<Long, ByteBuffer> segment : early.entrySet()) {
            if (segment.getKey() > end && gaps.size() < MAX_GAPS) {
                gaps.add(new Range(end, segment.getKey()));
            }
            end = Math.max(end, segment.getKey() + segment.getValue().remaining());
        }
        return new Receipt(id, nextOffset, isForgotten, gaps);
    }
}
