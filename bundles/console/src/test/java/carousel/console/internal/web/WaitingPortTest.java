package carousel.console.internal.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class WaitingPortTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void serverGetsTheRequestOfTheFirstClient() throws Exception {
        try (WaitingPort port = new WaitingPort(new InetSocketAddress(LOOPBACK, 0));
                Socket client = new Socket(LOOPBACK, port.port())) {
            client.getOutputStream().write(42);
            assertTrue(port.awaitClient());
            try (SocketChannel accepted = port.release().accept()) {
                assertEquals(42, accepted.socket().getInputStream().read());
            }
        }
    }

    @Test
    void closeEndsTheWaitAndFreesThePort() throws Exception {
        WaitingPort port = new WaitingPort(new InetSocketAddress(LOOPBACK, 0));
        InetSocketAddress address = new InetSocketAddress(LOOPBACK, port.port());
        assertThrows(IOException.class, () -> new WaitingPort(address));
        FutureTask<Boolean> wait = new FutureTask<>(port::awaitClient);
        new Thread(wait).start();
        port.close();
        assertFalse(wait.get());
        new WaitingPort(address).close();
    }
}
