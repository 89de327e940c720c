package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import carousel.replacement.BundleJar;
import carousel.replacement.BundleParts;
import carousel.replacement.BundleReplacer;
import carousel.replacement.prediction.StopImpact;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Version;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleRevision;

/** Installs deployed bundles in the OSGi framework. */
final class FrameworkBundles implements BundleRunner {
    private static final String SCHEME = BundleReplacer.CLUSTER_SCHEME;

    private final BundleContext context;
    private final BundleReplacer replacer;
    private final CatalogueStore store;
    private final UnaryOperator<String> signatures;
    private volatile boolean isUpdating;

    /** Bundles that were active until a dependency was removed. They are restarted when it is back. */
    private final Set<Bundle> missingDependency = new HashSet<>();

    /** The digest of the jar that each revision is known to have. Any update of a bundle creates a new revision. */
    private final Map<BundleRevision, String> digests = Collections.synchronizedMap(new WeakHashMap<>());

    /** @param signatures returns why a jar's signature is rejected, or an empty string if the jar may run */
    FrameworkBundles(BundleContext context, CatalogueStore store, UnaryOperator<String> signatures) {
        this.context = context;
        this.replacer = new BundleReplacer(context);
        this.store = store;
        this.signatures = signatures;
    }

    static boolean isDeployed(Bundle bundle) {
        return bundle.getLocation().startsWith(SCHEME);
    }

    /** Returns whether an update is in progress, which restarts the local bundles that use the updated one. */
    boolean isUpdating() {
        return isUpdating;
    }

