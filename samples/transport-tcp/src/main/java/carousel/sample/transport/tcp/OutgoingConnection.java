package carousel.sample.transport.tcp;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;

/**
 * The connection on which this endpoint sends to a peer. It reconnects for as long as the link exists.
 *
 * <p>TCP takes minutes to detect a silent peer and retransmits at growing intervals. This class therefore sends probes
 * and reconnects if the peer does not respond.
 */
final class OutgoingConnection implements NetworkThread.Connection {
    private static final long CONNECT_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(2000);
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long RESPONSE_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    /** A connection that lasted this long is reopened without delay when it breaks. */
    private static final long STABLE_NANOS = TimeUnit.MILLISECONDS.toNanos(1000);

    private enum State {
        BACKOFF,
        CONNECTING,
        CONNECTED,
        CLOSED
    }

    private final TcpEndpoint endpoint;
    private final TcpLink link;
    private final PacketQueue queue;

    /** Holds the greeting or a keepalive probe. It is sent ahead of queued packets, but never inside a packet. */
    private final ByteBuffer control = ByteBuffer.allocate(Wire.GREETING_BYTES).limit(0);

    private final ByteBuffer responses = ByteBuffer.allocate(64);

    private State state = State.BACKOFF;
    private SocketChannel channel;
    private SelectionKey key;

    /** The time at which the current state began or, for {@link State#BACKOFF}, at which it ends. */
    private long stateNanos;

    private boolean probing;
    private long probeNanos;

    /** Whether the socket's send buffer is full. A packet may be partly sent. */
    private boolean blocked;

    /** The last time at which the peer was known to be alive: it accepted data, or no probe was unanswered. */
    private long aliveNanos;

    /** Whether the link is up. It stays true while a broken connection is reopened. Read by the event loop. */
    private volatile boolean up;

    OutgoingConnection(TcpEndpoint endpoint, TcpLink link, PacketQueue queue) {
        this.endpoint = endpoint;
        this.link = link;
        this.queue = queue;
    }

    boolean isUp() {
        return up;
    }

    void open() {
        endpoint.network().add(this);
        connect();
    }

    private void connect() {
        state = State.CONNECTING;
        stateNanos = System.nanoTime();
        try {
            channel = endpoint.newChannel();
            key = endpoint.network().register(channel, SelectionKey.OP_CONNECT, this);
            if (channel.connect(link.remoteAddress())) {
                connected();
            }
        } catch (IOException e) {
            failed(e);
        } catch (IllegalArgumentException e) {
            failed(new IOException("the local and remote address families differ", e));
        }
    }

    private void connected() throws IOException {
        state = State.CONNECTED;
        stateNanos = System.nanoTime();
        probing = false;
        probeNanos = stateNanos;
        aliveNanos = stateNanos;
        blocked = false;
        key.interestOps(SelectionKey.OP_READ);
        control.clear().put(Wire.greeting(endpoint.localAddress().getPort())).flip();
        up = true;
        flush();
    }

    @Override
    public void ready(SelectionKey ready) throws IOException {
        if (ready != key) {
            return; // The event belongs to an earlier connection.
        }
        if (ready.isConnectable() && channel.finishConnect()) {
            connected();
            return;
        }
        if (ready.isReadable()) {
            readResponses();
        }
        if (ready.isWritable()) {
            flush();
        }
    }

    private void readResponses() throws IOException {
        int count = channel.read(responses.clear());
        if (count < 0) {
            throw new IOException("the peer closed the connection");
        }
        probing &= count == 0;
    }

    @Override
    public void flush() throws IOException {
        if (state != State.CONNECTED || !writeControl()) {
            return;
        }
        boolean done = queue.writeTo(channel);
        if (done == blocked) {
            blocked = !done;
            key.interestOps(done ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE);
        }
    }

    private boolean writeControl() throws IOException {
        if (control.hasRemaining()) {
            channel.write(control);
        }
        return !control.hasRemaining();
    }

    @Override
    public void tick(long nowNanos) throws IOException {
        switch (state) {
            case BACKOFF -> {
                if (nowNanos - stateNanos >= 0) {
                    connect();
                }
            }
            case CONNECTING -> {
                if (nowNanos - stateNanos > CONNECT_TIMEOUT_NANOS) {
                    throw new IOException(
                            "no connection within " + TimeUnit.NANOSECONDS.toMillis(CONNECT_TIMEOUT_NANOS) + " ms");
                }
            }
            case CONNECTED -> probe(nowNanos);
            case CLOSED -> {}
        }
    }

    private void probe(long nowNanos) throws IOException {
        if (blocked ? queue.hasMoved() : !probing) {
            aliveNanos = nowNanos;
        }
        if (isSilent(nowNanos)) {
            throw new IOException(
                    "the peer did not respond for " + TimeUnit.NANOSECONDS.toMillis(RESPONSE_TIMEOUT_NANOS) + " ms");
        }
        if (!blocked && !probing && !control.hasRemaining() && nowNanos - probeNanos >= PROBE_INTERVAL_NANOS) {
            control.clear().putInt(0).flip();
            probing = true;
            probeNanos = nowNanos;
            flush();
        }
    }

    @Override
    public void failed(IOException reason) {
        if (state == State.CLOSED) {
            return;
        }
        long now = System.nanoTime();
        // Do not report a broken connection yet: only the next attempt shows whether the peer is down.
        boolean deferReport = state == State.CONNECTED && !isSilent(now);
        boolean wasStable = now - stateNanos > STABLE_NANOS;
        close();
        if (deferReport && wasStable) {
            connect();
            return;
        }
        state = State.BACKOFF;
        stateNanos = now + RETRY_DELAY_NANOS;
        if (up && !deferReport) {
            up = false;
            if (reason instanceof ConnectException) {
                endpoint.refused(link, String.valueOf(reason.getMessage()));
            } else {
                endpoint.unreachable(link, String.valueOf(reason.getMessage()));
            }
        }
    }

    private boolean isSilent(long nowNanos) {
        return nowNanos - aliveNanos > RESPONSE_TIMEOUT_NANOS;
    }

    /** Closes the socket and discards the queued packets. */
    private void close() {
        queue.clear();
        control.limit(0);
        SocketChannel closing = channel;
        channel = null;
        if (closing != null) {
            try {
                closing.close();
            } catch (IOException e) {
                throw new IllegalStateException("A connection to " + link.remoteAddress() + " cannot be closed.", e);
            }
        }
    }

    @Override
    public void shutDown() {
        if (state == State.CONNECTED) {
            try {
                readResponses(); // Closing a socket with unread input would discard its unsent output.
                flush();
            } catch (IOException e) {
                // The connection is already broken.
            }
        }
        state = State.CLOSED;
        up = false;
        close();
        endpoint.network().remove(this);
    }
}
