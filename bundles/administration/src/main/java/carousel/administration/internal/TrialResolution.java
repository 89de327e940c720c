package carousel.administration.internal;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.bundle.CollisionHook;
import org.osgi.framework.hooks.resolver.ResolverHook;
import org.osgi.framework.hooks.resolver.ResolverHookFactory;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;

/**
 * Uses the framework's resolver to test whether a jar would resolve as a replacement for its earlier version. The jar
 * is installed briefly but not started, and hooks prevent other bundles from wiring to it.
 */
final class TrialResolution implements ResolverHook {
    private final String name;
    private final String location;

    private TrialResolution(String name, Path jar) {
        this.name = name;
        this.location = "reference:" + jar.toUri();
    }

    static void check(BundleContext context, FrameworkWiring wiring, String name, Path jar)
            throws AdministrationException, BundleException {
        TrialResolution trial = new TrialResolution(name, jar);
        // Allow duplicate versions: a snapshot build has the same version as the bundle that it replaces.
        CollisionHook sameVersion = (operation, installer, collisions) ->
                collisions.removeIf(other -> installer.equals(context.getBundle()));
        ResolverHookFactory apart = triggers -> trial;
        List<ServiceRegistration<?>> hooks = List.of(
                context.registerService(CollisionHook.class, sameVersion, null),
                context.registerService(ResolverHookFactory.class, apart, null));
        try {
            Bundle bundle = context.installBundle(trial.location);
            try {
                if (!wiring.resolveBundles(List.of(bundle))) {
                    throw new AdministrationException(unresolvedReason(wiring, bundle));
                }
            } finally {
                bundle.uninstall();
            }
        } finally {
            hooks.forEach(ServiceRegistration::unregister);
        }
    }

    static String unresolvedReason(FrameworkWiring wiring, Bundle bundle) {
        String missing = bundle.adapt(BundleRevision.class).getDeclaredRequirements(null).stream()
                .filter(TrialResolution::isMandatory)
                .filter(requirement -> wiring.findProviders(requirement).stream()
                        .allMatch(capability ->
                                isOtherVersion(capability.getRevision().getBundle(), bundle)))
                .map(requirement -> requirement
                        .getDirectives()
                        .getOrDefault(Constants.FILTER_DIRECTIVE, requirement.getNamespace()))
                .collect(Collectors.joining(", "));
        return "it does not resolve: "
                + (missing.isEmpty()
                        ? "the bundles that it needs conflict, or do not resolve"
                        : "nothing provides " + missing);
    }

    private static boolean isMandatory(BundleRequirement requirement) {
        Map<String, String> directives = requirement.getDirectives();
        return directives
                        .getOrDefault(Constants.RESOLUTION_DIRECTIVE, Constants.RESOLUTION_MANDATORY)
                        .equals(Constants.RESOLUTION_MANDATORY)
                && directives
                        .getOrDefault(Constants.EFFECTIVE_DIRECTIVE, Constants.EFFECTIVE_RESOLVE)
                        .equals(Constants.EFFECTIVE_RESOLVE);
    }

    private static boolean isOtherVersion(Bundle one, Bundle other) {
        return !one.equals(other) && Objects.equals(one.getSymbolicName(), other.getSymbolicName());
    }

    @Override
    public void filterMatches(BundleRequirement requirement, Collection<BundleCapability> candidates) {
        Bundle user = requirement.getRevision().getBundle();
        candidates.removeIf(capability -> {
            Bundle provider = capability.getRevision().getBundle();
            return user.getLocation().equals(location)
                    ? isOtherVersion(provider, user)
                    : provider.getLocation().equals(location);
        });
    }

    @Override
    public void filterSingletonCollisions(BundleCapability singleton, Collection<BundleCapability> collisions) {
        if (name.equals(singleton.getRevision().getSymbolicName())) {
            collisions.clear();
        }
    }

    @Override
    public void filterResolvable(Collection<BundleRevision> candidates) {}

    @Override
    public void end() {}
}
