package carousel.service.sam.internal.application;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/**
 * Holds the supervised applications while the sam bundle is restarted or updated, so that the new supervisor can take
 * them over. The store is a service of the OSGi system bundle and outlives the sam bundle, so it may hold only JDK
 * classes (see {@link HandoverFormat}).
 */
public final class HandoverStore {
    /** The OSGi property that identifies the store. It must not change, because other versions use it too. */
    private static final String SERVICE_PROPERTY = "carousel.sam.estate";

    private HandoverStore() {}

    /** Stores the applications of a stopping supervisor. */
    public static void put(BundleContext system, List<Handover> handovers) {
        Map<String, Map<String, Object>> stored = map(system);
        handovers.forEach(handover -> stored.put(handover.name(), HandoverFormat.encode(handover)));
    }

    /** Returns whether a previous supervisor has stored applications. */
    public static boolean hasApplications(BundleContext system) {
        return !map(system).isEmpty();
    }

    /** Removes and returns the applications of the previous supervisor. */
    public static List<Handover> take(BundleContext system) {
        Map<String, Map<String, Object>> stored = map(system);
        List<Handover> handovers = new ArrayList<>();
        stored.forEach((name, entries) -> handovers.add(HandoverFormat.decode(name, entries)));
        stored.clear();
        return handovers;
    }

    /** Returns the highest fencing token that any supervisor of this process has seen. */
    public static AtomicLong highestToken(BundleContext system) {
        return service(system, AtomicLong.class, AtomicLong::new);
    }

    @SuppressWarnings("unchecked") // only this class registers the map
    private static Map<String, Map<String, Object>> map(BundleContext system) {
        return service(system, Map.class, ConcurrentHashMap::new);
    }

    private static <T> T service(BundleContext system, Class<T> type, Supplier<T> factory) {
        try {
            for (ServiceReference<T> reference : system.getServiceReferences(type, "(" + SERVICE_PROPERTY + "=true)")) {
                T found = system.getService(reference);
                if (found != null) {
                    return found;
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
        T created = factory.get();
        system.registerService(type, created, FrameworkUtil.asDictionary(Map.of(SERVICE_PROPERTY, true)));
        return created;
    }
}
