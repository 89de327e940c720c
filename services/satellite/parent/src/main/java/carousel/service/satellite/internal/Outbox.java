package carousel.service.satellite.internal;

import carousel.satellite.link.LinkChannel;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Writes to one satellite and closes its socket, in the turns of the {@link Pacer}. Use it on the event loop only. */
final class Outbox implements Pacer.Task {
    /** A connection lags while more than this waits for the parent rather than for the satellite. */
    static final int LAG_BYTES = 2 << 20;

    /**
     * The receivers of a buffer may together refer to this many buffers. Although they share the content, each reference
     * needs heap, which a long backlog of short messages would exhaust.
     */
    static final int MAX_REFERENCES = 4_000_000;

    private final LinkChannel channel;
    private final Pacer pacer;
    private final Congestion congestion;

    /** The pending closing of the socket, or null while the connection is in use. */
    private @Nullable Runnable closing;

    private int maxBuffers = MAX_REFERENCES;
    private boolean isScheduled;
    private boolean isLagging;

    Outbox(LinkChannel channel, Pacer pacer, Congestion congestion) {
        this.channel = channel;
        this.pacer = pacer;
        this.congestion = congestion;
    }

    /**
     * Queues encoded frames. A satellite that does not read is disconnected, so that the ring never waits for it.
     *
     * @param receivers the number of connections that share the buffer
     */
    void write(ByteBuf frames, int receivers) {
        if (closing != null || !channel.isOpen()) {
            return;
        }
        maxBuffers = MAX_REFERENCES / receivers;
        if (channel.isWritable() && channel.queuedBuffers() < maxBuffers) {
            channel.write(frames);
        } else {
            closing = () -> channel.close("it is not reading its messages fast enough");
        }
        update();
    }

    /** Sends the satellite a reason and closes the socket, in a later turn. */
    void reject(String message) {
        if (closing == null) {
            closing = () -> channel.reject(message);
            update();
        }
    }

    /** Schedules the remaining work. Call it when the channel has drained or closed. */
    void update() {
        boolean canFlush = closing == null && channel.canFlush();
        if (!isScheduled && (canFlush || closing != null)) {
            isScheduled = true;
            pacer.add(this);
        }
        boolean hasBacklog = channel.queuedBytes() > LAG_BYTES || channel.queuedBuffers() > maxBuffers / 4;
        if (isLagging != (canFlush && hasBacklog)) {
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
