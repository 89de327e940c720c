package carousel.satellite.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;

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
