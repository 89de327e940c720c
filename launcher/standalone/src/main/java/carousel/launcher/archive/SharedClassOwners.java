package carousel.launcher.archive;

import java.util.Map;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.connect.FrameworkUtilHelper;

/** Makes {@code FrameworkUtil.getBundle} work for {@link SharedClasses}. The service loader creates it. */
public final class SharedClassOwners implements FrameworkUtilHelper {
    private static volatile Map<Bundle, DelegationLoader> owners = Map.of();

    static void set(Map<Bundle, DelegationLoader> sharedBundles) {
        owners = sharedBundles;
    }

    @Override
    public Optional<Bundle> getBundle(Class<?> type) {
        for (Map.Entry<Bundle, DelegationLoader> owner : owners.entrySet()) {
            if (owner.getValue().shares(type.getNestHost().getName())) {
                return Optional.of(owner.getKey());
            }
        }
        return Optional.empty();
    }
}
