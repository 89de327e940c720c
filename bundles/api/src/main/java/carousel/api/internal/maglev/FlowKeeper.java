package carousel.api.internal.maglev;

import java.net.InetAddress;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A data plane that handles the packets which a higher-ranked plane passes on, and that keeps the flows while that plane
 * is absent. The higher-ranked plane finds it among the {@link DataPlane} services. All methods are thread-safe.
 */
@ProviderType
public interface FlowKeeper {
    /**
     * Moves the known flows and path MTUs into the other plane's tables, and uses those tables from now on. Call it
     * before the other plane receives packets. It blocks while the entries are copied. Tables that were shared earlier
     * are released first.
     */
    void share(SharedFlows flows);

    /**
     * Copies the entries out of the other plane's tables. The tables are not accessed after this method returns. Call
     * it after the other plane has received its last packet. It does nothing if these tables are not in use.
     */
    void release(SharedFlows flows);

    /**
     * Returns whether a backend's address belongs to this host, and the host accepts packets for the backend that carry
     * {@link Backend#DIRECT_MARK}.
     */
    boolean isLocal(InetAddress backend);
}
