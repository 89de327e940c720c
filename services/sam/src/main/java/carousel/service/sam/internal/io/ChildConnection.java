package carousel.service.sam.internal.io;

import carousel.api.loop.LoopTimer;
import carousel.sam.protocol.Frame;
import carousel.sam.protocol.FrameReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The socket connection to one instance of an application. Use only on the supervisor's event loop. */
final class ChildConnection implements Child {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /**
     * The connection is closed if more frames than this are waiting to be sent. A working application never has more
     * than a few waiting.
     */
    private static final int MAX_UNSENT_FRAMES = 1000;

    private static final long HELLO_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final SocketChannel channel;
    private final ChildAcceptor children;
    private final FrameReader reader;
    private final Queue<ByteBuffer> unsent = new ArrayDeque<>();
    private final SelectionKey key;
    private final LoopTimer helloTimeout;

    /** Null until the instance has identified itself. */
    private @Nullable ChildListener listener;

    ChildConnection(SocketChannel channel, SupervisorLoop loop, ChildAcceptor children) throws IOException {
        this.channel = channel;
        this.children = children;
        this.reader = new FrameReader(channel);
        this.key = loop.watch(channel, SelectionKey.OP_READ, this::ready);
        helloTimeout = loop.newTimer(this::close);
        helloTimeout.start(HELLO_TIMEOUT_NANOS);
    }

    /** Reads only once per call, so that an application that sends continuously cannot starve the others. */
    private void ready() throws IOException {
        if (key.isWritable()) {
            flush();
        }
        if (key.isReadable()) {
            reader.fill();
            for (Frame frame = reader.next(); frame != null && channel.isOpen(); frame = reader.next()) {
                received(frame);
            }
        }
    }

    private void received(Frame frame) throws IOException {
        ChildListener application = listener;
        if (application != null) {
            application.received(this, frame);
        } else if (frame.kind() == Frame.Kind.HELLO && frame.content().remaining() > Integer.BYTES) {
            ByteBuffer content = frame.content();
            int instance = content.getInt();
            String name = StandardCharsets.UTF_8.decode(content).toString();
            helloTimeout.cancel();
            listener = children.connected(name, instance, this);
        } else {
            throw new IOException("expected a HELLO frame, but received " + frame.kind());
        }
    }

    @Override
    public void send(Frame frame) {
        if (!channel.isOpen()) {
            return;
        }
        unsent.add(frame.encode());
        try {
            flush();
            if (unsent.size() > MAX_UNSENT_FRAMES) {
                throw new IOException(MAX_UNSENT_FRAMES + " responses are still unread");
            }
        } catch (IOException e) {
            LOG.debug("Closing the connection of an application that does not read: {}", e.getMessage());
            close();
        }
    }

    private void flush() throws IOException {
        for (ByteBuffer next = unsent.peek(); next != null; next = unsent.peek()) {
            channel.write(next);
            if (next.hasRemaining()) {
                key.interestOps(SelectionKey.OP_READ | SelectionKey.OP_WRITE);
                return;
            }
            unsent.remove();
        }
        key.interestOps(SelectionKey.OP_READ);
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("A connection cannot be closed", e);
        }
    }
}
