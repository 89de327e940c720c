package carousel.service.maglev.internal.control;

import carousel.service.maglev.internal.control.Configuration.Check;
import carousel.service.maglev.internal.control.Configuration.CheckType;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One TCP, HTTP or UDP health check attempt. Not thread-safe. */
final class HealthCheckAttempt {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** The length of the version and status, as in {@code HTTP/1.1 200}. */
    private static final int STATUS_BYTES = 12;

    private final Probe probe;
    private final Consumer<Boolean> callback;
    private final long deadlineNanos;
    private final ByteBuffer received = ByteBuffer.allocate(STATUS_BYTES);
    private @Nullable SelectableChannel channel;
    private boolean isFinished;

    /** Creates an attempt that calls {@code callback} once, unless it is {@link #abandon abandoned}. */
    HealthCheckAttempt(Probe probe, long nowNanos, Consumer<Boolean> callback) {
        this.probe = probe;
        this.callback = callback;
        deadlineNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(probe.check().timeoutMillis());
    }

    /** Returns the time left until the timeout. */
    long remainingNanos(long nowNanos) {
        return deadlineNanos - nowNanos;
    }

    /** Starts to connect or sends the datagram, and registers with the selector for the response. */
    void start(Selector selector) throws IOException {
        InetSocketAddress address =
                new InetSocketAddress(probe.address(), probe.check().port());
        if (probe.check().type() == CheckType.UDP) {
            DatagramChannel datagrams = DatagramChannel.open();
            channel = datagrams;
            datagrams.configureBlocking(false);
            datagrams.connect(address);
            datagrams.register(selector, SelectionKey.OP_READ, this);
            datagrams.write(ByteBuffer.wrap("carousel".getBytes(StandardCharsets.US_ASCII)));
            return;
        }
        SocketChannel connection = SocketChannel.open();
        channel = connection;
        connection.configureBlocking(false);
        boolean isConnected = connection.connect(address);
        SelectionKey key = connection.register(selector, SelectionKey.OP_CONNECT, this);
        if (isConnected) {
            connected(connection, key);
        }
    }

    /** Continues the health check when the selector reports its channel as ready. */
    void advance(SelectionKey key) throws IOException {
        if (key.channel() instanceof DatagramChannel datagrams) {
            datagrams.read(received);
            finish(true);
        } else if (key.channel() instanceof SocketChannel connection) {
            if (key.isConnectable()) {
                connection.finishConnect();
                connected(connection, key);
            } else {
                readStatus(connection);
            }
        }
    }

    private void connected(SocketChannel connection, SelectionKey key) throws IOException {
        Check check = probe.check();
        if (check.type() == CheckType.TCP) {
            finish(true);
            return;
        }
        String host = probe.address().getHostAddress();
        String request = "GET " + check.path() + " HTTP/1.1\r\nHost: "
                + (probe.address() instanceof Inet6Address ? "[" + host + "]" : host) + ":" + check.port()
                + "\r\nUser-Agent: carousel\r\nConnection: close\r\n\r\n";
        key.interestOps(SelectionKey.OP_READ);
        connection.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII)));
    }

    private void readStatus(SocketChannel connection) throws IOException {
        boolean isAtEnd = connection.read(received) < 0;
        if (!received.hasRemaining()) {
            finish(new String(received.array(), StandardCharsets.US_ASCII).matches("HTTP/1\\.[01] [23][0-9]{2}"));
        } else if (isAtEnd) {
            finish(false);
        }
    }

    /** Reports the result. Only the first call has an effect. */
    void finish(boolean isAlive) {
        if (!isFinished) {
            abandon();
            callback.accept(isAlive);
        }
    }

    /** Closes the channel without reporting a result. */
    void abandon() {
        isFinished = true;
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
