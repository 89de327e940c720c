package carousel.loop;

import carousel.api.loop.EventLoop;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The node's event loop as implemented on Netty, on which transports register their channels. The methods declared here
 * can be called from any thread and do not block.
 */
@ProviderType
public interface NettyEventLoop extends EventLoop {
    /** Returns the underlying Netty loop, for registering channels. It runs on the same thread as this loop. */
    io.netty.channel.EventLoop netty();

    /**
     * Creates a datagram channel that matches this loop (epoll or NIO) and uses the loop's allocator. The channel is
     * neither registered nor bound.
     *
     * @param family the address family; an IPv6 channel is not guaranteed to accept IPv4
     * @throws io.netty.channel.ChannelException if the socket cannot be created
     */
    DatagramChannel newDatagramChannel(SocketProtocolFamily family);

    /**
     * Creates a TCP channel that matches this loop and uses its allocator. The channel is neither registered nor
     * connected.
     *
     * @param family the address family
     * @throws io.netty.channel.ChannelException if the socket cannot be created
     */
    SocketChannel newSocketChannel(SocketProtocolFamily family);

    /**
     * Creates a TCP server channel that matches this loop. The channel is neither registered nor bound. Accepted
     * channels use Netty's default allocator unless the caller gives them the server channel's.
     *
     * @param family the address family
     * @throws io.netty.channel.ChannelException if the socket cannot be created
     */
    ServerSocketChannel newServerSocketChannel(SocketProtocolFamily family);
}
