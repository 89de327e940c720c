package carousel.replacement;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;

/**
 * One update with its rollback. While a provider's bundle is updated, an earlier version or a spare copy carries the
 * traffic, and the links check the new provider against it.
 *
 * <p>The shell can update its own bundle, and can then load no more of its classes. So the steps after the update use
 * only those classes of this package that the steps before it have used.
 */
final class BundleUpdate {
    private final BundleReplacer replacer;
    private final BundleContext context;
    private final BundleHealth health;
    private final Map<Bundle, BundleJar> jars;
    private final boolean rewires;
    private final Map<Bundle, BundleJar> previous = new HashMap<>();

    /** The options that start each bundle which was running. */
    private final Map<Bundle, Integer> startOptions = new TreeMap<>();

    private final Map<Bundle, Set<String>> failedComponents = new HashMap<>();

    BundleUpdate(
            BundleReplacer replacer,
            BundleContext context,
            BundleHealth health,
            Map<Bundle, BundleJar> jars,
            boolean rewires) {
        this.replacer = replacer;
        this.context = context;
        this.health = health;
        this.jars = jars;
        this.rewires = rewires;
    }

    void run() throws BundleException, IOException, InterruptedException {
        for (Bundle bundle : rewires ? replacer.withUsers(jars.keySet()) : jars.keySet()) {
            if ((bundle.getState() & (Bundle.ACTIVE | Bundle.STARTING)) != 0) {
                startOptions.put(
                        bundle,
                        Bundle.START_TRANSIENT
                                | (bundle.getState() == Bundle.ACTIVE ? 0 : Bundle.START_ACTIVATION_POLICY));
                failedComponents.put(bundle, health.componentFailures(bundle).keySet());
            }
        }
        try {
            for (Bundle bundle : jars.keySet()) {
                BundleJar content = replacer.contentOf(bundle);
                previous.put(bundle, content);
                startSpare(bundle, content);
            }
            applyOrRollBack();
        } finally {
            previous.values().forEach(BundleJar::close);
        }
    }

    private void startSpare(Bundle bundle, BundleJar content)
            throws BundleException, IOException, InterruptedException {
        if (!BundleHealth.hasProviders(bundle) || context.getBundle(BundleReplacer.spareLocation(bundle)) != null) {
            return;
        }
        for (Bundle earlier : replacer.predecessors(bundle)) {
            if (BundleHealth.hasProviders(earlier)
                    && health.providerFailure(earlier).isEmpty()) {
                return;
            }
        }
        try (InputStream in = Files.newInputStream(content.file())) {
            Bundle spare = context.installBundle(BundleReplacer.spareLocation(bundle), in);
            try {
                replacer.activate(spare, 0);
            } catch (BundleException e) {
                spare.uninstall(); // A bundle that cannot run twice is updated like any other.
            }
        }
    }

    private void applyOrRollBack() throws BundleException, IOException, InterruptedException {
        try {
            apply(jars);
        } catch (BundleException | IOException failure) {
            try {
                apply(previous);
            } catch (BundleException | IOException e) {
                throw new BundleException(failure.getMessage() + "; the previous version fails too: " + e.getMessage());
            }
            removeSpares(previous);
            throw new BundleException(failure.getMessage() + "; the previous version was restored");
        }
        removeSpares(jars);
    }

    private void apply(Map<Bundle, BundleJar> contents) throws BundleException, IOException, InterruptedException {
        for (Map.Entry<Bundle, BundleJar> content : contents.entrySet()) {
            stop(content.getKey());
            try (InputStream in = Files.newInputStream(content.getValue().file())) {
                content.getKey().update(in);
            }
        }
        if (rewires) {
            replacer.refresh(contents.keySet());
        }
        List<String> failures = new ArrayList<>();
        for (Map.Entry<Bundle, Integer> start : startOptions.entrySet()) {
            Bundle bundle = start.getKey();
            try {
                replacer.activate(bundle, start.getValue());
                replacer.requireWorking(bundle, failedComponents.getOrDefault(bundle, Set.of()));
            } catch (BundleException e) {
                failures.add((contents.containsKey(bundle)
                                ? ""
                                : "the bundle " + bundle.getSymbolicName() + " needs it, but ")
                        + e.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            throw new BundleException(failures.get(0));
        }
    }

    private void stop(Bundle bundle) throws BundleException {
        try {
            if (startOptions.containsKey(bundle)) {
                bundle.stop(Bundle.STOP_TRANSIENT);
            }
        } catch (BundleException e) {
            // A bundle whose activator throws has stopped nevertheless.
            if (bundle.getState() != Bundle.RESOLVED) {
                throw e;
            }
        }
    }

    /** Keeps the distribution's version of a provider for later failures, unless other bundles could wire to it. */
    private void removeSpares(Map<Bundle, BundleJar> running) throws BundleException, IOException {
        for (Map.Entry<Bundle, BundleJar> content : running.entrySet()) {
            Bundle spare = context.getBundle(BundleReplacer.spareLocation(content.getKey()));
            if (spare != null
                    && (!BundleReplacer.isOfDistribution(content.getKey())
                            || !content.getValue().name().equals(spare.getSymbolicName())
                            || spare.getHeaders().get(Constants.EXPORT_PACKAGE) != null
                            || replacer.hasContent(spare, content.getValue()))) {
                spare.uninstall();
            }
        }
    }
}
