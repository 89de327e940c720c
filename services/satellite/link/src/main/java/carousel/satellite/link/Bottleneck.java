package carousel.satellite.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.unix.RawUnixChannelOption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The reason why frames wait for a connection. It is an estimate, on which no guarantee may rest. */
public enum Bottleneck {
    /** The socket could take more, but this node has not written it yet. */
    SENDER,
    /** The socket is full, and its data is on the way or is being retransmitted. */
    NETWORK,
    /** The socket is full although the peer has acknowledged everything, so its receive window is closed. */
    RECEIVER,
    /** The socket is full, and the transport has no statistics. */
    UNKNOWN;

    // Netty's EpollTcpInfo ends before the field tcpi_notsent_bytes, which is the last one that is needed here.
    private static final int UNSENT_BYTES_OFFSET = 144;
    private static final RawUnixChannelOption TCP_INFO =
            new RawUnixChannelOption("TCP_INFO", 6, 11, UNSENT_BYTES_OFFSET + Integer.BYTES);

    /**
     * Returns whether TCP has more than {@code bytes} in flight, or data that it cannot send yet. Returns false if the
     * transport has no statistics.
     */
    static boolean isSendingMoreThan(int bytes, Channel channel) {
        try {
            if (channel instanceof EpollSocketChannel socket) {
                EpollTcpInfo info = socket.tcpInfo();
                ByteBuffer fields = socket.config().getOption(TCP_INFO).order(ByteOrder.nativeOrder());
                return info.unacked() * info.sndMss() > Math.max(bytes, 4 * info.sndMss())
                        || fields.getInt(UNSENT_BYTES_OFFSET) != 0;
            }
            return false;
        } catch (ChannelException e) {
            return false; // the socket has just been closed
        }
    }

    static Bottleneck ofFullSocket(Channel channel) {
        try {
            if (channel instanceof EpollSocketChannel socket) {
                return socket.tcpInfo().unacked() == 0 ? RECEIVER : NETWORK;
            }
            return UNKNOWN;
        } catch (ChannelException e) {
            return UNKNOWN; // the socket has just been closed
        }
    }
}
