package carousel.transport.udp.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.transport.TransportListener;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Passes received packets to the listener without copying them. Netty has already split coalesced packets. */
final class DatagramReceiver extends ChannelInboundHandlerAdapter {
    private static final Logger LOGGER = SubsystemLog.of("KNET");

    private final TransportListener listener;
    private final ReceiveBuffer buffer;
    private final @Nullable ErrorQueue errorQueue;
    private boolean received;
    private boolean closed;

    DatagramReceiver(TransportListener listener, ReceiveBuffer buffer, @Nullable ErrorQueue errorQueue) {
        this.listener = listener;
        this.buffer = buffer;
        this.errorQueue = errorQueue;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        DatagramPacket datagram = (DatagramPacket) message;
        received = true;
        try {
            ByteBuf content = datagram.content();
            // Datagrams without payload are ignored (knet-wire 3).
            if (!closed && content.isReadable()) {
                listener.received(buffer.view(content), datagram.sender());
            }
        } catch (RuntimeException e) {
            LOGGER.error(
                    "transport: Dropped a packet from {}, because processing it failed unexpectedly.",
                    datagram.sender(),
                    e);
        } finally {
            datagram.release();
        }
    }

    /** Lets the error queue check for entries. Netty calls this after every socket wake-up, even without packets. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (errorQueue != null) {
            errorQueue.wokenUp(received);
        }
        received = false;
    }

    /**
     * Handles a socket error without closing the channel. The error does not affect later datagrams, and may be an ICMP
     * error about a packet sent earlier.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof OutOfMemoryError) { // The event loop decides whether the node can continue.
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), cause);
        }
        if (errorQueue != null && errorQueue.isInUse() && SendFailure.mayBeCausedByAnotherPacket(cause)) {
            errorQueue.drain();
        } else if (!closed) {
            LOGGER.warn("Receiving on {} failed.", context.channel().localAddress(), cause);
        }
    }

    /** Stops all further listener calls. */
    void close() {
        closed = true;
    }

    /** Releases the buffer. Call it after the channel has stopped reading. */
    void release() {
        buffer.release();
    }
}
