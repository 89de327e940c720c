package carousel.cluster.internal.net;

import carousel.cluster.internal.store.ClusterCodec;
import carousel.common.certificate.NodeIdentity;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;

/** A TLS connection that carries length-prefixed messages. Any thread may close it. */
public final class TlsConnection implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final int HANDSHAKE_TIMEOUT_MILLIS = 10_000;

    /** The server has another key than expected. */
    static final class WrongPeerException extends IOException {
        private static final long serialVersionUID = 1L;

        WrongPeerException() {
            super("another node responds at this address");
        }
    }

    private final Socket socket;
    private final SSLSocket tls;
    private final String fingerprint;

    /** Performs the handshake on a connected socket. */
    TlsConnection(Socket socket, NodeIdentity identity, boolean isClient) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        tls = identity.handshake(socket, isClient);
        fingerprint = NodeIdentity.peerFingerprint(tls);
    }

    /** Connects to a server, and checks its fingerprint before anything is sent. */
    public static TlsConnection open(String address, int port, NodeIdentity identity, String fingerprint)
            throws IOException {
        IOException failure = new UnknownHostException(address);
        for (InetAddress candidate : InetAddress.getAllByName(address)) {
            Socket socket = new Socket(java.net.Proxy.NO_PROXY);
            try {
                socket.connect(new InetSocketAddress(candidate, port), CONNECT_TIMEOUT_MILLIS);
                socket.setSoTimeout(HANDSHAKE_TIMEOUT_MILLIS);
                TlsConnection connection = new TlsConnection(socket, identity, true);
                if (connection.fingerprint().equals(fingerprint)) {
                    return connection;
                }
                failure = new WrongPeerException();
            } catch (IOException e) {
                failure = e;
            }
            closeQuietly(socket);
        }
        throw failure;
    }

    /** Returns the fingerprint of the peer. */
    public String fingerprint() {
        return fingerprint;
    }

    InetAddress localAddress() {
        return socket.getLocalAddress();
    }

    public void send(ClusterCodec.Writer message) throws IOException {
        ClusterCodec.writeBytes(tls.getOutputStream(), ClusterCodec.encode(message));
    }

    public <T> T receive(ClusterCodec.Reader<T> reader, int maxBytes) throws IOException {
        return ClusterCodec.decode(ClusterCodec.readBytes(new DataInputStream(tls.getInputStream()), maxBytes), reader);
    }

    /** Sends a request and returns the response. A timeout closes the connection, which also ends a blocked write. */
    public <T> T exchange(ClusterCodec.Writer request, ClusterCodec.Reader<T> reader, Duration timeout)
            throws IOException {
        CompletableFuture<Boolean> deadline = closeAfter(socket, timeout);
        try {
            socket.setSoTimeout(0);
            send(request);
            return receive(reader, ClusterCodec.MAX_BYTES);
        } catch (IOException e) {
            throw deadline.isDone()
                    ? new SocketTimeoutException("no response within " + timeout.toSeconds() + " s")
                    : e;
        } finally {
            deadline.cancel(false);
        }
    }

    /** Closes a socket after a time, unless the returned future is cancelled first. */
    @SuppressWarnings("FutureReturnValueIgnored") // Closing cannot fail.
    static CompletableFuture<Boolean> closeAfter(Socket socket, Duration timeout) {
        CompletableFuture<Boolean> deadline =
                new CompletableFuture<Boolean>().completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS);
        deadline.thenRun(() -> closeQuietly(socket));
        return deadline;
    }

    static String reason(IOException failure) {
        return Objects.requireNonNullElse(failure.getMessage(), "the connection was closed");
    }

    static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The descriptor is released even if closing reports an error.
        }
    }

    /** Closes the TCP socket directly, because a TLS shutdown can block. The length prefix reveals truncation. */
    @Override
    public void close() {
        closeQuietly(socket);
    }
}
