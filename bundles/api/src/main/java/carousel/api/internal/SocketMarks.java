package carousel.api.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Sets the IP type of service and SO_PRIORITY on sockets where the JDK offers no such options. This service is not
 * registered if the C library cannot be called. Thread-safe.
 */
@ProviderType
public interface SocketMarks {
    /** The IP protocol number of UDP. */
    int UDP = 17;

    /** The IP protocol number of SCTP. */
    int SCTP = 132;

    /**
     * Gives every socket of this process that is bound to an address the priority 6 (interactive), as Corosync does.
     * Does not block.
     *
     * @param protocol {@link #UDP} or {@link #SCTP}
     * @param typeOfService the IPv4 type of service or the IPv6 traffic class, 0 to 255
     * @throws IOException if there is no such socket, or the system rejects an option
     */
    void mark(int protocol, InetSocketAddress local, int typeOfService) throws IOException;
}
