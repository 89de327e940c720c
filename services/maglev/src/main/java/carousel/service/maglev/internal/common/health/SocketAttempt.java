package carousel.service.maglev.internal.common.health;

import carousel.service.maglev.internal.common.ip.Protocol;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A check of a backend's own address, through an ordinary TCP or UDP socket. */
final class SocketAttempt extends Attempt {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private final InetSocketAddress address;
    private final Selector selector;
    private @Nullable SelectableChannel channel;
    private ByteBuffer unsent = ByteBuffer.allocate(0);
    private boolean isConnected;

    SocketAttempt(Check check, InetAddress backend, Selector selector, long nowNanos) throws IOException {
        super(check, Conversation.of(check, backend), nowNanos);
        address = new InetSocketAddress(backend, check.port());
        this.selector = selector;
    }

    /** Starts to connect or sends the datagram, and registers with the selector for the response. */
    @Override
    void start() throws IOException {
        if (check.type().protocol() == Protocol.UDP) {
            DatagramChannel datagrams = open(DatagramChannel::open);
            channel = datagrams;
            datagrams.configureBlocking(false);
            datagrams.connect(address);
            datagrams.register(selector, SelectionKey.OP_READ, this);
            datagrams.send(ByteBuffer.wrap(conversation.start()), address);
            return;
        }
        SocketChannel connection = open(SocketChannel::open);
        channel = connection;
        connection.configureBlocking(false);
        isConnected = connection.connect(address);
        SelectionKey key = connection.register(selector, SelectionKey.OP_CONNECT, this);
        if (isConnected) {
            send(connection, key, conversation.start());
        }
    }

    private interface Opener<T> {
        T open() throws IOException;
    }

    /** Opens a channel. That fails for reasons of this node, such as its limit of open files. */
    private static <T> T open(Opener<T> opener) throws NotRunException {
        try {
            return opener.open();
        } catch (IOException e) {
            throw new NotRunException("no socket could be opened: " + e.getMessage(), e);
        }
    }

    /** Continues when the selector reports the channel as ready. {@code buffer} is scratch space. */
    void advance(SelectionKey key, ByteBuffer buffer) throws IOException {
        buffer.clear();
        if (key.channel() instanceof DatagramChannel datagrams) {
            if (datagrams.receive(buffer) != null) {
                conversation.receive(Conversation.written(buffer));
            }
        } else if (key.channel() instanceof SocketChannel connection) {
            if (!isConnected) {
                isConnected = connection.finishConnect();
                if (isConnected) {
                    send(connection, key, conversation.start());
                }
            } else if (connection.read(buffer) < 0) {
                conversation.closed();
            } else {
                send(connection, key, conversation.receive(Conversation.written(buffer)));
            }
        }
    }

    private void send(SocketChannel connection, SelectionKey key, byte[] data) throws IOException {
        unsent = ByteBuffer.allocate(unsent.remaining() + data.length)
                .put(unsent)
                .put(data)
                .flip();
        if (unsent.hasRemaining()) {
            connection.write(unsent);
        }
        key.interestOps(SelectionKey.OP_READ | (unsent.hasRemaining() ? SelectionKey.OP_WRITE : 0));
    }

    @Override
    boolean isConnected() {
        return isConnected;
    }

    @Override
    void close() {
        SelectableChannel open = channel;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                LOG.debug("A connection of a health check cannot be closed", e);
            }
        }
    }
}
