package carousel.itest.satellites;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.satellite.link.LinkChannel;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Limits the input that all satellites of one loop process per turn. Otherwise a burst for thousands of them would delay
 * their keepalives, which cannot happen on separate machines. Add it to their listening channels. Use only on the loop.
 */
@ChannelHandler.Sharable
final class SharedReads extends ChannelInboundHandlerAdapter {
    private static final int TURN_BYTES = 1 << 20;

    private final Queue<Connection> waiting = new ArrayDeque<>();
    private final LoopTimer nextTurn;
    private int turnBytes;

    SharedReads(EventLoop loop) {
        nextTurn = loop.newTimer(this::turn);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        ((Channel) accepted).pipeline().addFirst(new Connection());
        context.fireChannelRead(accepted);
    }

    private void turn() {
        turnBytes = 0;
        while (turnBytes < TURN_BYTES && !waiting.isEmpty()) {
            waiting.remove().resume();
        }
    }

    private record Input(ChannelHandlerContext context, ByteBuf bytes) {}

    private final class Connection extends ChannelInboundHandlerAdapter {
        private final Queue<Input> held = new ArrayDeque<>();

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            Input input = new Input(context, (ByteBuf) message);
            if (held.isEmpty() && turnBytes < TURN_BYTES) {
                process(input);
                return;
            }
            if (held.isEmpty()) {
                setReading(context, false); // which also suspends the idle timeout
                waiting.add(this);
            }
            held.add(input);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            if (held.isEmpty()) { // the decoders would otherwise request more input
                context.fireChannelReadComplete();
            }
        }

        private void resume() {
            ChannelHandlerContext context = held.element().context();
            setReading(context, true);
            while (!held.isEmpty()) {
                process(held.remove());
            }
            context.fireChannelReadComplete();
        }

        private void process(Input input) {
            turnBytes += input.bytes().readableBytes();
            if (turnBytes >= TURN_BYTES && !nextTurn.isRunning()) {
                nextTurn.start(0);
            }
            if (input.context().channel().isActive()) {
                input.context().fireChannelRead(input.bytes());
                // A replaced connection passes its pause on to this socket, which no turn would resume.
                setReading(input.context(), true);
            } else {
                input.bytes().release();
            }
        }

        private static void setReading(ChannelHandlerContext context, boolean isReading) {
            LinkChannel link = context.pipeline().get(LinkChannel.class);
            if (link != null) {
                link.setReading(isReading);
            }
        }
    }
}
