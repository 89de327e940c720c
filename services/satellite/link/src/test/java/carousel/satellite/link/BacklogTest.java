package carousel.satellite.link;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks the data that is in neither end's queue, and that closing a connection would discard. */
class BacklogTest {
    private static final int SENT_BYTES = 100_000;

    @Test
    void dataThatTheKernelHasAcceptedButNotSentIsABacklog() throws Exception {
        assumeTrue(Epoll.isAvailable(), "needs epoll");
        EventLoopGroup thread = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try (ServerSocket server = new ServerSocket()) {
            server.setReceiveBufferSize(4096);
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            Channel channel = new Bootstrap()
                    .group(thread)
                    .channel(LinkSockets.client(thread))
                    .option(ChannelOption.SO_SNDBUF, 2 * SENT_BYTES)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(server.getLocalSocketAddress())
                    .sync()
                    .channel();
            try (Socket peer = server.accept()) {
                assertFalse(Bottleneck.isSendingMoreThan(SENT_BYTES, channel));
                assertTrue(channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[SENT_BYTES]))
                        .await(20, TimeUnit.SECONDS));
                assertTrue(Bottleneck.isSendingMoreThan(SENT_BYTES, channel));
                peer.getInputStream().skipNBytes(SENT_BYTES);
                await().atMost(Duration.ofSeconds(20)).until(() -> !Bottleneck.isSendingMoreThan(SENT_BYTES, channel));
            }
        } finally {
            var _ = thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    @Test
    void partOfATlsRecordIsAPartialFrame() throws Exception {
        LinkSecurity security = new LinkSecurity(new byte[128], LinkSecurity.Role.SATELLITE);
        EmbeddedChannel wire = new EmbeddedChannel(security.newHandler(InetSocketAddress.createUnresolved("edge", 0)));
        assertFalse(Decoders.hasPartialFrame(wire));
        wire.writeInbound(Unpooled.wrappedBuffer(new byte[] {22, 3, 3, 1, 0, 1}));
        assertTrue(Decoders.hasPartialFrame(wire));
        wire.finishAndReleaseAll();
    }
}
