package carousel.api.internal.os;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Resolves host names through the C library, so that results reflect the current {@code /etc/hosts} and DNS. The JVM's
 * own resolver caches results, including failures.
 *
 * <p>Methods are thread-safe, and block for as long as the system waits for a name server. A bundle that registers this
 * service provides the capability {@code carousel.os;name=host-names}.
 */
@ProviderType
public interface HostNames {
    /**
     * Returns the addresses of a host name for datagram sockets, in the resolver's order (getaddrinfo(3)).
     *
     * @throws UnknownHostException if the name has no addresses
     * @throws IOException if the lookup fails, for example because no name server responds
     */
    List<InetAddress> addresses(String name) throws IOException;

    /**
     * Returns the host name of an address (getnameinfo(3)).
     *
     * @throws UnknownHostException if the address has no name
     * @throws IOException if the lookup fails
     */
    String name(InetAddress address) throws IOException;
}
