package carousel.satellite.link;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

/** Selects the TCP channel class, epoll or NIO, that matches a Netty event loop group. */
public final class LinkSockets {
    /** A satellite's default port, which is the same as for cluster links. */
    public static final int PORT = 5405;

    private LinkSockets() {}

    /** Returns the channel class for listening. */
    public static Class<? extends ServerSocketChannel> server(EventLoopGroup thread) {
        return isEpoll(thread) ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    /** Returns the channel class for connecting. */
    public static Class<? extends SocketChannel> client(EventLoopGroup thread) {
        return isEpoll(thread) ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    private static boolean isEpoll(EventLoopGroup thread) {
        return thread instanceof IoEventLoopGroup group && group.isIoType(EpollIoHandler.class);
    }
}
