package carousel.transport.udp.internal;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.DefaultChannelPromise;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reports the outcome of writing one datagram, or one segmented group of datagrams, to the {@link DatagramSender}.
 * Netty needs a promise per write to identify the one that failed. This promise never completes, so it can be reused
 * without an allocation.
 */
final class PendingSend extends DefaultChannelPromise {
    private final DatagramSender sender;
    private @Nullable UdpLink link;
    private @Nullable ByteBuf content;
    private int packetSizeBytes;
    private boolean split;
    private int failures;

    PendingSend(Channel channel, DatagramSender sender) {
        super(channel);
        this.sender = sender;
    }

    /**
     * Prepares the promise for a write.
     *
     * @param bytes one packet, or several for a segmented send; it needs a reference of its own, because Netty releases
     *     the buffer before it reports a failure
     * @param fromRejectedGroup whether the packet was rejected earlier as part of a group
     * @param failedBefore how often it has failed with an error that may have been another packet's
     */
    void begin(UdpLink sentOn, ByteBuf bytes, int sizeBytes, boolean fromRejectedGroup, int failedBefore) {
        link = sentOn;
        content = bytes;
        packetSizeBytes = sizeBytes;
        split = fromRejectedGroup;
        failures = failedBefore;
    }

    void clear() {
        link = null;
        content = null;
    }

    UdpLink link() {
        return Objects.requireNonNull(link);
    }

    ByteBuf content() {
        return Objects.requireNonNull(content);
    }

    int packetSizeBytes() {
        return packetSizeBytes;
    }

    /**
     * Returns whether this full-size packet is being resent on its own after a segmented send (UDP_SEGMENT) failed. If
     * the packet then gets through, the kernel does not support segmentation.
     */
    boolean isFromRejectedGroup() {
        return split;
    }

    int failures() {
        return failures;
    }

    @Override
    public boolean setUncancellable() {
        return true;
    }

    @Override
    public boolean trySuccess(@Nullable Void result) {
        sender.succeeded(this);
        return true;
    }

    @Override
    public boolean tryFailure(Throwable cause) {
        sender.failed(this, cause);
        return true;
    }
}
