package carousel.console.internal.web;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;

/** A listening socket whose server has not started yet. Clients wait in the kernel's queue. Thread-safe. */
final class WaitingPort implements AutoCloseable {
    private final ServerSocketChannel channel;
    private final Selector selector;

    WaitingPort(InetSocketAddress address) throws IOException {
        channel = ServerSocketChannel.open();
        try {
            channel.bind(address).configureBlocking(false);
            selector = Selector.open();
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        channel.register(selector, SelectionKey.OP_ACCEPT);
    }

    int port() {
        return channel.socket().getLocalPort();
    }

    /** Blocks until a client has connected, without accepting it. Returns false if the port is closed first. */
    boolean awaitClient() throws IOException, InterruptedException {
        try {
            while (selector.select() == 0) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
            return true;
        } catch (ClosedSelectorException e) {
            return false;
        }
    }

    /** Returns the socket in blocking mode, for the server. */
    ServerSocketChannel release() throws IOException {
        selector.close();
        channel.configureBlocking(true);
        return channel;
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            selector.close();
        }
    }
}
