package carousel.framework;

import carousel.api.internal.os.ProcessControl;
import carousel.api.transport.TransportProvider;
import java.util.Collection;
import java.util.Dictionary;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.FindHook;
import org.osgi.framework.hooks.service.ListenerHook.ListenerInfo;
import org.osgi.util.tracker.ServiceTracker;
import org.osgi.util.tracker.ServiceTrackerCustomizer;

/**
 * Hides two kinds of services from the bundles of a test node. Each real transport is replaced by a wrapper for as long
 * as it is registered. Process control is hidden so that a node cannot change the scheduling, memory locking or control
 * group of the test's JVM.
 */
final class HiddenServices implements FindHook, EventListenerHook {
    private static final Set<String> HIDDEN = Set.of(TransportProvider.class.getName(), ProcessControl.class.getName());

    private final BundleContext system;
    private final Map<ServiceReference<?>, ServiceRegistration<TransportProvider>> wrappers = new ConcurrentHashMap<>();

    private HiddenServices(BundleContext system) {
        this.system = system;
    }

    /**
     * Installs the service hooks. Must be called before any bundle starts.
     *
     * @param replacement creates the wrapper for a real transport
     */
    static void hide(BundleContext system, UnaryOperator<TransportProvider> replacement) {
        HiddenServices hidden = new HiddenServices(system);
        system.registerService(
                new String[] {FindHook.class.getName(), EventListenerHook.class.getName()}, hidden, null);
        new ServiceTracker<>(system, TransportProvider.class, hidden.new Replacement(replacement)).open();
    }

    private boolean isHidden(ServiceReference<?> reference) {
        if (reference.getBundle() == null || reference.getBundle().getBundleId() == Constants.SYSTEM_BUNDLE_ID) {
            return false;
        }
        for (String type : (String[]) reference.getProperty(Constants.OBJECTCLASS)) {
            if (HIDDEN.contains(type)) {
                return true;
            }
        }
        return false;
    }

    private boolean isSystem(@Nullable BundleContext context) {
        return context != null && context.getBundle().getBundleId() == Constants.SYSTEM_BUNDLE_ID;
    }

    @Override
    public void find(
            BundleContext context,
            @Nullable String name,
            @Nullable String filter,
            boolean allServices,
            Collection<ServiceReference<?>> references) {
        if (!isSystem(context)) {
            references.removeIf(this::isHidden);
        }
    }

    @Override
    public void event(ServiceEvent event, Map<BundleContext, Collection<ListenerInfo>> listeners) {
        if (isHidden(event.getServiceReference())) {
            listeners.keySet().removeIf(context -> !isSystem(context));
        }
    }

    private final class Replacement implements ServiceTrackerCustomizer<TransportProvider, TransportProvider> {
        private final UnaryOperator<TransportProvider> replacement;

        Replacement(UnaryOperator<TransportProvider> replacement) {
            this.replacement = replacement;
        }

        @Override
        public @Nullable TransportProvider addingService(ServiceReference<TransportProvider> reference) {
            if (!isHidden(reference)) {
                return null; // The service is already a wrapper, not a real transport.
            }
            TransportProvider real = system.getService(reference);
            if (real != null) {
                wrappers.put(
                        reference,
                        system.registerService(TransportProvider.class, replacement.apply(real), ranking(reference)));
            }
            return real;
        }

        private static @Nullable Dictionary<String, Object> ranking(ServiceReference<?> reference) {
            Object ranking = reference.getProperty(Constants.SERVICE_RANKING);
            return ranking == null ? null : FrameworkUtil.asDictionary(Map.of(Constants.SERVICE_RANKING, ranking));
        }

        @Override
        public void modifiedService(ServiceReference<TransportProvider> reference, TransportProvider real) {
            // A transport's name does not change.
        }

        @Override
        public void removedService(ServiceReference<TransportProvider> reference, TransportProvider real) {
            ServiceRegistration<TransportProvider> wrapper = wrappers.remove(reference);
            if (wrapper != null) {
                try {
                    wrapper.unregister();
                } catch (IllegalStateException e) {
                    return; // The framework has stopped and has already unregistered all services.
                }
                system.ungetService(reference);
            }
        }
    }
}
