package carousel.api.cfg;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Provides the addresses of nodes that are not in the nodelist, such as satellites. A bundle of the node registers it
 * as a service, and {@link Cfg#addresses} falls back on it.
 */
@ConsumerType
public interface AddressSource {
    /**
     * Returns the addresses of a node, or an empty list if the node is unknown. May be called from any thread, and must
     * not block.
     */
    CompletableFuture<List<InetAddress>> addresses(int nodeId);
}
