package carousel.metrics.internal;

import carousel.api.process.ThreadPools;
import carousel.api.process.ThreadStartException;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a port, and starts the JDK's HTTP server on it for the first client. That server has three threads and wakes up
 * twice per second, even if nobody uses it. It cannot take over a socket, so the clients that have connected by then are
 * relayed to it.
 */
final class DormantServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("METRICS");
    private static final int BACKLOG = 16;
    private static final int CONNECT_TIMEOUT_MILLIS = 5000;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    // A process that the node is just starting holds a copy of the closed socket for a moment.
    private static final int BIND_ATTEMPTS = 500;
    private static final long BIND_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ServerSocket waiting = new ServerSocket();
    private final InetSocketAddress address;
    private final Consumer<HttpServer> setUp;

    // Guarded by this.
    private @Nullable HttpServer server;
    private boolean isClosed;

    /**
     * Listens on the address.
     *
     * @param setUp adds the handlers and the executor to the server
     */
    DormantServer(InetSocketAddress wanted, Consumer<HttpServer> setUp) throws IOException {
        this.setUp = setUp;
        try {
            waiting.bind(wanted, BACKLOG);
        } catch (IOException e) {
            waiting.close();
            throw e;
        }
        address = new InetSocketAddress(wanted.getAddress(), waiting.getLocalPort());
        ThreadPools.startWhenPossible("carousel-metrics-port", this::run);
    }

    int port() {
        return address.getPort();
    }

    private void run() {
        while (!waiting.isClosed()) {
            List<Socket> clients = new ArrayList<>();
            try {
                waiting.setSoTimeout(0);
                clients.add(waiting.accept());
                start(clients);
                clients.forEach(client -> ThreadPools.startWhenPossible("carousel-metrics", () -> relay(client)));
            } catch (IOException | OutOfMemoryError e) {
                clients.forEach(DormantServer::close);
                failed(e);
            }
        }
    }

    private void failed(Throwable failure) {
        if (!waiting.isClosed()) { // the node is short of threads or descriptors, so the next client tries again
            LOG.debug("Cannot start the metrics server", failure);
            LockSupport.parkNanos(RETRY_NANOS);
        } else if (!isClosed()) {
            LOG.error(
                    "Cannot serve metrics on port {}: {}. Restart the node.",
                    port(),
                    ThreadStartException.matches(failure) ? "the node is at its task limit" : failure.getMessage());
        }
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    private synchronized void start(List<Socket> clients) throws IOException {
        if (isClosed) {
            throw new IOException("the server has stopped");
        }
        HttpServer created = HttpServer.create();
        try {
            setUp.accept(created);
            acceptQueued(clients);
            waiting.close();
            bind(created);
            created.start();
            server = created;
        } finally {
            if (server == null) {
                created.stop(0);
            }
        }
    }

    /** Takes the clients that would be reset when the socket closes. */
    private void acceptQueued(List<Socket> clients) throws IOException {
        waiting.setSoTimeout(1);
        try {
            while (clients.size() < 2 * BACKLOG) {
                clients.add(waiting.accept());
            }
        } catch (SocketTimeoutException e) {
            // The queue is empty.
        }
    }

    private void bind(HttpServer created) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                created.bind(address, BACKLOG);
                return;
            } catch (BindException e) {
                if (attempt == BIND_ATTEMPTS) {
                    throw e;
                }
                LockSupport.parkNanos(BIND_RETRY_NANOS);
            }
        }
    }

    /** Ends when the server closes the connection, so the server's timeouts also apply to this client. */
    private static void relay(Socket client) {
        try (client;
                Socket toServer = new Socket()) {
            toServer.connect(client.getLocalSocketAddress(), CONNECT_TIMEOUT_MILLIS);
            ThreadPools.startWhenPossible("carousel-metrics", () -> relayRequests(client, toServer));
            toServer.getInputStream().transferTo(client.getOutputStream());
        } catch (IOException e) {
            LOG.debug("The first client of the metrics has left", e);
        }
    }

    private static void relayRequests(Socket client, Socket toServer) {
        try {
            client.getInputStream().transferTo(toServer.getOutputStream());
            toServer.shutdownOutput();
        } catch (IOException e) {
            close(client);
            close(toServer);
        }
    }

    private static void close(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception e) {
            LOG.debug("Cannot close a socket", e);
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        close(waiting);
        if (server != null) {
            server.stop(0);
        }
    }
}
