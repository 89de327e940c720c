package carousel.blocks.internal.raft.stream;

import carousel.blocks.internal.raft.stream.Datagram.Receipt;
import carousel.blocks.internal.raft.stream.Datagram.Segment;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The two streams between this process and another one. It owns no thread or clock: call {@link #flush} after each
 * batch of calls, and {@link #poll} every {@link #POLL_MILLIS} while it {@linkplain #needsPolling needs that}.
 */
public final class PeerConnection {
    public static final int POLL_MILLIS = 25;

    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /**
     * The settings that all connections of one process share.
     *
     * @param streamIds returns rising numbers above 0. A peer ignores a stream whose number is below the latest one
     */
    public record Local(long process, int windowBytes, IntSupplier streamIds) {}

    private final Local local;
    private final long process;
    private final Consumer<ByteBuffer> network;
    private OutgoingStream outgoing;
    private IncomingStream incoming = new IncomingStream(0);

    /** Whether bytes have arrived since the last receipt. The receipt waits for a reply or for the next poll. */
    private boolean owesReceipt;

    private boolean isReceiptUrgent;
    private long progress;

    /** @param process the peer's process number */
    public PeerConnection(Local local, long process, Consumer<ByteBuffer> network) {
        this.local = local;
        this.process = process;
        this.network = network;
        outgoing = newStream();
    }

    private OutgoingStream newStream() {
        return new OutgoingStream(local.streamIds().getAsInt(), local.windowBytes(), this::transmit);
    }

    public long process() {
        return process;
    }

    /** Queues a message that is not empty. Its bytes must not change afterwards. */
    public void send(ByteBuffer message) {
        outgoing.add(message);
    }

    /** Sends a short message once and immediately, so that it never waits behind a bulk transfer. */
    public void sendOnce(ByteBuffer message) {
        transmit(null, message);
    }

    private void transmit(@Nullable Segment segment, ByteBuffer payload) {
        owesReceipt = false;
        isReceiptUrgent = false;
        network.accept(new Datagram(local.process(), process, incoming.receipt(), segment, payload).encode());
    }

    /** Returns the queued bytes that wait for the window. They grow while the peer is slow, paused or down. */
    public long backlogBytes() {
        return outgoing.backlogBytes();
    }

    /**
     * Handles a datagram from the peer's address, and passes on the messages that it completes.
     *
     * @return false if messages to the peer were lost, because it had forgotten their stream
     */
    public boolean received(ByteBuffer bytes, Consumer<ByteBuffer> receiver) {
        Datagram datagram = Datagram.decode(bytes);
        if (datagram == null || datagram.sender() != process || datagram.recipient() != local.process()) {
            return true;
        }
        Receipt receipt = datagram.receipt();
        boolean isLost = receipt.stream() == outgoing.id() && receipt.isForgotten();
        if (isLost) {
            outgoing = newStream();
        } else if (receipt.stream() == outgoing.id()) {
            outgoing.confirmed(receipt);
        }
        Segment segment = datagram.segment();
        if (segment == null) {
            if (datagram.payload().hasRemaining()) {
                receiver.accept(datagram.payload());
            }
        } else if (segment.stream() >= incoming.id()) {
            if (segment.stream() > incoming.id()) {
                incoming = new IncomingStream(segment.stream());
                progress = 0;
            }
            progress = Math.max(progress, segment.confirmedOffset());
            boolean isNext = incoming.add(segment, datagram.payload(), receiver);
            owesReceipt = true;
            isReceiptUrgent |= !isNext || segment.needsReceipt();
        }
        return !isLost;
    }

    /** Returns a number that rises with the peer's bytes for which it has received this side's receipts. */
    public long progress() {
        return progress;
    }

    public boolean hasUnsent() {
        return outgoing.hasUnsent();
    }

    public boolean isSending() {
        return !outgoing.isConfirmed();
    }

    /**
     * Sends what is queued, as far as the window allows.
     *
     * @param shares the number of connections that share one window now, including this one
     */
    public void flush(int shares) {
        outgoing.flush(shares);
        if (isReceiptUrgent) {
            transmit(null, EMPTY);
        }
    }

    public boolean needsPolling() {
        return owesReceipt || isSending();
    }

    public void poll() {
        outgoing.poll();
        isReceiptUrgent |= owesReceipt;
    }
}
