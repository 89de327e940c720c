package carousel.service.satellite.internal;

import carousel.api.service.ServiceContext;
import carousel.loop.NettyEventLoop;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.LinkSecurity;
import carousel.satellite.link.LinkSockets;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;

/** Connects by TCP, on the node's loop. */
record NettyDialler(NettyEventLoop loop, LinkSecurity security) implements Dialler {
    private static final int CONNECT_MILLIS = 2000;

    /** What may wait for a satellite before it is cut off. */
    private static final int BACKLOG_BYTES = 8 << 20;

    static Dialler of(ServiceContext node) throws IOException, GeneralSecurityException {
        if (!(node.loop() instanceof NettyEventLoop loop)) {
            throw new IOException("The event loop is not Netty's.");
        }
        return new NettyDialler(loop, LinkSecurity.of(node.control().configuration(), LinkSecurity.Role.PARENT));
    }

    @Override
    public void call(Connection connection) {
        InetSocketAddress address = connection.satellite().address();
        var unused = new Bootstrap()
                .group(loop.netty())
                .channel(LinkSockets.client(loop.netty()))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        connection.opened(
                                LinkChannel.of(channel, security.newHandler(address), BACKLOG_BYTES, connection));
                    }
                })
                .connect(address)
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        connection.failed(String.valueOf(connected.cause().getMessage()));
                    }
                });
    }
}
