package carousel.ipc.internal.server;

import carousel.api.internal.os.LocalSockets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the addresses at which clients look for a service (ipc-wire 1). The default is an abstract socket in the
 * network namespace. If {@code /etc/libqb/force-filesystem-sockets} exists, clients use socket files instead. Their
 * directory is fixed when libqb is built, so the node listens in each known directory.
 */
final class ServiceAddresses {
    private static final Logger LOG = LoggerFactory.getLogger("QB");
    private static final Path SWITCH = Path.of("/etc/libqb/force-filesystem-sockets");
    /** The socket directories of Debian's build of libqb and of its default build. */
    private static final List<Path> DIRECTORIES = List.of(Path.of("/tmp"), Path.of("/var/run"));

    /** A listening socket, and its file if it has one. */
    record Listening(int descriptor, @Nullable Path file) {
        void withdraw() {
            if (file != null) {
                ConnectionDirectory.delete(file);
            }
        }
    }

    private final LocalSockets sockets;
    private final boolean usesFiles;
    private final List<Path> directories;

    ServiceAddresses(LocalSockets sockets) {
        this(sockets, SWITCH, DIRECTORIES);
    }

    ServiceAddresses(LocalSockets sockets, Path fileSwitch, List<Path> directories) {
        this.sockets = sockets;
        usesFiles = Files.exists(fileSwitch); // checked once here, to keep file I/O off the event loop
        this.directories = directories;
    }

    /**
     * Listens at all addresses of the service.
     *
     * @throws IOException if no address can be opened, or another process has one of them
     */
    List<Listening> listen(String name, int backlog) throws IOException {
        if (!usesFiles) {
            return List.of(new Listening(sockets.listen(name, backlog), null));
        }
        List<Listening> listening = new ArrayList<>();
        IOException failure = new IOException("none of the directories " + directories + " exists");
        boolean taken = false;
        for (int i = 0; i < directories.size() && !taken; i++) {
            Path file = directories.get(i).resolve(name);
            try {
                listening.add(new Listening(sockets.listen(file, backlog), file));
            } catch (IOException e) {
                LOG.debug("Cannot listen on {}: {}", file, e.toString());
                failure = new IOException(file + ": " + e.getMessage(), e);
                taken = IpcServer.errno(e, 0) == IpcServer.EADDRINUSE;
            }
        }
        if (taken || listening.isEmpty()) {
            listening.forEach(this::close);
            throw failure;
        }
        return List.copyOf(listening);
    }

    /** Closes a socket that has not been handed to Netty. */
    void close(Listening socket) {
        sockets.close(socket.descriptor());
        socket.withdraw();
    }
}
