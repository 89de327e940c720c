package carousel.service.sam.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/**
 * Hands applications over from one supervisor to the next. The map is registered by the system bundle, so it outlives
 * this bundle.
 */
final class HandoverStore {
    private static final String SERVICE_PROPERTY = "carousel.sam.estate";

    private HandoverStore() {}

    /** Stores the state of a stopping supervisor. It must contain only JDK classes. */
    static void put(BundleContext system, Map<String, Map<String, Object>> applications) {
        map(system).putAll(applications);
    }

    /** Removes and returns the previous supervisor's state, by application name. */
    static Map<String, Map<String, Object>> take(BundleContext system) {
        Map<String, Map<String, Object>> left = map(system);
        Map<String, Map<String, Object>> taken = new HashMap<>(left);
        left.clear();
        return taken;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // only this class registers the map
    private static Map<String, Map<String, Object>> map(BundleContext system) {
        try {
            for (ServiceReference<Map> reference :
                    system.getServiceReferences(Map.class, "(" + SERVICE_PROPERTY + "=true)")) {
                Map found = system.getService(reference);
                if (found != null) {
                    return found;
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
        Map<String, Map<String, Object>> map = new ConcurrentHashMap<>();
        system.registerService(Map.class, map, FrameworkUtil.asDictionary(Map.of(SERVICE_PROPERTY, true)));
        return map;
    }
}
