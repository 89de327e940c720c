package carousel.blocks.internal.raft.stream;

import carousel.blocks.internal.raft.stream.Datagram.Range;
import carousel.blocks.internal.raft.stream.Datagram.Receipt;
import carousel.blocks.internal.raft.stream.Datagram.Segment;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;

/** The messages for one member, each preceded by its length, from their queueing until that member confirms them. */
final class OutgoingStream {
    /** The links split a segment into packets, and pass them to the kernel in one call. */
    private static final int MAX_SEGMENT_BYTES = 16 << 10;

    /** A retransmission fits into one packet, because a segment is lost with any of its packets. */
    private static final int MAX_RESENT_BYTES = 1024;

    /** The polls without progress before the first probe. A receipt can wait for one poll of the recipient. */
    private static final int FIRST_PROBE_POLLS = 3;

    private static final int MAX_PROBE_POLLS = 8;

    private record Sent(long offset, ByteBuffer bytes) {
        long end() {
            return offset + bytes.remaining();
        }
    }

    private final int id;
    private final int windowBytes;
    private final BiConsumer<Segment, ByteBuffer> network;
    private final Deque<ByteBuffer> unsent = new ArrayDeque<>();
    private final Deque<Sent> unconfirmed = new ArrayDeque<>();

    // confirmedOffset <= sentOffset <= queuedOffset, and the first two are at most a window apart.
    private long confirmedOffset;
    private long sentOffset;
    private long queuedOffset;

    /** Gaps before this offset have been filled once. Later receipts still list them until the bytes have arrived. */
    private long resentOffset;

    private int idlePolls;
    private int probePolls = FIRST_PROBE_POLLS;

    OutgoingStream(int id, int windowBytes, BiConsumer<Segment, ByteBuffer> network) {
        this.id = id;
        this.windowBytes = windowBytes;
        this.network = network;
    }

    int id() {
        return id;
    }

    /** Queues a message without copying it, so that several streams can share its bytes. */
    void add(ByteBuffer message) {
        unsent.add(ByteBuffer.allocate(Integer.BYTES).putInt(0, message.remaining()));
        unsent.add(message.duplicate());
        queuedOffset += Integer.BYTES + message.remaining();
    }

    /** Returns the bytes that wait for the window. */
    long backlogBytes() {
        return Math.max(0, queuedOffset - confirmedOffset - windowBytes);
    }

    boolean hasUnsent() {
        return sentOffset < queuedOffset;
    }

    boolean isConfirmed() {
        return confirmedOffset == queuedOffset;
    }

    /** Sends queued bytes as far as this stream's share of the window allows. */
    void flush(int shares) {
        int shareBytes = Math.max(windowBytes / shares, Math.min(windowBytes, MAX_RESENT_BYTES));
        long endOffset = Math.min(queuedOffset, confirmedOffset + shareBytes);
        while (sentOffset < endOffset) {
            Sent next = new Sent(sentOffset, take((int) Math.min(endOffset - sentOffset, MAX_SEGMENT_BYTES)));
            unconfirmed.add(next);
            sentOffset = next.end();
            boolean needsReceipt = sentOffset - confirmedOffset >= shareBytes / 2;
            network.accept(new Segment(id, confirmedOffset, next.offset(), needsReceipt), next.bytes());
        }
    }

    private ByteBuffer take(int length) {
        byte[] bytes = new byte[length];
        for (int filled = 0; filled < length; ) {
            ByteBuffer first = unsent.element();
            int count = Math.min(first.remaining(), length - filled);
            first.get(bytes, filled, count);
            filled += count;
            if (!first.hasRemaining()) {
                unsent.remove();
            }
        }
        return ByteBuffer.wrap(bytes);
    }

    /** Discards the confirmed bytes and fills the gaps. A receipt can be outdated, because datagrams are reordered. */
    void confirmed(Receipt receipt) {
        if (receipt.offset() > confirmedOffset && receipt.offset() <= sentOffset) {
            confirmedOffset = receipt.offset();
            idlePolls = 0;
            probePolls = FIRST_PROBE_POLLS;
            while (!unconfirmed.isEmpty() && unconfirmed.element().end() <= confirmedOffset) {
                unconfirmed.remove();
            }
        }
        for (Range gap : receipt.gaps()) {
            resend(Math.max(gap.start(), resentOffset), gap.end());
            resentOffset = Math.max(resentOffset, gap.end());
        }
    }

    /**
     * Counts a poll. If the recipient stays silent, sends the last bytes again as a probe. The receipt for them lists
     * everything that is missing, so a member that is paused or down gets only one small datagram at a time.
     */
    void poll() {
        if (confirmedOffset < sentOffset && ++idlePolls >= probePolls) {
            idlePolls = 0;
            probePolls = Math.min(probePolls + 1, MAX_PROBE_POLLS);
            resentOffset = 0;
            resend(Math.max(unconfirmed.getLast().offset(), sentOffset - MAX_RESENT_BYTES), sentOffset);
        }
    }

    private void resend(long startOffset, long endOffset) {
        for (Sent sent : unconfirmed) {
            long end = Math.min(endOffset, sent.end());
            for (long offset = Math.max(Math.max(startOffset, confirmedOffset), sent.offset());
                    offset < end;
                    offset += MAX_RESENT_BYTES) {
                network.accept(
                        new Segment(id, confirmedOffset, offset, true),
                        sent.bytes()
                                .slice((int) (offset - sent.offset()), (int) Math.min(end - offset, MAX_RESENT_BYTES)));
            }
        }
    }
}
