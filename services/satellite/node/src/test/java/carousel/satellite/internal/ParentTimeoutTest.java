package carousel.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.RingId;
import carousel.itest.doubles.ManualLoop;
import carousel.satellite.link.Frame;
import carousel.satellite.link.FrameCodec;
import carousel.satellite.link.LinkChannel;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** How long a satellite waits for a silent parent. */
class ParentTimeoutTest {
    private final ParentLink parent = new ParentLink();
    private final EmbeddedChannel wire = new EmbeddedChannel();

    private void connect(ChannelInboundHandlerAdapter security) {
        wire.freezeTime();
        ParentAcceptor acceptor =
                new ParentAcceptor(new ManualLoop(), parent, new ParentAcceptor.Identity("cluster", 1001, "edge"));
        parent.replaceWith(
                LinkChannel.of(wire, security, 1 << 20, acceptor),
                new Frame.ParentHello(Frame.PARENT_VERSION, "cluster", 1, 1001, true, new RingId(1, 4), List.of(1)));
    }

    private boolean isConnectedAfter(int seconds) {
        wire.advanceTimeBy(seconds, TimeUnit.SECONDS);
        wire.runPendingTasks();
        return parent.isConnected();
    }

    @Test
    void usesTheParentsTimeout() {
        connect(new ChannelInboundHandlerAdapter());
        wire.writeInbound(FrameCodec.encode(wire.alloc(), new Frame.IdleTimeout(30_000)));
        assertTrue(isConnectedAfter(29));
        assertFalse(isConnectedAfter(2));
    }

    @Test
    void partOfATlsRecordCountsAsInput() {
        connect(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object incompleteRecord) {
                ReferenceCountUtil.release(incompleteRecord);
            }
        });
        for (int i = 0; i < 3; i++) {
            assertTrue(isConnectedAfter(4));
            wire.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
        }
        assertFalse(isConnectedAfter(6));
    }
}
