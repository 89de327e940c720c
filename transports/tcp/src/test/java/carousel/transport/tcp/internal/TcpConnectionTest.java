package carousel.transport.tcp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.api.transport.TransportSettings;
import carousel.loop.internal.NodeEventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks what a large send does before it returns. The peer is a plain socket. */
@Timeout(60)
class TcpConnectionTest implements ConnectionListener, StreamSockets.Acceptor {
    private static final int LARGE_BYTES = 33_000;

    private final NodeEventLoop loop = new NodeEventLoop();
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    private final CompletableFuture<String> ended = new CompletableFuture<>();
    private NettySockets sockets;
    private LinkConnection connection;
    private Socket peer;

    @BeforeEach
    void connect() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 1, loopback)) {
            sockets = onLoop(() -> new NettySockets(
                    loop,
                    new InetSocketAddress(loopback, 0),
                    TransportSettings.DEFAULT,
                    ConnectionSecurity.NONE,
                    this));
            connection = onLoop(() -> sockets.connect((InetSocketAddress) server.getLocalSocketAddress(), this));
            peer = server.accept();
        }
        peer.setSoTimeout(30_000);
        peer.getOutputStream().write(peer.getInputStream().readNBytes(StreamFormat.GREETING_BYTES));
        opened.get();
    }

    @AfterEach
    void close() throws Exception {
        peer.close();
        onLoop(() -> {
            connection.close();
            sockets.close();
            return null;
        });
        loop.close();
    }

    private <T> T onLoop(Callable<T> task) throws Exception {
        return loop.netty().submit(task).get();
    }

    /** The sender limits its time per token visit, so it must pay for a write while it sends (protocol rule F-3). */
    @Test
    void writesLargeDataBeforeTheLoopContinues() throws Exception {
        int expectedBytes = StreamFormat.LENGTH_BYTES + LARGE_BYTES;
        byte[] received = onLoop(() -> {
            connection.send(ByteBuffer.allocateDirect(LARGE_BYTES), LARGE_BYTES);
            return peer.getInputStream().readNBytes(expectedBytes);
        });
        assertEquals(expectedBytes, received.length);
    }

    @Test
    void reportsAFailedWriteOnlyAfterSendHasReturned() throws Exception {
        assertFalse(onLoop(() -> {
            peer.setSoLinger(true, 0);
            peer.close();
            connection.send(ByteBuffer.allocateDirect(LARGE_BYTES), LARGE_BYTES);
            return ended.isDone();
        }));
        ended.get();
    }

    @Override
    public void opened() {
        opened.complete(null);
    }

    @Override
    public void received(ByteBuffer packet) {}

    @Override
    public void ended(String reason, boolean isRefused) {
        ended.complete(reason);
    }

    @Override
    public boolean admits(InetAddress source) {
        return false;
    }

    @Override
    public @Nullable ConnectionListener accepted(LinkConnection incoming, InetSocketAddress source) {
        return null;
    }

    @Override
    public void authenticationFailed(InetSocketAddress source) {}
}
