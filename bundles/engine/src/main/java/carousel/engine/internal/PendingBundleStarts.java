package carousel.engine.internal;

import java.util.Arrays;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkListener;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;

/**
 * Waits for the bundles that the OSGi framework starts after the engine. The last one is the hot deployment bundle,
 * which installs the contents of the deploy directory before startup continues.
 */
final class PendingBundleStarts {
    private PendingBundleStarts() {}

    /**
     * Runs a task on a framework thread once the framework has tried to start all pending bundles.
     *
     * @return false if no bundles are pending, in which case the task is not run
     */
    static boolean await(BundleContext context, Runnable task) {
        FrameworkListener listener = new FrameworkListener() {
            @Override
            public void frameworkEvent(FrameworkEvent event) {
                if (event.getType() == FrameworkEvent.STARTLEVEL_CHANGED) {
                    context.removeFrameworkListener(this);
                    task.run();
                }
            }
        };
        // Add the listener before checking the bundles. Otherwise the framework could finish starting them in between,
        // and the event would be missed.
        context.addFrameworkListener(listener);
        if (arePending(context)) {
            return true;
        }
        context.removeFrameworkListener(listener);
        return false;
    }

    private static boolean arePending(BundleContext context) {
        int reached = context.getBundle(Constants.SYSTEM_BUNDLE_ID)
                .adapt(FrameworkStartLevel.class)
                .getStartLevel();
        return Arrays.stream(context.getBundles()).anyMatch(other -> startLevel(other) > reached);
    }

    /** Returns the bundle's start level, or 0 if the bundle is being uninstalled. */
    private static int startLevel(Bundle bundle) {
        BundleStartLevel level = bundle.adapt(BundleStartLevel.class);
        return level == null ? 0 : level.getStartLevel();
    }
}
