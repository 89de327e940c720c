package carousel.transport.tcp.internal;

import carousel.api.transport.LinkKeys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Fake sockets that the test controls. */
final class FakeSockets implements StreamSockets {
    static final InetSocketAddress LOCAL = new InetSocketAddress(InetAddress.getLoopbackAddress(), 5405);

    /** An outgoing or incoming connection. */
    static final class FakeConnection implements LinkConnection {
        final ConnectionListener listener;
        int sentBytes;
        boolean isFull;
        boolean isClosed;
        boolean isAborted;

        FakeConnection(ConnectionListener listener) {
            this.listener = listener;
        }

        @Override
        public int send(ByteBuffer packets, int packetSizeBytes) {
            if (isFull) {
                return (packets.remaining() + packetSizeBytes - 1) / packetSizeBytes;
            }
            sentBytes += packets.remaining();
            return 0;
        }

        @Override
        public void close() {
            isClosed = true;
        }

        @Override
        public void abort() {
            isAborted = true;
        }
    }

    final List<FakeConnection> opened = new ArrayList<>();
    boolean isClosed;
    boolean failsImmediately;

    FakeConnection last() {
        return opened.get(opened.size() - 1);
    }

    @Override
    public InetSocketAddress localAddress() {
        return LOCAL;
    }

    @Override
    public LinkConnection connect(InetSocketAddress remote, ConnectionListener listener) throws IOException {
        if (failsImmediately) {
            throw new IOException("the node has no configuration yet");
        }
        FakeConnection connection = new FakeConnection(listener);
        opened.add(connection);
        return connection;
    }

    @Override
    public void useKeys(LinkKeys keys) {
        // the test ends the connections itself
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
