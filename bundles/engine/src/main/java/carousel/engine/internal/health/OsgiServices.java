package carousel.engine.internal.health;

import carousel.api.node.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;

/**
 * Remembers the services that it has found until the next service event, because a lookup costs more than most reports.
 * The framework releases a service when its bundle or the engine stops. Thread-safe.
 */
final class OsgiServices implements NodeServices, AllServiceListener {
    private final BundleContext context;

    /** An event replaces the map, which also discards the result of a concurrent lookup. */
    private volatile Map<Class<?>, List<?>> known = new ConcurrentHashMap<>();

    /** Creates an instance, which the caller must add as a service listener before it is used. */
    OsgiServices(BundleContext context) {
        this.context = context;
    }

    @Override
    public void serviceChanged(ServiceEvent event) {
        known = new ConcurrentHashMap<>();
    }

    @Override
    public <S> List<Found<S>> all(Class<S> type) {
        Map<Class<?>, List<?>> cache = known;
        @SuppressWarnings("unchecked") // Each list is stored under the type of its services.
        List<Found<S>> cached = (List<Found<S>>) cache.get(type);
        if (cached != null) {
            return cached;
        }
        List<ServiceReference<S>> references;
        try {
            references = new ArrayList<>(context.getServiceReferences(type, null));
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
        references.sort(Comparator.reverseOrder());
        List<Found<S>> found = new ArrayList<>();
        for (ServiceReference<S> reference : references) {
            Bundle bundle = reference.getBundle();
            S service = context.getService(reference);
            if (bundle != null && service != null) {
                found.add(new Found<>(service, String.valueOf(bundle.getSymbolicName())));
            }
        }
        List<Found<S>> result = List.copyOf(found);
        // A service that has failed to activate may succeed later, without an event.
        if (result.size() == references.size()) {
            cache.put(type, result);
        }
        return result;
    }

    @Override
    public BundleState stateOf(String symbolicName) {
        BundleState state = BundleState.ABSENT;
        for (Bundle bundle : context.getBundles()) {
            if (symbolicName.equals(bundle.getSymbolicName()) && state != BundleState.ACTIVE) {
                state = stateOf(bundle);
            }
        }
        return state;
    }

    private BundleState stateOf(Bundle bundle) {
        if (bundle.getState() == Bundle.ACTIVE) {
            return BundleState.ACTIVE;
        }
        try {
            BundleStartLevel level = bundle.adapt(BundleStartLevel.class);
            int reachedLevel = context.getBundle(Constants.SYSTEM_BUNDLE_ID)
                    .adapt(FrameworkStartLevel.class)
                    .getStartLevel();
            // The framework reaches a level before it starts that level's bundles. The node is ready only afterwards.
            return level != null
                            && level.isPersistentlyStarted()
                            && (level.getStartLevel() > reachedLevel
                                    || (level.getStartLevel() == reachedLevel && !isNodeReady()))
                    ? BundleState.PENDING
                    : BundleState.STOPPED;
        } catch (IllegalArgumentException uninstalled) {
            return BundleState.ABSENT;
        }
    }

    private boolean isNodeReady() {
        ServiceReference<Node> node = context.getServiceReference(Node.class);
        return node != null && node.getProperty(Node.READY) instanceof Boolean isReady && isReady;
    }
}
