package carousel.ipc.internal.server;

import carousel.api.os.LocalSockets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where programs look for a service (ipc-wire 1): under its name, which belongs to the network namespace, or at a file where the host has libqb's switch, which
 * containers on the host's network need. The folder of the files was chosen when their libqb was built, so there is one in each that is known.
 */
final class ServiceAddresses {
    private static final Logger LOG = LoggerFactory.getLogger("QB");
    private static final Path SWITCH = Path.of("/etc/libqb/force-filesystem-sockets");
    /** Debian's, and libqb's own. */
    private static final List<Path> DIRECTORIES = List.of(Path.of("/tmp"), Path.of("/var/run"));

    /** A socket that listens, and its file if it has one. */
    record Listening(int descriptor, @Nullable Path file) {
        /** Nobody can find it any more. */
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
        usesFiles = Files.exists(fileSwitch); // checked here, because sockets are opened on the event loop
        this.directories = directories;
    }

    /**
     * Listens wherever programs look.
     *
     * @throws IOException when that is nowhere possible, or another program has a place
     */
    List<Listening> listen(String name, int backlog) throws IOException {
        if (!usesFiles) {
            return List.of(new Listening(sockets.listen(name, backlog), null));
        }
        List<Listening> listening = new ArrayList<>();
        IOException failure = new IOException("none of the folders " + directories + " is there");
        boolean taken = false;
        for (int i = 0; i < directories.size() && !taken; i++) {
            Path file = directories.get(i).resolve(name);
            try {
                listening.add(new Listening(sockets.listen(file, backlog), file));
            } catch (IOException e) {
                LOG.debug("Programs find no {}: {}", file, e.toString());
                failure = new IOException(file + ": " + e.getMessage(), e);
                taken = IpcServer.errno(e, 0) == IpcServer.EADDRINUSE;
            }
        }
        if (taken || listening.isEmpty()) {
            listening.forEach(this::close);
            throw failure;
        }
        return listening;
    }

    /** Closes a socket that nobody has taken over. */
    void close(Listening socket) {
        sockets.close(socket.descriptor());
        socket.withdraw();
    }
}
