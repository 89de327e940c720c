package carousel.config.internal;

import java.util.ArrayList;
import java.util.List;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleRevision;

/**
 * Finds the models of bundles that are about to start. A refresh restarts bundles in any order, so the node may start again before a provider has
 * registered its service.
 */
final class InstalledModels {
    private InstalledModels() {}

    /** Returns the models that the bundles which are marked as started declare in a namespace. */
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
            return false; // It has been uninstalled in the meantime.
        }
    }
}
