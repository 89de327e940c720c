package carousel.service.satellite.internal.send;

import carousel.satellite.link.Frame;
import carousel.satellite.link.FrameCodec;
import carousel.satellite.link.LinkChannel;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Writes to one satellite and closes its socket, in the turns of the {@link Pacer}. Use it on the event loop only. */
public final class Outbox implements Pacer.Task {
    /** A connection lags while more than this waits for the parent rather than for the satellite. */
    public static final int LAG_BYTES = 2 << 20;

    /** A connection also lags with this many buffers, because short messages to many satellites fill the budget. */
    static final int LAG_BUFFERS = 1000;

    /** The state that all connections of a parent share. */
    public record Shared(Pacer pacer, Congestion congestion, SendBudget budget) {}

    private final LinkChannel channel;
    private final Pacer pacer;
    private final Congestion congestion;
    private final SendBudget budget;

    /** The pending closing of the socket, or null while the connection is in use. */
    private @Nullable Runnable closing;

    private int countedReferences;
    private boolean isScheduled;
    private boolean isLagging;

    public Outbox(LinkChannel channel, Shared shared) {
        this.channel = channel;
        pacer = shared.pacer();
        congestion = shared.congestion();
        budget = shared.budget();
        budget.add(this);
    }

    /** Queues encoded frames from {@link SendBudget#copy}, and retains their buffer. */
    public void write(ByteBuf frames) {
        if (closing == null && channel.isOpen()) {
            channel.write(frames);
            update();
            budget.enforce();
        }
    }

    /** Queues a copy of encoded frames that no other satellite receives. */
    public void writeCopy(ByteBuf frames) {
        ByteBuf counted = budget.copy(frames);
        write(counted);
        counted.release();
    }

    /** Sends a datagram immediately. Drops it rather than adding to a backlog that could cost a connection. */
    public void sendDatagram(ByteBuffer datagram) {
        if (closing == null && channel.hasCapacityForDatagrams() && (channel.isDrained() || !budget.isHalfUsed())) {
            ByteBuf frame = FrameCodec.encode(ByteBufAllocator.DEFAULT, new Frame.Datagram(datagram));
            writeCopy(frame);
            frame.release();
            channel.flush(1);
            update();
        }
    }

    /** Returns the heap that the backlog would take if no other satellite shared it. */
    long heapBytes() {
        return channel.queuedBytes()
                + (long) channel.queuedBuffers() * (SendBudget.BUFFER_BYTES + SendBudget.REFERENCE_BYTES);
    }

    /** Frees the backlog now, and closes the socket in a later turn. */
    void overflow() {
        if (closing == null) {
            String backlog = "; " + (channel.queuedBytes() >> 10)
                    + " KiB were queued for it when the parent reached its" + " limit of " + (budget.maxBytes() >> 10)
                    + " KiB for all satellites, which grows with -Xmx";
            closing = () -> channel.close(cause() + backlog);
        }
        channel.discardQueued();
        update();
    }

    private String cause() {
        return switch (channel.bottleneck()) {
            case SENDER -> "this parent cannot forward its messages fast enough";
            case NETWORK -> "its link is too slow for its messages, or is interrupted";
            case RECEIVER -> "it is not reading its messages fast enough";
            case UNKNOWN -> "it is not receiving its messages fast enough";
        };
    }

    /** Sends the satellite a reason and closes the socket, in a later turn. */
    public void reject(String message) {
        if (closing == null) {
            closing = () -> channel.reject(message);
            update();
        }
    }

    /** Leaves the budget, after the channel has closed. */
    public void closed() {
        budget.remove(this);
        update();
    }

    /** Schedules the remaining work. Call it when the channel has drained. */
    public void update() {
        budget.referencesChanged(channel.queuedBuffers() - countedReferences);
        countedReferences = channel.queuedBuffers();
        boolean canFlush = closing == null && channel.canFlush();
        if (!isScheduled && (canFlush || closing != null)) {
            isScheduled = true;
            pacer.add(this);
        }
        boolean isBehind = channel.queuedBytes() > LAG_BYTES || channel.queuedBuffers() > LAG_BUFFERS;
        if (isLagging != (canFlush && isBehind)) {
            isLagging = !isLagging;
            congestion.lagging(isLagging);
        }
    }

    @Override
    public void run(int maxRecords) {
        if (closing != null) {
            closing.run(); // It stays marked as scheduled, so that this happens once.
        } else {
            channel.flush(maxRecords);
            isScheduled = false;
            update();
        }
    }
}
