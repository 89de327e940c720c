package carousel.replacement;

import carousel.api.internal.ProviderTrials;
import carousel.common.lifecycle.TimedCall;
import carousel.text.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs, updates and removes bundles so that a faulty jar leaves the previous version running. It keeps no state, and
 * its methods block. The message of each exception is a clause that states the reason.
 */
public final class BundleReplacer {
    /** The beginning of the location of a bundle that {@code carousel deploy} has installed. */
    public static final String CLUSTER_SCHEME = "cluster:";

    private static final long POLL_MILLIS = 100;

    /** The space for the framework's small files, and for what the log writes during a change. */
    private static final long SPACE_MARGIN_BYTES = 256 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    /** The framework's own context, which stays valid when the caller's bundle is updated. */
    private final BundleContext context;

    private final FrameworkWiring wiring;
    private final BundleHealth health;

    public BundleReplacer(BundleContext caller) {
        context = caller.getBundle(Constants.SYSTEM_BUNDLE_ID).getBundleContext();
        wiring = context.getBundle().adapt(FrameworkWiring.class);
        health = new BundleHealth(context);
    }

    /** Returns whether this class has installed a bundle for its own purposes. */
    public static boolean isCopy(Bundle bundle) {
        return isSpare(bundle) || bundle.getLocation().startsWith(TrialResolution.SCHEME);
    }

    static boolean isSpare(Bundle bundle) {
        return bundle.getLocation().startsWith(ProviderTrials.SPARE_SCHEME);
    }

    public static boolean isOfDistribution(Bundle bundle) {
        return bundle.getLocation().startsWith("reference:");
    }

    public static boolean isFragment(Bundle bundle) {
        return bundle.getHeaders().get(Constants.FRAGMENT_HOST) != null;
    }

    /** Returns whether a bundle provides a transport, encryption or compression. Carousel's own may start on demand. */
    public static boolean isProvider(Bundle bundle) {
        return BundleHealth.hasProviders(bundle)
                || String.valueOf(bundle.getSymbolicName()).matches("carousel\\.(transport|crypto|compression)\\..*");
    }

    /** Returns whether some thread is replacing a bundle, and will start it itself. */
    public boolean isChanging(Bundle bundle) {
        return VersionIsolation.isOpen(context, names -> names.contains(String.valueOf(bundle.getSymbolicName())));
    }

    /** Blocks until no thread is replacing a bundle. */
    public void awaitIdle() throws InterruptedException {
        while (VersionIsolation.isOpen(context, names -> true)) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Returns the installed versions of a bundle, without copies. */
    public List<Bundle> named(String name) {
        return Stream.of(context.getBundles())
                .filter(bundle -> name.equals(bundle.getSymbolicName()) && !isCopy(bundle))
                .toList();
    }

    /** Reads a jar or a directory, and throws unless it is a whole bundle. */
    public BundleJar read(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            return BundleJar.pack(directory(), file);
        }
        try (InputStream content = Files.newInputStream(file)) {
            return BundleJar.read(directory(), content);
        }
    }

    /** Reads a jar from a URL or from a bundle's location, and throws unless it is a whole bundle. */
    public BundleJar read(String location) throws IOException {
        try {
            URI source = URI.create(location.replaceFirst("^reference:", "").replace(" ", "%20"));
            if ("file".equals(source.getScheme())
                    && source.getPath() != null
                    && Files.isDirectory(Path.of(source.getPath()))) {
                return read(Path.of(source.getPath()));
            }
            try (InputStream content = source.toURL().openStream()) {
                return BundleJar.read(directory(), content);
            }
        } catch (IllegalArgumentException e) {
            throw new IOException(location + " is not a URL", e);
        }
    }

    BundleJar contentOf(Bundle bundle) throws IOException {
        return BundleJar.of(directory(), bundle);
    }

    private Path directory() throws IOException {
        return Files.createDirectories(context.getDataFile("replacement").toPath());
    }

    /** Returns whether a bundle has the content of a jar. */
    public boolean hasContent(Bundle bundle, BundleJar jar) throws IOException {
        try (BundleJar content = contentOf(bundle)) {
            return content.hasContentOf(jar);
        }
    }

