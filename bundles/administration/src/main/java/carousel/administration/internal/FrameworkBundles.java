package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.FrameworkWiring;

/**
 * Installs deployed bundles in the OSGi framework. A bundle's location contains its jar's digest, so the framework
 * itself records which jar is running.
 */
final class FrameworkBundles implements BundleRunner {
    private static final String SCHEME = "cluster:";

    private final BundleContext context;
    private final FrameworkWiring wiring;
    private final CatalogueStore store;
    private final UnaryOperator<String> signatures;
    private final Function<Bundle, Optional<String>> componentFailure;

    /** Bundles that were active until a dependency was removed. They are restarted when it is back. */
    private final Set<Bundle> missingDependency = new HashSet<>();

    /** @param signatures returns why a jar's signature is rejected, or an empty string if the jar may run */
    FrameworkBundles(
            BundleContext context,
            CatalogueStore store,
            UnaryOperator<String> signatures,
            Function<Bundle, Optional<String>> componentFailure) {
        this.context = context;
        this.wiring = context.getBundle(Constants.SYSTEM_BUNDLE_ID).adapt(FrameworkWiring.class);
        this.store = store;
        this.signatures = signatures;
        this.componentFailure = componentFailure;
    }

    static boolean isDeployed(Bundle bundle) {
        return bundle.getLocation().startsWith(SCHEME);
    }

    @Override
    public void check(Deployed bundle) throws AdministrationException {
        admit(bundle);
        try {
            TrialResolution.check(context, wiring, bundle.name(), store.jar(bundle.digest()));
        } catch (BundleException e) {
            throw new AdministrationException("it cannot be installed: " + reason(e));
        }
    }

    @Override
    public boolean isRunning(Deployed bundle) {
        Bundle installed = context.getBundle(SCHEME + bundle.digest());
        return installed != null && installed.getState() == Bundle.ACTIVE;
    }

    @Override
    public Map<String, String> run(List<Deployed> wanted) throws InterruptedException {
        Map<String, String> problems = new HashMap<>();
        List<Deployed> toInstall = new ArrayList<>();
        List<Bundle> toRemove = new ArrayList<>(deployed());
        for (Deployed bundle : wanted) {
            try {
                if (!toRemove.remove(context.getBundle(SCHEME + bundle.digest()))) {
                    admit(bundle);
                    toInstall.add(bundle);
                }
            } catch (AdministrationException e) {
                problems.put(bundle.name(), e.reason());
                toRemove.removeIf(earlier -> bundle.name().equals(earlier.getSymbolicName()));
            }
        }
        uninstall(toRemove, problems);
        // Install all bundles before starting any, so that each can resolve its imports.
        Set<Bundle> starting = new TreeSet<>(install(toInstall, problems));
        refresh(toRemove);
        missingDependency.removeIf(bundle -> bundle.getState() == Bundle.UNINSTALLED);
        // A bundle that an administrator has stopped on this node stays stopped.
        Stream.concat(deployed().stream(), missingDependency.stream())
                .filter(bundle -> bundle.adapt(BundleStartLevel.class).isPersistentlyStarted())
                .forEach(starting::add);
        starting.forEach(
                bundle -> start(bundle).ifPresent(problem -> problems.putIfAbsent(bundle.getSymbolicName(), problem)));
        missingDependency.removeIf(bundle -> bundle.getState() == Bundle.ACTIVE);
        return problems;
    }

    private List<Bundle> deployed() {
        return Stream.of(context.getBundles())
                .filter(FrameworkBundles::isDeployed)
                .toList();
    }

    /**
     * Checks a bundle before it is installed. The check during deployment is not enough, because this node may have
     * been offline then.
     */
    private void admit(Deployed bundle) throws AdministrationException {
        if (!store.has(bundle.digest())) {
            throw new AdministrationException("its jar is missing or damaged");
        }
        String problem = signatures.apply(store.jar(bundle.digest()).toString());
        if (!problem.isEmpty()) {
            throw new AdministrationException(problem);
        }
        for (Bundle other : context.getBundles()) {
            if (bundle.name().equals(other.getSymbolicName()) && !isDeployed(other)) {
                throw new AdministrationException(
                        "the node already has a local bundle with this name, from " + other.getLocation());
            }
        }
    }

    private void uninstall(List<Bundle> toRemove, Map<String, String> problems) {
        wiring.getDependencyClosure(toRemove).stream()
                .filter(bundle -> bundle.getState() == Bundle.ACTIVE)
                .forEach(missingDependency::add);
        for (Bundle bundle : toRemove) {
            try {
                bundle.uninstall();
            } catch (BundleException e) {
                problems.put(bundle.getSymbolicName(), "it cannot be removed: " + reason(e));
            }
        }
    }

    private List<Bundle> install(List<Deployed> toInstall, Map<String, String> problems) {
        List<Bundle> installed = new ArrayList<>();
        for (Deployed bundle : toInstall) {
            try (InputStream jar = Files.newInputStream(store.jar(bundle.digest()))) {
                installed.add(context.installBundle(SCHEME + bundle.digest(), jar));
            } catch (BundleException | IOException e) {
                problems.put(bundle.name(), "it cannot be installed: " + reason(e));
            }
        }
        return installed;
    }

    private void refresh(List<Bundle> removed) throws InterruptedException {
        List<Bundle> inUse = wiring.getRemovalPendingBundles().stream()
                .filter(removed::contains)
                .toList();
        if (!inUse.isEmpty()) {
            CountDownLatch refreshed = new CountDownLatch(1);
            wiring.refreshBundles(inUse, event -> refreshed.countDown());
            refreshed.await();
        }
    }

    private Optional<String> start(Bundle bundle) {
        try {
            bundle.start();
            return componentFailure.apply(bundle);
        } catch (BundleException e) {
            return Optional.of(
                    bundle.getState() == Bundle.INSTALLED
                            ? TrialResolution.unresolvedReason(wiring, bundle)
                            : "it failed to start: " + reason(e));
        } finally {
            Thread.interrupted(); // the node interrupts a bundle start that hangs; clear the interrupt flag
        }
    }

    private static String reason(Throwable failure) {
        if (failure.getCause() != null) {
            return reason(failure.getCause());
        }
        return failure instanceof InterruptedException ? "it hung and was interrupted" : failure.toString();
    }
}
