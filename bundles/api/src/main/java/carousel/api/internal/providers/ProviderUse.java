package carousel.api.internal.providers;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** An OSGi service that reports which providers the link manager has chosen. */
@ProviderType
public interface ProviderUse {
    /**
     * Returns one entry for each registered provider, or an empty list if no link manager is open. Any thread may call
     * this method, and it does not block.
     */
    List<ProviderStatus> providerStatuses();
}
