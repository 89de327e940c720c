package carousel.service.sam.internal.io;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts connections from application instances. The file {@code .address} contains the path of the socket. */
public final class ChildServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final String SOCKET = ".socket";
    private static final String ADDRESS = ".address";

    /** A path length that every system can bind: {@code sun_path} has 104 to 108 bytes, including the final NUL. */
    private static final int MAX_PATH_BYTES = 100;

    /** An application needs one connection. */
    private static final int MAX_CONNECTIONS = 4096;

    private final SupervisorLoop loop;
    private final ChildAcceptor children;
    private final ServerSocketChannel server;
    private final Path socket;
    private final List<SocketChannel> connections = new ArrayList<>();
    private int maxConnections = MAX_CONNECTIONS;

    /** Whether the socket is in a temporary directory, because its usual path would be too long. */
    private final boolean usesTemporaryDirectory;

    /** Opens the socket. Use a private directory or {@link #restrictTo}, because connections are trusted. */
    public ChildServer(Path directory, SupervisorLoop loop, ChildAcceptor children) throws IOException {
        this.loop = loop;
        this.children = children;
        Path preferred = directory.resolve(SOCKET);
        usesTemporaryDirectory = preferred.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES;
        socket = usesTemporaryDirectory
                ? Files.createTempDirectory("carousel-sam").resolve(SOCKET)
                : preferred;
        Files.deleteIfExists(socket);
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            server.bind(UnixDomainSocketAddress.of(socket));
            StateFiles.update(directory.resolve(ADDRESS), socket.toString().getBytes(StandardCharsets.UTF_8));
            loop.watch(server, SelectionKey.OP_ACCEPT, this::accept);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Admits only root and this user. Call it on the event loop, in the task that opened the socket. */
    void restrictTo(int userId, int connectionLimit) throws IOException {
        maxConnections = connectionLimit;
        Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
        Files.setAttribute(socket, "unix:uid", userId);
        for (SocketChannel early = server.accept(); early != null; early = server.accept()) {
            early.close(); // a wide umask may have admitted any user until now; the client library reconnects
        }
        Files.setPosixFilePermissions(socket.resolveSibling(ADDRESS), PosixFilePermissions.fromString("rw-r--r--"));
    }

    private void accept() {
        try {
            SocketChannel channel = server.accept();
            connections.removeIf(connection -> !connection.isOpen());
            if (channel != null && connections.size() >= maxConnections) {
                channel.close();
            } else if (channel != null) {
                connections.add(channel);
                new ChildConnection(channel, loop, children);
            }
        } catch (IOException e) {
            LOG.warn("A supervised application cannot connect to the node: {}", e.getMessage());
        }
    }

    @Override
    public void close() {
        try {
            server.close();
            Files.deleteIfExists(socket);
            if (usesTemporaryDirectory) {
                Files.deleteIfExists(socket.resolveSibling(""));
            }
        } catch (IOException e) {
            LOG.debug("Cannot remove the socket {}", socket, e);
        }
    }
}
