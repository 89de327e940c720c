package carousel.api.internal;

import carousel.api.cfg.Cfg;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Provides the addresses of nodes that are not in the nodelist, such as satellites (nodes outside the ring). Register
 * it as an OSGi service; {@link Cfg#addresses} queries it for such nodes.
 */
@ConsumerType
public interface AddressSource {
    /**
     * Returns the addresses of a node, or an empty list if the node is unknown. May be called from any thread, and must
     * not block.
     */
    CompletableFuture<List<InetAddress>> addresses(int nodeId);
}