    /** Returns whether a bundle has the content of a file that can be read. It needs no disk space. */
    public static boolean hasContent(Bundle bundle, Path file) {
        try {
            return BundleJar.isContentOf(bundle, file);
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether a jar has the content with which the distribution has shipped a bundle. */
    public boolean isShipped(Bundle bundle, BundleJar jar) {
        try (BundleJar shipped = read(bundle.getLocation())) {
            return shipped.hasContentOf(jar);
        } catch (IOException e) {
            return false; // An upgrade has removed the file.
        }
    }

    /** Throws unless a jar would resolve in place of its earlier version. Runs none of its code. */
    public void check(BundleJar jar) throws BundleException, IOException {
        ServiceRegistration<?> isolation = VersionIsolation.open(context, Set.of(jar.name()));
        try {
            requireSpace(List.of(jar));
            TrialResolution.check(context, wiring, List.of(jar));
        } finally {
            isolation.unregister();
        }
    }

    /**
     * Throws a {@link BundleException#DUPLICATE_BUNDLE_ERROR} unless a jar may be added to the installed bundles of its
     * name. A provider may, because it takes over from them. A library may if it has another version.
     */
    public void requireNoDuplicate(BundleJar jar) throws BundleException {
        List<Bundle> others = named(jar.name());
        if (others.stream().anyMatch(BundleReplacer::isProvider)) {
            return;
        }
        for (Bundle other : others) {
            String present = "the node already has the bundle " + jar.name() + " " + other.getVersion();
            if (!jar.isLibrary() || !isLibrary(other)) {
                throw new BundleException(
                        present + " from " + other.getLocation()
                                + ", and only one version may run; update or remove that bundle instead",
                        BundleException.DUPLICATE_BUNDLE_ERROR);
            }
            if (other.getVersion().equals(jar.version())) {
                throw new BundleException(
                        present + ", so it needs another version", BundleException.DUPLICATE_BUNDLE_ERROR);
            }
        }
    }

    private static boolean isLibrary(Bundle bundle) {
        return bundle.getHeaders().get(Constants.BUNDLE_ACTIVATOR) == null
                && bundle.getHeaders().get(Components.HEADER) == null;
    }

    /** Installs a jar without starting it, unless {@link #requireNoDuplicate} rejects it. */
    public Bundle install(String location, BundleJar jar) throws BundleException, IOException {
        requireNoDuplicate(jar);
        boolean isProvider = named(jar.name()).stream().anyMatch(BundleReplacer::isProvider);
        requireSpace(List.of(jar));
        ServiceRegistration<?> isolation = VersionIsolation.open(context, Set.of(jar.name()));
        try (InputStream content = Files.newInputStream(jar.file())) {
            Bundle bundle = context.installBundle(location, content);
            if (isProvider) {
                wiring.resolveBundles(List.of(bundle)); // A singleton would not resolve later.
            }
            return bundle;
        } finally {
            isolation.unregister();
        }
    }

    /**
     * Starts a bundle, and throws if a component, service or provider fails. The bundle may wait for something.
     * If one of its services has the id of another service, the bundle is stopped again, and the exception has the type
     * {@link BundleException#DUPLICATE_BUNDLE_ERROR}. Otherwise it could take the id whenever the owner restarts.
     *
     * @param options those of {@link Bundle#start(int)}
     */
    public void start(Bundle bundle, int options) throws BundleException, InterruptedException {
        boolean wasActive = bundle.getState() == Bundle.ACTIVE;
        activate(bundle, options);
        Optional<String> conflict = parts(bundle).idConflict();
        if (conflict.isPresent() && !wasActive) {
            suspend(bundle);
            throw new BundleException(conflict.get(), BundleException.DUPLICATE_BUNDLE_ERROR);
        }
        requireWorking(bundle);
        if (!wasActive) {
            logStart(bundle);
        }
    }

    void activate(Bundle bundle, int options) throws BundleException {
        // A start that has to resolve the bundle fails if another thread resolves at the same time.
        TrialResolution.resolve(wiring, bundle);
        try (TimedCall call = TimedCall.start(context, bundle)) {
            try {
                bundle.start(options);
            } catch (BundleException e) {
                if (bundle.getState() == Bundle.INSTALLED) {
                    throw new BundleException(
                            TrialResolution.unresolvedReason(wiring, bundle), BundleException.RESOLVE_ERROR);
                }
                if (!call.hasTimedOut()) {
                    throw new BundleException("it failed to start: " + rootCause(e));
                }
            }
            if (call.hasTimedOut()) {
                // A failed component keeps its service, and each use or removal of that service activates it again.
                // This call has no time left, so it interrupts such an attempt immediately.
                Thread.interrupted();
                bundle.stop(Bundle.STOP_TRANSIENT);
                throw new BundleException("it did not start within " + TimedCall.START_SECONDS + " s");
            }
        }
    }

    static String rootCause(Throwable failure) {
        return failure.getCause() == null ? failure.toString() : rootCause(failure.getCause());
    }

    /**
     * Stops a bundle, and interrupts it if it hangs.
     *
     * @param options those of {@link Bundle#stop(int)}
     */
    public void stop(Bundle bundle, int options) throws BundleException {
        TimedCall call = TimedCall.stop(context, bundle);
        try (call) {
            bundle.stop(options);
        }
    }

    /** Stops a bundle for a moment. A bundle whose activator throws has stopped nevertheless. */
    void suspend(Bundle bundle) throws BundleException {
        try {
            stop(bundle, Bundle.STOP_TRANSIENT);
        } catch (BundleException e) {
            if (bundle.getState() != Bundle.RESOLVED) {
                throw e;
            }
        }
    }

    /** Throws if a component, service or provider of an active bundle has failed. */
    public void requireWorking(Bundle bundle) throws BundleException, InterruptedException {
        requireWorking(bundle, BundleParts.NONE);
    }

    /** @param earlier the parts of the version that the bundle replaces */
    void requireWorking(Bundle bundle, BundleParts earlier) throws BundleException, InterruptedException {
        if (bundle.getState() != Bundle.ACTIVE) {
            return; // It waits for its start level or its first use.
        }
        Optional<String> failure = health.partFailure(bundle, earlier);
        if (failure.isEmpty()) {
            failure = health.takeoverFailure(bundle, predecessors(bundle));
        }
        if (failure.isPresent()) {
            throw new BundleException(failure.get());
        }
    }

    /** The framework calls a bundle started even if it does nothing, so the log waits for the checks. */
    void logStart(Bundle bundle) throws InterruptedException {
        if (!isOfDistribution(bundle) && bundle.getState() == Bundle.ACTIVE) {
            String state = Printable.of(parts(bundle).summary());
            LOG.info("bundle {} {} {}", bundle.getSymbolicName(), bundle.getVersion(), state);
        }
    }

    /** Returns the state of an active bundle's components and cluster services. Do not call it on the event loop. */
    public BundleParts parts(Bundle bundle) throws InterruptedException {
        return health.parts(bundle);
    }

    /** Returns the state of an active bundle's components. It does not block. */
    public BundleParts components(Bundle bundle) {
        return health.components(bundle);
    }

    /** Returns the installed versions of a bundle from which its providers take over. */
    public List<Bundle> predecessors(Bundle bundle) {
        return Stream.of(context.getBundles())
                .filter(other -> TrialResolution.isOtherVersion(other, bundle))
                .filter(other -> {
                    int order = other.getVersion().compareTo(bundle.getVersion());
                    return isSpare(other) || order < 0 || (order == 0 && isOfDistribution(other));
                })
                .toList();
    }

    /**
     * Updates bundles together, which keep their ids, locations and data. If one fails, or no longer provides what it
     * did, all get their content back. An exception of the type {@link BundleException#RESOLVE_ERROR} means that a jar
     * does not resolve.
     *
     * @param rewires whether the bundles that use their packages change to the new versions, and must work with them
     */
    public void update(Map<Bundle, BundleJar> jars, boolean rewires)
            throws BundleException, IOException, InterruptedException {
        replace(jars, rewires ? BundleUpdate.Mode.REWIRE : BundleUpdate.Mode.KEEP_WIRES);
    }

    /** Undoes an earlier update. Unlike {@link #update}, it accepts a version that provides less than the present one. */
    public void revert(Map<Bundle, BundleJar> jars) throws BundleException, IOException, InterruptedException {
        replace(jars, BundleUpdate.Mode.REVERT);
    }

    private void replace(Map<Bundle, BundleJar> jars, BundleUpdate.Mode mode)
            throws BundleException, IOException, InterruptedException {
        for (Map.Entry<Bundle, BundleJar> change : jars.entrySet()) {
            if (!change.getValue().name().equals(change.getKey().getSymbolicName())) {
                requireNoDuplicate(change.getValue());
            }
        }
        Set<String> names = new HashSet<>();
        jars.forEach((bundle, jar) -> Collections.addAll(names, String.valueOf(bundle.getSymbolicName()), jar.name()));
        ServiceRegistration<?> isolation = VersionIsolation.open(context, names);
        try {
            if (jars.keySet().stream().anyMatch(bundle -> bundle.getState() != Bundle.INSTALLED)) {
                requireSpace(jars.values());
                TrialResolution.check(context, wiring, jars.values());
            }
            new BundleUpdate(this, context, health, jars, mode).run();
        } finally {
            isolation.unregister();
        }
    }

    /** Throws unless the framework's cache has space for these jars, and for the libraries that it unpacks from them. */
    void requireSpace(Collection<BundleJar> jars) throws IOException {
        long neededBytes = SPACE_MARGIN_BYTES;
        for (BundleJar jar : jars) {
            neededBytes += Files.size(jar.file())
                    * (jar.header(Constants.BUNDLE_CLASSPATH).contains(".jar") ? 2 : 1);
        }
        Path directory = directory();
        long freeBytes = directory.toFile().getUsableSpace();
        if (freeBytes < neededBytes) {
            throw new IOException("the disk of " + directory + " is nearly full: the change needs " + neededBytes / 1024
                    + " KiB more, and " + freeBytes / 1024 + " KiB are free");
        }
    }

    /** Removes a bundle and its spare copy. */
    public void uninstall(Bundle bundle) throws BundleException {
        Bundle spare = context.getBundle(spareLocation(bundle));
        if (spare != null) {
            remove(spare);
        }
        remove(bundle);
    }

    void remove(Bundle bundle) throws BundleException {
        TimedCall call = TimedCall.stop(context, bundle);
        try (call) {
            bundle.uninstall();
        }
    }

    static String spareLocation(Bundle bundle) {
        return ProviderTrials.SPARE_SCHEME + bundle.getBundleId();
    }

    /** Returns these bundles and all that depend on them. */
    public Collection<Bundle> withUsers(Collection<Bundle> bundles) {
        return wiring.getDependencyClosure(bundles);
    }

    /**
     * Rewires these bundles and their users. A bundle of the distribution that has picked up an optional package keeps
     * the old one, because its restart could take the node out of the ring. Only a fragment restarts its host.
     */
    public void refresh(Collection<Bundle> changed) throws InterruptedException {
        boolean hasFragment = changed.stream().anyMatch(BundleReplacer::isFragment);
        List<Bundle> refreshed = withUsers(changed).stream()
                .filter(bundle -> bundle.getState() != Bundle.UNINSTALLED
                        || wiring.getRemovalPendingBundles().contains(bundle))
                .filter(bundle ->
                        hasFragment || withUsers(List.of(bundle)).stream().noneMatch(BundleReplacer::isOfDistribution))
                .toList();
        if (!refreshed.isEmpty()) {
            refreshAll(refreshed);
        }
    }

    /**
     * Rewires these bundles and all their users. The framework would restart them on its own thread, which has no
     * timeout, so this method stops and starts the deployed ones itself.
     */
    public void refreshAll(Collection<Bundle> bundles) throws InterruptedException {
        List<Bundle> restarted = withUsers(bundles).stream()
                .filter(bundle -> bundle.getState() == Bundle.ACTIVE && bundle.getBundleId() != 0)
                .filter(bundle -> !isOfDistribution(bundle))
                // Only the framework knows whether it must restart such a bundle lazily.
                .filter(bundle -> bundle.getHeaders().get(Constants.BUNDLE_ACTIVATIONPOLICY) == null)
                .sorted()
                .toList();
        for (int index = restarted.size() - 1; index >= 0; index--) {
            try {
                suspend(restarted.get(index));
            } catch (BundleException e) {
                logRestartFailure(restarted.get(index), e);
            }
        }
        CountDownLatch done = new CountDownLatch(1);
        wiring.refreshBundles(bundles, event -> done.countDown());
        done.await();
        for (Bundle bundle : restarted) {
            try {
                activate(bundle, Bundle.START_TRANSIENT);
                logStart(bundle);
            } catch (BundleException | IllegalStateException e) {
                logRestartFailure(bundle, e);
            }
        }
    }

    static void logRestartFailure(Bundle bundle, Exception failure) {
        LOG.warn(
                "bundle {} {} was not restarted: {}",
                bundle.getSymbolicName(),
                bundle.getVersion(),
                Printable.of(String.valueOf(failure.getMessage())));
    }
}
