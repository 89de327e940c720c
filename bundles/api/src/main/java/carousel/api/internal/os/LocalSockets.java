package carousel.api.internal.os;

import java.io.IOException;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Provides Unix domain sockets (unix(7)) with libqb's abstract addresses. Such an address consists of a NUL byte and
 * the name, padded with NUL bytes to the full 108 bytes. Neither Java nor Netty can express it (ipc-wire 14.1).
 *
 * <p>The returned file descriptors are non-blocking and close-on-exec, and the caller must close them. This service is
 * thread-safe. A bundle that registers it provides the capability {@code carousel.os;name=local-sockets}.
 */
@ProviderType
public interface LocalSockets {
    /** The maximum length of a name. Longer names are truncated, as in libqb. */
    int MAX_NAME_BYTES = 106;

    /**
     * Opens a listening stream socket with an abstract name, and returns its file descriptor.
     *
     * @param name the name, which is encoded in UTF-8
     * @param backlog the maximum number of connections that wait to be accepted
     * @throws SystemCallException with EADDRINUSE (98) if the name is in use
     */
    int listen(String name, int backlog) throws IOException;

    /**
     * Opens a listening stream socket in the file system, and returns its file descriptor. All users may connect to it.
     * An existing file is replaced if no process listens on it.
     *
     * @param file a path of at most 107 bytes; the file is not deleted when the socket is closed
     * @param backlog the maximum number of connections that wait to be accepted
     * @throws SystemCallException with EADDRINUSE (98) if another process listens on the file
     */
    int listen(Path file, int backlog) throws IOException;

    /**
     * Opens a datagram socket with an abstract name, and returns its file descriptor.
     *
     * @param bufferBytes the requested size of the send and receive buffers; the system may grant less
     */
    int openDatagrams(String name, int bufferBytes) throws IOException;

    /**
     * Connects a datagram socket to an abstract name.
     *
     * @throws SystemCallException with ECONNREFUSED (111) if no socket has that name
     */
    void connect(int fileDescriptor, String name) throws IOException;

    /** Closes a file descriptor. */
    void close(int fileDescriptor);
}
