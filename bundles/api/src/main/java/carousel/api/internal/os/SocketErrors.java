package carousel.api.internal.os;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Reads the error queue of a socket, which reports failures that occur after a packet was sent (knet-wire 6.2). Only
 * sockets with the option {@code IP_RECVERR} or {@code IPV6_RECVERR} queue errors. If you set one of these, read the
 * queue whenever the socket reports an error, because an unread entry makes later calls on the socket fail.
 *
 * <p>This service is thread-safe. A bundle that registers it provides the capability {@code
 * carousel.os;name=socket-errors}.
 */
@ProviderType
public interface SocketErrors {
    /** The namespace of the bundle capability. */
    String NAMESPACE = "carousel.os";

    /**
     * Removes entries from a socket's error queue, oldest first. Does not block, and does not allocate if the queue is
     * empty.
     *
     * @param fileDescriptor an open socket
     * @param limit the maximum number of entries to remove, at least 1
     * @param handler called for each entry before this method returns
     * @return the number of entries removed; a number below the limit means that the queue was drained
     */
    int read(int fileDescriptor, int limit, Handler handler);

    /** Receives the entries of an error queue. */
    @FunctionalInterface
    interface Handler {
        /** Handles one entry. */
        void failed(SocketError error);
    }
}
