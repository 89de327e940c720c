package carousel.satellite.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Two connections between a parent and a satellite, whose data arrives in any interleaving. */
class SwitchoverTest {
    private static final class End implements LinkChannel.Listener {
        final EmbeddedChannel oldSocket = new EmbeddedChannel();
        final EmbeddedChannel newSocket = new EmbeddedChannel();
        final LinkChannel active = open(oldSocket);
        final LinkChannel next = open(newSocket);
        final List<Integer> received = new ArrayList<>();
        int sent;
        boolean isClosed;

        private LinkChannel open(EmbeddedChannel socket) {
            socket.freezeTime();
            return LinkChannel.of(socket, new ChannelInboundHandlerAdapter(), 1 << 20, this);
        }

        /** Queues the next message, which may need several TLS records. */
        void queue(int bytes) {
            ByteBuf frame =
                    FrameCodec.encode(oldSocket.alloc(), new Frame.Delivered(sent++, ByteBuffer.allocate(bytes)));
            active.write(frame);
            frame.release();
        }

        @Override
        public void authenticated(LinkChannel channel) {}

        @Override
        public void received(LinkChannel channel, Frame frame) {
            if (frame instanceof Frame.Delivered message && channel.equals(active)) {
                received.add(message.senderNodeId());
            }
        }

        @Override
        public void closed(LinkChannel channel, String reason) {
            isClosed |= channel.equals(active);
        }
    }

    private static void carryOne(EmbeddedChannel from, EmbeddedChannel to) {
        ByteBuf bytes = from.readOutbound();
        if (bytes != null && to.isOpen()) {
            to.writeInbound(bytes);
        } else if (bytes != null) {
            bytes.release();
        } else if (!from.isOpen()) {
            var _ = to.close();
        }
    }

    private static void step(End from, End to, Random random, boolean maySend) {
        switch (random.nextInt(maySend ? 5 : 3)) {
            case 0 -> carryOne(from.oldSocket, to.oldSocket);
            case 1 -> carryOne(from.newSocket, to.newSocket);
            case 2 -> from.active.flush(1);
            case 3 -> from.queue(random.nextInt(2 * LinkChannel.RECORD_BYTES));
            default -> from.active.send(new Frame.Delivered(from.sent++, ByteBuffer.allocate(1)));
        }
    }

    private static void run(End parent, End satellite, Random random, int steps, boolean maySend) {
        for (int i = 0; i < steps; i++) {
            step(parent, satellite, random, maySend);
            step(satellite, parent, random, maySend);
        }
    }

    @Test
    void losesAndReordersNothing() {
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            End parent = new End();
            End satellite = new End();
            Switchover.allow(satellite.active, satellite.next);
            run(parent, satellite, random, random.nextInt(30), true);
            Switchover.start(parent.active, parent.next);
            run(parent, satellite, random, 150, true);
            run(parent, satellite, random, 1500, false);
            assertEquals(IntStream.range(0, parent.sent).boxed().toList(), satellite.received, "seed " + seed);
            assertEquals(IntStream.range(0, satellite.sent).boxed().toList(), parent.received, "seed " + seed);
            assertFalse(parent.isClosed || satellite.isClosed || parent.oldSocket.isOpen(), "seed " + seed);
        }
    }

    @Test
    void failedReplacementEndsTheConnectionOnlyOnceTheSwitchHasBegun() {
        End satellite = new End();
        Switchover.allow(satellite.active, satellite.next);
        satellite.newSocket.finishAndReleaseAll();
        assertFalse(satellite.isClosed);

        End parent = new End();
        Switchover.start(parent.active, parent.next);
        parent.newSocket.finishAndReleaseAll();
        assertTrue(parent.isClosed);
    }

    @Test
    void keepalivesContinueWhileFramesAreHeld() {
        End parent = new End();
        Switchover.start(parent.active, parent.next);
        parent.queue(1);
        parent.oldSocket.releaseOutbound();
        parent.oldSocket.advanceTimeBy(2, TimeUnit.SECONDS);
        parent.oldSocket.runPendingTasks();
        ByteBuf bytes = parent.oldSocket.readOutbound();
        assertEquals(new Frame.Ping(), FrameCodec.decode(bytes.skipBytes(FrameCodec.LENGTH_BYTES)));
        bytes.release();
    }
}
