package carousel.replacement;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;

/** Tests whether jars would resolve in place of their earlier versions. They are installed briefly, but not started. */
final class TrialResolution {
    static final String SCHEME = "trial:";

    private TrialResolution() {}

    /** Call it while a {@link VersionIsolation} for these jars is open. */
    static void check(BundleContext context, FrameworkWiring wiring, Collection<BundleJar> jars)
            throws BundleException, IOException {
        List<Bundle> trials = new ArrayList<>();
        try {
            for (BundleJar jar : jars) {
                // A fragment resolves only when its host is refreshed.
                if (jar.header(Constants.FRAGMENT_HOST).isEmpty()) {
                    try (InputStream content = Files.newInputStream(jar.file())) {
                        trials.add(context.installBundle(SCHEME + jar.file().getFileName(), content));
                    }
                }
            }
            for (Bundle trial : trials) {
                if (!resolve(wiring, trial)) {
                    throw new BundleException(unresolvedReason(wiring, trial), BundleException.RESOLVE_ERROR);
                }
            }
        } finally {
            for (Bundle trial : trials) {
                trial.uninstall();
            }
        }
    }

    /** Tries twice, because the framework aborts an attempt when another thread closes its isolation. */
    static boolean resolve(FrameworkWiring wiring, Bundle bundle) {
        for (int attempt = 0; attempt < 2 && bundle.getState() == Bundle.INSTALLED; attempt++) {
            wiring.resolveBundles(List.of(bundle));
        }
        return bundle.getState() != Bundle.INSTALLED;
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

    static boolean isOtherVersion(Bundle one, Bundle other) {
        return !one.equals(other) && Objects.equals(one.getSymbolicName(), other.getSymbolicName());
    }
}
