package carousel.cluster.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.JoinListenerTest;
import carousel.cluster.internal.store.ClusterCodec;
import carousel.common.certificate.NodeIdentity;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TlsListenerTest {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final NodeIdentity IDENTITY = NodeIdentity.generate();
    private static final ClusterCodec.Writer LARGE = out -> out.write(new byte[20_000]);

    private final List<AutoCloseable> resources = new ArrayList<>();
    private int port;

    /** Starts a listener that regards any first message as authentication, and acknowledges each message. */
    private void listen(Duration time) throws IOException {
        port = JoinListenerTest.freePorts();
        TlsListener listener =
                new TlsListener(IDENTITY, new TlsListener.Limits(3, 2, 16_384, time), (connection, authenticated) -> {
                    while (true) {
                        connection.receive(in -> "", ClusterCodec.MAX_BYTES);
                        authenticated.run();
                        connection.send(out -> out.writeBoolean(true));
                    }
                });
        resources.add(listener);
        assertEquals(List.of(), listener.listen(List.of(InetAddress.getLoopbackAddress()), port));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private Socket connect(int source) throws IOException {
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                port,
                InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) source}),
                0);
        resources.add(socket);
        socket.setSoTimeout(50_000);
        return socket;
    }

    private static TlsConnection authenticate(Socket socket) throws IOException {
        TlsConnection connection = new TlsConnection(socket, IDENTITY, true);
        assertTrue(connection.<Boolean>exchange(out -> {}, DataInputStream::readBoolean, LONG));
        return connection;
    }

    @Test
    void limitsUnauthenticatedConnectionsPerAddressAndInTotal() throws IOException {
        listen(LONG);
        connect(1);
        connect(1);
        assertEquals(-1, connect(1).getInputStream().read());
        Socket third = connect(2);
        assertEquals(-1, connect(3).getInputStream().read());
        authenticate(third);
        authenticate(connect(3));
    }

    @Test
    void limitsBytesUntilAuthentication() throws IOException {
        listen(LONG);
        TlsConnection anonymous = new TlsConnection(connect(1), IDENTITY, true);
        assertThrows(IOException.class, () -> anonymous.exchange(LARGE, DataInputStream::readBoolean, LONG));
        assertTrue(authenticate(connect(1)).<Boolean>exchange(LARGE, DataInputStream::readBoolean, LONG));
    }

    @Test
    void closesConnectionThatDoesNotAuthenticateInTime() throws IOException {
        listen(Duration.ofMillis(50));
        assertEquals(-1, connect(1).getInputStream().read());
    }
}
