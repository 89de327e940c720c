package carousel.transport.udp.internal;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The packets that were sent on a link during the current event loop iteration and have not yet been passed to the
 * kernel. Packets of equal size are stored consecutively so that the kernel handles them as one unit, even if they
 * belong to different messages.
 */
final class OpenGroup {
    private @Nullable ByteBuf content;
    private int packetSizeBytes;
    private boolean listed;

    /**
     * Returns whether this group of packets is already on the list of groups to flush. That can be true even if it is
     * empty.
     */
    boolean isListed() {
        return listed;
    }

    void setListed(boolean nowListed) {
        listed = nowListed;
    }

    boolean isEmpty() {
        return content == null;
    }

    /**
     * Returns whether more packets can be appended. All packets of a group except the last must have the same size.
     *
     * @param bytes the total length of the new packets
     * @param sizeBytes the size of each new packet; the last may be shorter
     * @param limitBytes the maximum length of this group
     */
    boolean canAppend(int bytes, int sizeBytes, int limitBytes) {
        ByteBuf open = content;
        if (open == null || open.readableBytes() + bytes > limitBytes) {
            return false;
        }
        boolean endsWithFullPacket = open.readableBytes() % packetSizeBytes == 0;
        // The kernel splits only at this group's packet size, so several shorter packets would become one datagram.
        boolean isOneLastPacket = bytes <= sizeBytes && bytes <= packetSizeBytes;
        return endsWithFullPacket && (sizeBytes == packetSizeBytes || isOneLastPacket);
    }

    void begin(ByteBuf first, int sizeBytes) {
        content = first;
        packetSizeBytes = sizeBytes;
    }

    void append(ByteBuffer packets) {
        ByteBuf open = content;
        if (open != null) {
            open.writeBytes(packets);
        }
    }

    int packetSizeBytes() {
        return packetSizeBytes;
    }

    /** Removes the content and transfers its ownership to the caller. */
    @Nullable
    ByteBuf take() {
        ByteBuf taken = content;
        content = null;
        return taken;
    }
}
