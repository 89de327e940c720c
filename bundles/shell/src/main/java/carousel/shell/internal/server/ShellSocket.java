package carousel.shell.internal.server;

import carousel.common.file.AtomicFiles;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/** The shell server's Unix socket, and the address file through which clients find it. */
final class ShellSocket implements AutoCloseable {
    static final String SOCKET_NAME = "shell.sock";

    /** The file in the state directory that contains the socket's path. */
    static final String ADDRESS_NAME = "shell.address";

    /** The longest portable socket path. {@code sun_path} holds 104 to 108 bytes, including the terminator. */
    private static final int MAX_PATH_BYTES = 100;

    private final ServerSocketChannel channel;
    private final Path socket;
    private final Path address;
    private final @Nullable Path temporaryDirectory;

    private ShellSocket(ServerSocketChannel channel, Path socket, Path address, @Nullable Path temporaryDirectory) {
        this.channel = channel;
        this.socket = socket;
        this.address = address;
        this.temporaryDirectory = temporaryDirectory;
    }

    /**
     * Binds the socket. If its path would be too long, the socket is placed in a temporary directory.
     *
     * @param state the state directory; it is created if necessary and made accessible only to its owner
     * @throws IOException if another process is listening there or a file operation fails; no socket file remains
     */
    static ShellSocket open(Path state) throws IOException {
        Path directory = state.toAbsolutePath();
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        Path address = directory.resolve(ADDRESS_NAME);
        Path socket = directory.resolve(SOCKET_NAME);
        Path temporaryDirectory = null;
        if (socket.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES) {
            removeOldSocketElsewhere(address);
            temporaryDirectory =
                    Files.createTempDirectory(Path.of(System.getProperty("java.io.tmpdir")), "carousel-shell");
            socket = temporaryDirectory.resolve(SOCKET_NAME);
        } else {
            removeStale(socket);
        }
        ServerSocketChannel channel = null;
        try {
            channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            channel.bind(UnixDomainSocketAddress.of(socket));
            Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
            writeAddress(address, socket);
            return new ShellSocket(channel, socket, address, temporaryDirectory);
        } catch (IOException | RuntimeException e) {
            if (channel != null) {
                channel.close();
                Files.deleteIfExists(socket);
            }
            if (temporaryDirectory != null) {
                Files.deleteIfExists(temporaryDirectory);
            }
            throw e;
        }
    }

    /** Deletes the socket of a node that has died. Fails if a node is still listening on it. */
    private static void removeStale(Path socket) throws IOException {
        if (!Files.exists(socket)) {
            return;
        }
        if (isListening(socket)) {
            throw new IOException("another node is already listening on " + socket);
        }
        Files.delete(socket);
    }

    /**
     * Deletes the socket that a dead node left in a temporary directory, and that directory. The address file contains
     * the socket's path.
     */
    private static void removeOldSocketElsewhere(Path address) throws IOException {
        if (!Files.isRegularFile(address)) {
            return;
        }
        Path old = Path.of(Files.readString(address).strip());
        if (old.endsWith(SOCKET_NAME) && Files.exists(old)) {
            removeStale(old);
            Path directory = old.getParent();
            if (directory != null) {
                Files.deleteIfExists(directory);
            }
        }
    }

    private static boolean isListening(Path socket) {
        try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return probe.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private static void writeAddress(Path address, Path socket) throws IOException {
        try {
            AtomicFiles.writeVolatile(address, socket.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            if (!socket.equals(address.resolveSibling(SOCKET_NAME))) {
                throw e;
            }
            // The disk is full. Without the address file, clients use shell.sock in the state directory.
            Files.deleteIfExists(address);
        }
    }

    ServerSocketChannel channel() {
        return channel;
    }

    Path path() {
        return socket;
    }

    @Override
    public void close() throws IOException {
        channel.close();
        Files.deleteIfExists(address);
        Files.deleteIfExists(socket);
        if (temporaryDirectory != null) {
            Files.deleteIfExists(temporaryDirectory);
        }
    }
}
