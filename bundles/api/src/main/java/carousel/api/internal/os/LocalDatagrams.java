package carousel.api.internal.os;

import java.io.IOException;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Provides Unix domain datagram sockets (unix(7)), which Java lacks. They are needed for syslog and for notifications
 * to the service manager.
 *
 * <p>This service is thread-safe. A bundle that registers it provides the capability {@code
 * carousel.os;name=local-datagrams}.
 */
@ProviderType
public interface LocalDatagrams {
    /**
     * Connects to an existing socket.
     *
     * @param address the socket's path of 1 to 107 bytes; a leading {@code @} selects the abstract namespace
     * @throws SystemCallException if no socket is bound to the address, or the address is too long
     */
    LocalDatagramSocket connect(String address) throws IOException;

    /** A connected socket. Not thread-safe. */
    interface LocalDatagramSocket extends AutoCloseable {
        /**
         * Sends one datagram without blocking.
         *
         * @throws SystemCallException if the datagram was not sent, for example because the receiver has closed its
         *     socket or is too slow
         */
        void send(byte[] datagram) throws IOException;

        @Override
        void close();
    }
}
