package carousel.deployment.internal;

import carousel.replacement.BundleReplacer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;

/** Finds the resolved bundles that need a refresh before they can use a new one. */
final class NewWires {
    private NewWires() {}

    /** Returns a fragment with its hosts, or else the deployed bundles that miss an optional package of the bundle. */
    static List<Bundle> to(Bundle added, BundleContext context) {
        BundleRevision revision = added.adapt(BundleRevision.class);
        List<Bundle> found = new ArrayList<>();
        for (Bundle other : context.getBundles()) {
            BundleWiring wiring = other.adapt(BundleWiring.class);
            if (wiring == null || other.equals(added) || other.getBundleId() == 0) {
                continue;
            }
            if (isHost(wiring.getRevision(), revision)) {
                Collections.addAll(found, added, other);
            } else if (!BundleReplacer.isOfDistribution(other)
                    && !BundleReplacer.isFragment(other)
                    && missesPackageOf(wiring, revision)) {
                found.add(other);
            }
        }
        return found;
    }

    private static boolean isHost(BundleRevision host, BundleRevision fragment) {
        return fragment.getWiring() == null
                && fragment.getDeclaredRequirements(BundleRevision.HOST_NAMESPACE).stream()
                        .anyMatch(requirement -> offers(host, requirement));
    }

    private static boolean missesPackageOf(BundleWiring importer, BundleRevision exporter) {
        List<BundleRequirement> wired =
                Objects.requireNonNullElse(importer.getRequirements(BundleRevision.PACKAGE_NAMESPACE), List.of());
        return importer.getRevision().getDeclaredRequirements(BundleRevision.PACKAGE_NAMESPACE).stream()
                .filter(requirement -> Constants.RESOLUTION_OPTIONAL.equals(
                        requirement.getDirectives().get(Constants.RESOLUTION_DIRECTIVE)))
                .anyMatch(requirement -> !wired.contains(requirement) && offers(exporter, requirement));
    }

    private static boolean offers(BundleRevision revision, BundleRequirement requirement) {
        return revision.getDeclaredCapabilities(requirement.getNamespace()).stream()
                .anyMatch(requirement::matches);
    }
}
