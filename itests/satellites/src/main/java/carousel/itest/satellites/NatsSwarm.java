package carousel.itest.satellites;

import carousel.loop.internal.NodeEventLoop;
import carousel.satellite.link.LinkSockets;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Runs many subscribers of a NATS server in one process, for comparison with satellites ({@link FlowCommands}). */
public final class NatsSwarm {
    private static final String SUBJECT = "crowd";
    private static final byte[] HELLO =
            ("CONNECT {\"verbose\":false}\r\nSUB " + SUBJECT + " 1\r\nPING\r\n").getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PONG = "PONG\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END = {'\r', '\n'};

    private final NodeEventLoop loop = new NodeEventLoop();
    private final FlowCommands flows = new FlowCommands(loop);

    private NatsSwarm() {}

    /** Runs until the input ends. Arguments: the server's address and port, count. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        NatsSwarm swarm = new NatsSwarm();
        swarm.connect(arguments[0], Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]));
        System.out.println("ready");
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            System.out.println(swarm.flows.run(line.split(" ", -1)));
        }
        swarm.loop.close();
    }

    private void connect(String host, int port, int count) throws InterruptedException {
        CountDownLatch subscribed = new CountDownLatch(count);
        Bootstrap bootstrap = new Bootstrap()
                .group(loop.netty())
                .channel(LinkSockets.client(loop.netty()))
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(new Subscriber(subscribed));
                    }
                });
        Channel first = bootstrap.connect(host, port).sync().channel();
        for (int i = 1; i < count; i++) {
            var unused = bootstrap.connect(host, port).sync();
        }
        subscribed.await();
        loop.execute(() -> flows.configure(count, (number, bytes) -> publish(first, number, bytes)));
    }

    private static boolean publish(Channel channel, long number, int bytes) {
        byte[] head = ("PUB " + SUBJECT + " " + bytes + "\r\n").getBytes(StandardCharsets.US_ASCII);
        ByteBuf frame = channel.alloc().buffer(head.length + bytes + END.length);
        frame.writeBytes(head).writeLong(number).writeZero(bytes - Long.BYTES).writeBytes(END);
        var unused = channel.writeAndFlush(frame);
        return true;
    }

    /** Reads lines, and the bytes that follow those of messages. */
    private final class Subscriber extends ByteToMessageDecoder {
        private final CountDownLatch subscribed;
        /** The length of the expected payload with its line end, or 0 if a protocol line is next. */
        private int awaitedBytes;

        Subscriber(CountDownLatch subscribed) {
            this.subscribed = subscribed;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            write(context, HELLO);
        }

        private void write(ChannelHandlerContext context, byte[] bytes) {
            var unused =
                    context.writeAndFlush(context.alloc().buffer(bytes.length).writeBytes(bytes));
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (awaitedBytes > 0) {
                if (in.readableBytes() >= awaitedBytes) {
                    long number = in.getLong(in.readerIndex());
                    in.skipBytes(awaitedBytes);
                    awaitedBytes = 0;
                    flows.arrived(number);
                }
                return;
            }
            int length = in.bytesBefore((byte) '\n');
            if (length < 0) {
                return;
            }
            String line = in.readCharSequence(length, StandardCharsets.US_ASCII)
                    .toString()
                    .strip();
            in.skipBytes(1);
            if (line.startsWith("MSG ")) {
                awaitedBytes = Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)) + END.length;
            } else if (line.equals("PING")) {
                write(context, PONG);
            } else if (line.equals("PONG")) {
                subscribed.countDown();
            }
        }
    }
}
