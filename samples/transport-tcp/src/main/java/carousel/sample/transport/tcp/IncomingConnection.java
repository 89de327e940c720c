package carousel.sample.transport.tcp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A connection accepted from a peer. It receives packets and responds to keepalive probes. */
final class IncomingConnection implements NetworkThread.Connection {
    /** The idle timeout. A live peer sends a probe several times per second. */
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final TcpEndpoint endpoint;
    private final SocketChannel channel;
    private final ChunkPool chunks;
    private final ByteBuffer responses = ByteBuffer.allocate(16);
    private SelectionKey key;

    /** The receive buffer being filled, or null while the event loop holds all buffers. */
    private Chunk chunk;

    /** The peer's listening address, or null until its greeting (the first bytes it sends) has arrived. */
    private InetSocketAddress source;

    private long lastReceivedNanos = System.nanoTime();

    IncomingConnection(TcpEndpoint endpoint, SocketChannel channel) {
        this.endpoint = endpoint;
        this.channel = channel;
        chunks = new ChunkPool(endpoint);
    }

    void start() throws IOException {
        chunk = chunks.take();
        key = endpoint.network().register(channel, SelectionKey.OP_READ, this);
        endpoint.network().add(this);
    }

    @Override
    public void ready(SelectionKey ready) throws IOException {
        if (chunk == null) {
            return;
        }
        int count = channel.read(chunk.bytes());
        if (count < 0) {
            shutDown();
            return;
        }
        lastReceivedNanos = System.nanoTime();
        if (source == null && !readGreeting()) {
            return;
        }
        int probes = chunk.findPackets();
        if (chunk.hasPackets()) {
            handOver();
        } else {
            chunk.dropProbes();
        }
        respond(probes);
    }

    private boolean readGreeting() throws IOException {
        ByteBuffer bytes = chunk.bytes();
        if (bytes.position() < Wire.GREETING_BYTES) {
            return false;
        }
        bytes.flip();
        int port = Wire.portOfGreeting(bytes);
        bytes.compact();
        if (port == 0) {
            throw new IOException("the peer sent an invalid greeting");
        }
        source = new InetSocketAddress(((InetSocketAddress) channel.getRemoteAddress()).getAddress(), port);
        for (NetworkThread.Connection other : List.copyOf(endpoint.network().connections())) {
            if (other != this && other instanceof IncomingConnection older && source.equals(older.source)) {
                older.shutDown(); // The new connection replaces the peer's earlier one.
            }
        }
        return true;
    }

    /** Hands the complete packets to the event loop. An incomplete packet moves to the start of the next chunk. */
    private void handOver() {
        Chunk full = chunk;
        Chunk next = chunks.take();
        if (next == null) {
            // Stop reading, so that TCP flow control slows the peer. flush() resumes when a chunk is free.
            chunk = null;
            key.interestOps(0);
            chunks.saveRemainder(full);
        } else {
            full.copyRemainderTo(next.bytes());
            chunk = next;
        }
        full.deliver(source);
    }

    @Override
    public void flush() {
        if (chunk == null) {
            chunk = chunks.takeWithRemainder();
            if (chunk != null) {
                key.interestOps(SelectionKey.OP_READ);
            }
        }
    }

    /**
     * Responds to keepalive probes. Responses that do not fit into the send buffer are dropped, which happens only if
     * the peer has stopped reading.
     */
    private void respond(int probes) throws IOException {
        if (probes > 0) {
            channel.write(responses.clear().limit(Math.min(probes, responses.capacity())));
        }
    }

    @Override
    public void tick(long nowNanos) throws IOException {
        if (chunk != null && nowNanos - lastReceivedNanos > IDLE_TIMEOUT_NANOS) {
            throw new IOException("the connection was idle for too long");
        }
    }

    @Override
    public void failed(IOException reason) {
        shutDown();
    }

    @Override
    public void shutDown() {
        endpoint.network().remove(this);
        try {
            channel.close();
        } catch (IOException e) {
            throw new IllegalStateException("A connection from " + source + " cannot be closed.", e);
        }
    }
}
