package carousel.cluster.internal.net;

import carousel.api.internal.config.AddressText;
import carousel.api.process.ThreadPools;
import carousel.common.certificate.NodeIdentity;
import carousel.common.log.LogLimiter;
import carousel.text.Printable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts TLS connections on this node's link addresses, and serves each on its own thread. Connections are limited in
 * number, size and time until the handler has authenticated the peer. Thread-safe.
 */
public final class TlsListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("CFG");
    private static final int IDLE_TIMEOUT_MILLIS = 120_000;
    private static final long ACCEPT_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The limits for unauthenticated connections. The bytes and the time include the handshake. */
    public record Limits(int connections, int connectionsPerAddress, int bytes, Duration time) {
        public static final Limits JOIN = new Limits(16, 4, 16_384, Duration.ofSeconds(10));
        public static final Limits MEMBERS = new Limits(64, 8, 16_384, Duration.ofSeconds(10));
    }

    public interface Handler {
        /** Serves a connection. Running {@code authenticated} lifts its limits. */
        void serve(TlsConnection connection, Runnable authenticated) throws IOException;
    }

    private final NodeIdentity identity;
    private final Limits limits;
    private final Handler handler;

    // All guarded by this.
    private final Map<InetSocketAddress, Server> servers = new HashMap<>();
    private final Set<LimitedSocket> sockets = new HashSet<>();
    private final LogLimiter dropLog = LogLimiter.every(Duration.ofMinutes(1));
    private boolean isClosed;

    public TlsListener(NodeIdentity identity, Limits limits, Handler handler) {
        this.identity = identity;
        this.limits = limits;
        this.handler = handler;
    }

    /** Listens on exactly these addresses, and keeps established connections. Returns a message for each failure. */
    public synchronized List<String> listen(Collection<InetAddress> addresses, int port) {
        List<InetSocketAddress> wanted = addresses.stream()
                .map(address -> new InetSocketAddress(address, port))
                .toList();
        servers.forEach((address, server) -> {
            if (!wanted.contains(address)) {
                TlsConnection.closeQuietly(server);
            }
        });
        servers.keySet().retainAll(wanted);
        List<String> failures = new ArrayList<>();
        for (InetSocketAddress address : wanted) {
            try {
                if (!isClosed && !servers.containsKey(address)) {
                    Server server = new Server(address);
                    servers.put(address, server);
                    ThreadPools.startWhenPossible("carousel-cluster-accept", () -> acceptAll(server));
                }
            } catch (IOException e) {
                failures.add("Cannot listen on TCP port " + port + " of " + AddressText.of(address.getAddress()) + ": "
                        + e.getMessage() + ".");
            }
        }
        return failures;
    }

    private void acceptAll(Server server) {
        while (!server.isClosed()) {
            try {
                LimitedSocket socket = server.accept();
                if (admit(socket)) {
                    ThreadPools.startWhenPossible("carousel-cluster-serve", () -> serve(socket));
                } else {
                    logDrop(socket, "too many connections are not authenticated yet");
                    socket.close();
                }
            } catch (IOException e) {
                if (!server.isClosed()) {
                    LOG.warn("Cannot accept a connection on TCP port {}: {}", server.getLocalPort(), e.getMessage());
                    LockSupport.parkNanos(ACCEPT_RETRY_NANOS); // The process may be out of file descriptors.
                }
            }
        }
    }

    private synchronized boolean admit(LimitedSocket socket) {
        List<InetAddress> pending = sockets.stream()
                .filter(other -> !other.isAuthenticated)
                .map(Socket::getInetAddress)
                .toList();
        return !isClosed
                && pending.size() < limits.connections()
                && Collections.frequency(pending, socket.getInetAddress()) < limits.connectionsPerAddress()
                && sockets.add(socket);
    }

    private void serve(LimitedSocket socket) {
        Future<?> deadline = TlsConnection.closeAfter(socket, limits.time());
        try {
            socket.setSoTimeout(IDLE_TIMEOUT_MILLIS);
            handler.serve(new TlsConnection(socket, identity, false), () -> {
                socket.isAuthenticated = true;
                deadline.cancel(false);
            });
        } catch (IOException e) {
            if (!socket.isAuthenticated) {
                logDrop(socket, deadline.isDone() ? "it did not authenticate in time" : TlsConnection.reason(e));
            }
        } catch (RuntimeException e) {
            LOG.error("A request from {} failed", socket.getInetAddress().getHostAddress(), e);
        } finally {
            deadline.cancel(false);
            synchronized (this) {
                sockets.remove(socket);
            }
            TlsConnection.closeQuietly(socket);
        }
    }

    private synchronized void logDrop(Socket socket, String reason) {
        if (!isClosed && dropLog.tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "Closed a connection from {} to TCP port {}: {}{}",
                    socket.getInetAddress().getHostAddress(),
                    socket.getLocalPort(),
                    Printable.of(reason),
                    dropLog.takeSuffix());
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        servers.values().forEach(TlsConnection::closeQuietly);
        sockets.forEach(TlsConnection::closeQuietly);
    }

    private final class Server extends ServerSocket {
        Server(InetSocketAddress address) throws IOException {
            super(address.getPort(), limits.connections(), address.getAddress());
        }

        @Override
        public LimitedSocket accept() throws IOException {
            LimitedSocket socket = new LimitedSocket();
            implAccept(socket);
            return socket;
        }
    }

    /** Counts the received bytes below TLS. */
    private final class LimitedSocket extends Socket {
        private volatile boolean isAuthenticated;
        private long receivedBytes;

        @Override
        public InputStream getInputStream() throws IOException {
            return new FilterInputStream(super.getInputStream()) {
                @Override
                public int read(byte[] buffer, int offset, int length) throws IOException {
                    int count = super.read(buffer, offset, length);
                    receivedBytes += Math.max(count, 0);
                    if (!isAuthenticated && receivedBytes > limits.bytes()) {
                        throw new IOException("it sent more than " + limits.bytes() + " bytes without authenticating");
                    }
                    return count;
                }
            };
        }
    }
}
