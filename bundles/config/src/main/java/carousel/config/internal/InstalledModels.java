package carousel.config.internal;

import java.util.ArrayList;
import java.util.List;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleRevision;

/**
 * Finds the crypto and compression models of bundles that are about to start. An OSGi refresh restarts bundles in any
 * order, so the node may restart before a provider has registered its service.
 */
final class InstalledModels {
    private InstalledModels() {}

    /** Returns the model names that bundles marked as started declare in an OSGi capability namespace. */
    static List<String> in(BundleContext context, String namespace) {
        List<String> models = new ArrayList<>();
        for (Bundle bundle : context.getBundles()) {
            // Both are null for a bundle that is being uninstalled.
            BundleRevision revision = bundle.adapt(BundleRevision.class);
            BundleStartLevel level = bundle.adapt(BundleStartLevel.class);
            if (revision != null && level != null && isMarkedAsStarted(level)) {
                revision.getDeclaredCapabilities(namespace)
                        .forEach(capability -> models.add(
                                String.valueOf(capability.getAttributes().get("model"))));
            }
        }
        return models;
    }

    private static boolean isMarkedAsStarted(BundleStartLevel level) {
        try {
            return level.isPersistentlyStarted();
        } catch (IllegalArgumentException | IllegalStateException e) {
            return false; // The bundle has been uninstalled in the meantime.
        }
    }
}