    @Override
    public void check(Deployed bundle) throws AdministrationException {
        try (BundleJar jar = admit(bundle)) {
            replacer.check(jar);
        } catch (BundleException | IOException e) {
            throw new AdministrationException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void checkRemoval(Deployed bundle) throws AdministrationException, InterruptedException {
        // The bundles that import its packages no longer resolve, so they stop too.
        List<Bundle> stopped = StopImpact.withSpares(
                context, replacer.withUsers(installed(bundle).stream().toList()));
        Optional<String> loss;
        try {
            loss = new StopImpact(context, stopped).lostConnectivity();
        } catch (ExecutionException | TimeoutException e) {
            throw new AdministrationException("the node cannot check whether its links need the bundle: " + e);
        }
        if (loss.isPresent()) {
            throw new AdministrationException("the node would lose " + loss.get()
                    + "; change the configuration or deploy another provider first");
        }
    }

    @Override
    public boolean isRunning(Deployed bundle) {
        return isInstalled(bundle)
                && installed(bundle)
                        .filter(found -> found.getState() == Bundle.ACTIVE)
                        .isPresent();
    }

    private Optional<Bundle> installed(Deployed bundle) {
        return Optional.ofNullable(context.getBundle(SCHEME + bundle.name()));
    }

    private boolean isInstalled(Deployed bundle) {
        Optional<Bundle> found = installed(bundle);
        BundleRevision revision =
                found.map(one -> one.adapt(BundleRevision.class)).orElse(null);
        if (revision == null) {
            return false;
        }
        if (!digests.containsKey(revision) && BundleReplacer.hasContent(found.get(), store.jar(bundle.digest()))) {
            digests.put(revision, bundle.digest());
        }
        return bundle.digest().equals(digests.get(revision));
    }

    private void recordDigest(Bundle installed, Deployed bundle) {
        digests.put(installed.adapt(BundleRevision.class), bundle.digest());
    }

    @Override
    public synchronized void revive(Deployed bundle) throws AdministrationException, InterruptedException {
        if (!isInstalled(bundle)) {
            return;
        }
        Bundle present = installed(bundle).orElseThrow();
        try {
            if (replacer.parts(present).hasFailure()) {
                replacer.stop(present, Bundle.STOP_TRANSIENT);
            }
            replacer.start(present, 0);
        } catch (BundleException e) {
            throw new AdministrationException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public BundleParts parts(Deployed bundle) throws InterruptedException {
        Optional<Bundle> found = installed(bundle);
        return found.isPresent() ? replacer.parts(found.get()) : BundleParts.NONE;
    }

    @Override
    public Map<String, String> run(List<Deployed> wanted) throws InterruptedException {
        return run(wanted, false);
    }

    @Override
    public Map<String, String> revert(List<Deployed> wanted) throws InterruptedException {
        return run(wanted, true);
    }

    /** At the node's start, the engine's thread calls this too. */
    private synchronized Map<String, String> run(List<Deployed> wanted, boolean reverts) throws InterruptedException {
        Map<String, String> problems = new HashMap<>();
        List<Bundle> toRemove = new ArrayList<>(deployed());
        wanted.forEach(bundle -> installed(bundle).ifPresent(toRemove::remove));
        List<Deployed> toUpdate = wanted.stream()
                .filter(bundle -> installed(bundle).isPresent() && !isInstalled(bundle))
                .toList();
        uninstall(toRemove, problems);
        // Install all bundles before starting any, so that each can resolve its imports.
        Set<Bundle> starting = new TreeSet<>(install(
                wanted.stream().filter(bundle -> installed(bundle).isEmpty()).toList(), problems));
        replacer.refresh(toRemove);
        // A node that was down may have missed updates that depend on each other.
        if (toUpdate.size() < 2 || update(toUpdate, reverts).isPresent()) {
            for (Deployed bundle : toUpdate) {
                update(List.of(bundle), reverts).ifPresent(problem -> problems.put(bundle.name(), problem));
            }
        }
        toUpdate.stream()
                .filter(this::isInstalled)
                .forEach(bundle -> installed(bundle).ifPresent(starting::add));
        missingDependency.removeIf(bundle -> bundle.getState() == Bundle.UNINSTALLED);
        // A bundle that an administrator has stopped on this node stays stopped.
        Stream.concat(deployed().stream(), missingDependency.stream())
                .filter(FrameworkBundles::isPersistentlyStarted)
                .forEach(starting::add);
        for (Bundle bundle : starting) {
            try {
                // Even for a running bundle, a start takes a thread and rewrites a file in the framework's cache.
                if (bundle.getState() == Bundle.ACTIVE && isPersistentlyStarted(bundle)) {
                    replacer.requireWorking(bundle);
                } else {
                    replacer.start(bundle, 0);
                }
            } catch (BundleException e) {
                problems.putIfAbsent(bundle.getSymbolicName(), String.valueOf(e.getMessage()));
            }
        }
        missingDependency.removeIf(bundle -> bundle.getState() == Bundle.ACTIVE);
        return problems;
    }

    private static boolean isPersistentlyStarted(Bundle bundle) {
        return bundle.adapt(BundleStartLevel.class).isPersistentlyStarted();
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
    private BundleJar admit(Deployed bundle) throws AdministrationException, IOException {
        if (!store.has(bundle.digest())) {
            throw new AdministrationException("its jar is missing or damaged");
        }
        String problem = signatures.apply(store.jar(bundle.digest()).toString());
        if (!problem.isEmpty()) {
            throw new AdministrationException(problem);
        }
        for (Bundle other : replacer.named(bundle.name())) {
            // A provider takes over from a local version, which a new node needs in order to join the ring.
            boolean isNewer = other.getVersion().compareTo(Version.parseVersion(bundle.version())) > 0;
            if (!isDeployed(other) && (isNewer || !BundleReplacer.isProvider(other))) {
                throw new AdministrationException("the node already has a local bundle with this name"
                        + (isNewer ? " and a higher version" : "") + ", from " + other.getLocation());
            }
        }
        return replacer.read(store.jar(bundle.digest()));
    }

    private void uninstall(List<Bundle> toRemove, Map<String, String> problems) {
        replacer.withUsers(toRemove).stream()
                .filter(bundle -> bundle.getState() == Bundle.ACTIVE)
                .forEach(missingDependency::add);
        for (Bundle bundle : toRemove) {
            try {
                replacer.uninstall(bundle);
            } catch (BundleException e) {
                problems.put(bundle.getSymbolicName(), "it cannot be removed: " + e.getMessage());
            }
        }
    }

    private List<Bundle> install(List<Deployed> toInstall, Map<String, String> problems) {
        List<Bundle> installed = new ArrayList<>();
        for (Deployed bundle : toInstall) {
            try (BundleJar jar = admit(bundle)) {
                Bundle added = replacer.install(SCHEME + bundle.name(), jar);
                recordDigest(added, bundle);
                installed.add(added);
            } catch (AdministrationException e) {
                problems.put(bundle.name(), e.reason());
            } catch (BundleException | IOException e) {
                problems.put(bundle.name(), "it cannot be installed: " + e.getMessage());
            }
        }
        return installed;
    }

    /** Updates installed bundles together, and returns why that has failed. */
    private Optional<String> update(List<Deployed> bundles, boolean reverts) throws InterruptedException {
        Map<Bundle, BundleJar> jars = new TreeMap<>();
        isUpdating = true;
        try {
            for (Deployed bundle : bundles) {
                jars.put(installed(bundle).orElseThrow(), admit(bundle));
            }
            if (reverts) {
                replacer.revert(jars);
            } else {
                replacer.update(jars, true);
            }
            for (Deployed bundle : bundles) {
                recordDigest(installed(bundle).orElseThrow(), bundle);
            }
            return Optional.empty();
        } catch (AdministrationException e) {
            return Optional.of(e.reason());
        } catch (BundleException | IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } finally {
            isUpdating = false;
            jars.values().forEach(BundleJar::close);
        }
    }
}
