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

/** The socket where instances of applications find their supervisor; the file {@code .address} in the folder says where it is. */
public final class ChildServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final String SOCKET = ".socket";
    private static final String ADDRESS = ".address";

    /** Longest path that every system binds: the kernel's structure has 104 to 108 bytes, with a zero byte at the end. */
    private static final int MAX_PATH_BYTES = 100;

    private final SupervisorLoop loop;
    private final ChildAcceptor children;
    private final ServerSocketChannel server;
    private final Path socket;

    /** Whether the socket is in a temporary folder of its own. */
    private final boolean usesTemporaryDirectory;

    /** @param directory only its owner may enter it, and who may enter may speak for an application */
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
            LOG.warn("An application cannot connect: {}", e.getMessage());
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
            LOG.debug("The socket {} stays", socket, e);
        }
    }
}
