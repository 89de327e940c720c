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
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/** Runs many TLS subscribers of a NATS server in one process, for comparison with satellites ({@link FlowCommands}). */
public final class NatsSwarm {
    private static final String SUBJECT = "crowd";
    private static final byte[] HELLO =
            ("CONNECT {\"verbose\":false}\r\nSUB " + SUBJECT + " 1\r\nPING\r\n").getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PONG = "PONG\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END = {'\r', '\n'};
    private static final int SUBSCRIBE_TIMEOUT_SECONDS = 30;

    private final NodeEventLoop loop = new NodeEventLoop();
    private final FlowCommands flows = new FlowCommands(loop);
    private final SslContext tls;

    private NatsSwarm(File certificate) throws SSLException {
        tls = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .protocols("TLSv1.3")
                .trustManager(certificate)
                .build();
    }

    /** Runs until the input ends. Arguments: the server's address, port and certificate, count. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        NatsSwarm swarm = new NatsSwarm(new File(arguments[2]));
        swarm.connect(arguments[0], Integer.parseInt(arguments[1]), Integer.parseInt(arguments[3]));
        System.out.println("ready");
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            System.out.println(swarm.flows.run(line.split(" ", -1)));
        }
        swarm.loop.close();
    }

    private void connect(String host, int port, int count) throws InterruptedException {
        Semaphore subscribed = new Semaphore(0);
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
        List<Channel> channels = new ArrayList<>();
        for (int i = 0; i < count; i++) { // one at a time, so that no handshake times out
            channels.add(bootstrap.connect(host, port).sync().channel());
            if (!subscribed.tryAcquire(SUBSCRIBE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("The NATS server did not confirm subscription " + (i + 1) + ".");
            }
        }
        Channel first = channels.get(0);
        loop.execute(() -> flows.configure(count, (number, bytes) -> publish(first, number, bytes)));
    }

    private static boolean publish(Channel channel, long number, int bytes) {
        byte[] head = ("PUB " + SUBJECT + " " + bytes + "\r\n").getBytes(StandardCharsets.US_ASCII);
        ByteBuf frame = channel.alloc().buffer(head.length + bytes + END.length);
        frame.writeBytes(head).writeLong(number).writeZero(bytes - Long.BYTES).writeBytes(END);
        var _ = channel.writeAndFlush(frame);
        return true;
    }

    /** Reads lines, and the bytes that follow those of messages. */
    private final class Subscriber extends ByteToMessageDecoder {
        private final Semaphore subscribed;
        /** The length of the expected payload with its line end, or 0 if a protocol line is next. */
        private int awaitedBytes;

        Subscriber(Semaphore subscribed) {
            this.subscribed = subscribed;
        }

        private void write(ChannelHandlerContext context, byte[] bytes) {
            var _ = context.writeAndFlush(context.alloc().buffer(bytes.length).writeBytes(bytes));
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
            // A message's line is parsed without a string, as a satellite parses its frames.
            int start = in.readerIndex();
            in.skipBytes(length + 1);
            if (in.getByte(start) == 'M') {
                awaitedBytes = lastNumber(in, start + length - END.length) + END.length;
                return;
            }
            String line = in.toString(start, length, StandardCharsets.US_ASCII).strip();
            if (line.startsWith("INFO ") && context.pipeline().get(SslHandler.class) == null) {
                InetSocketAddress server = (InetSocketAddress) context.channel().remoteAddress();
                context.pipeline().addFirst(tls.newHandler(context.alloc(), server.getHostString(), server.getPort()));
                write(context, HELLO);
            } else if (line.equals("PING")) {
                write(context, PONG);
            } else if (line.equals("PONG")) {
                subscribed.release();
            }
        }

        private static int lastNumber(ByteBuf in, int lastIndex) {
            int number = 0;
            for (int at = lastIndex, unit = 1; in.getByte(at) != ' '; at--, unit *= 10) {
                number += (in.getByte(at) - '0') * unit;
            }
            return number;
        }
    }
}
