package carousel.service.sam.internal.io;

import carousel.service.sam.internal.host.StateFiles;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts connections from application instances. The file {@code .address} contains the path of the socket. */
public final class ChildServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final String SOCKET = ".socket";
    private static final String ADDRESS = ".address";

    /** A path length that every system can bind: {@code sun_path} has 104 to 108 bytes, including the final NUL. */
    private static final int MAX_PATH_BYTES = 100;

    private final SupervisorLoop loop;
    private final ChildAcceptor children;
    private final ServerSocketChannel server;
    private final Path socket;

    /** Whether the socket is in a temporary directory, because its usual path would be too long. */
    private final boolean usesTemporaryDirectory;

    /** Opens the socket. The directory must be private: any process that can connect can act as an application. */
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

    private void accept() {
        try {
            SocketChannel channel = server.accept();
            if (channel != null) {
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
