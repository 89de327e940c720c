package carousel.replacement;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.bundle.CollisionHook;
import org.osgi.framework.hooks.resolver.ResolverHook;
import org.osgi.framework.hooks.resolver.ResolverHookFactory;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;

/**
 * Lets copies of some bundles exist next to them, even with the same version, and keeps other bundles from wiring to
 * those copies. Its registration also excludes a concurrent change of the same bundles, because each user of this
 * package has its own classes, and so no lock in common.
 */
final class VersionIsolation implements ResolverHook, ResolverHookFactory, CollisionHook {
    private static final String NAMES = "carousel.replacing";

    private final Set<String> names;
    private final Thread owner = Thread.currentThread();

    private VersionIsolation(Set<String> names) {
        this.names = names;
    }

    /** Isolates the bundles with these symbolic names until the result is unregistered. */
    static ServiceRegistration<?> open(BundleContext context, Set<String> names) throws BundleException {
        ServiceRegistration<?> own = context.registerService(
                new String[] {ResolverHookFactory.class.getName(), CollisionHook.class.getName()},
                new VersionIsolation(names),
                FrameworkUtil.asDictionary(Map.of(NAMES, names)));
        for (ServiceReference<?> other : context.getBundle().getRegisteredServices()) {
            // An earlier registration compares as greater.
            if (other.getProperty(NAMES) instanceof Set<?> taken
                    && !Collections.disjoint(taken, names)
                    && other.compareTo(own.getReference()) > 0) {
                own.unregister();
                throw new BundleException("another change of this bundle is in progress");
            }
        }
        return own;
    }

    static boolean isOpen(BundleContext context, Predicate<Set<?>> forNames) {
        return Stream.of(context.getBundle().getRegisteredServices())
                .anyMatch(service -> service.getProperty(NAMES) instanceof Set<?> taken && forNames.test(taken));
    }

    @Override
    public void filterCollisions(int operation, Bundle target, Collection<Bundle> collisions) {
        if (Thread.currentThread().equals(owner)) {
            collisions.removeIf(other -> names.contains(other.getSymbolicName()));
        }
    }

    @Override
    public ResolverHook begin(Collection<BundleRevision> triggers) {
        return this;
    }

    @Override
    public void filterMatches(BundleRequirement requirement, Collection<BundleCapability> candidates) {
        Bundle user = requirement.getRevision().getBundle();
        candidates.removeIf(capability -> {
            Bundle provider = capability.getRevision().getBundle();
            return names.contains(String.valueOf(provider.getSymbolicName()))
                    && BundleReplacer.isCopy(provider)
                            != (BundleReplacer.isCopy(user) && names.contains(user.getSymbolicName()));
        });
    }

    @Override
    public void filterSingletonCollisions(BundleCapability singleton, Collection<BundleCapability> collisions) {
        if (names.contains(singleton.getRevision().getSymbolicName())) {
            collisions.clear();
        }
    }

    @Override
    public void filterResolvable(Collection<BundleRevision> candidates) {}

    @Override
    public void end() {}
}
