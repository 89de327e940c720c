package carousel.replacement;

import carousel.api.internal.ProviderTrials;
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

/**
 * Installs, updates and removes bundles so that a faulty jar leaves the previous version running. It keeps no state, and
 * its methods block. The message of each exception is a clause that states the reason.
 */
public final class BundleReplacer {
    private static final long POLL_MILLIS = 100;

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

    /** Throws unless a jar would resolve in place of its earlier version. Runs none of its code. */
    public void check(BundleJar jar) throws BundleException, IOException {
        ServiceRegistration<?> isolation = VersionIsolation.open(context, Set.of(jar.name()));
        try {
            TrialResolution.check(context, wiring, List.of(jar));
        } finally {
            isolation.unregister();
        }
    }

    /** Installs a jar without starting it. Only a provider may have the version of an installed bundle. */
    public Bundle install(String location, BundleJar jar) throws BundleException, IOException {
        boolean isProvider = named(jar.name()).stream().anyMatch(BundleReplacer::isProvider);
        for (Bundle other : named(jar.name())) {
            if (!isProvider && other.getVersion().equals(jar.version())) {
                throw new BundleException(
                        "the node already has the bundle " + jar.name() + " " + jar.version()
                                + ", so it needs another version",
                        BundleException.DUPLICATE_BUNDLE_ERROR);
            }
        }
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
     * Starts a bundle, and throws unless its components and providers work.
     *
     * @param options those of {@link Bundle#start(int)}
     */
    public void start(Bundle bundle, int options) throws BundleException, InterruptedException {
        activate(bundle, options);
        requireWorking(bundle, Set.of());
    }

    void activate(Bundle bundle, int options) throws BundleException {
        try {
            // A start that has to resolve the bundle fails if another thread resolves at the same time.
            TrialResolution.resolve(wiring, bundle);
            bundle.start(options);
        } catch (BundleException e) {
            throw bundle.getState() == Bundle.INSTALLED
                    ? new BundleException(
                            TrialResolution.unresolvedReason(wiring, bundle), BundleException.RESOLVE_ERROR)
                    : new BundleException("it failed to start: " + rootCause(e));
        } finally {
            Thread.interrupted(); // The node interrupts a start that hangs.
        }
    }

    private static String rootCause(Throwable failure) {
        if (failure.getCause() != null) {
            return rootCause(failure.getCause());
        }
        return failure instanceof InterruptedException ? "it hung and was interrupted" : failure.toString();
    }

    /** @param excused the components that had failed before the change */
    void requireWorking(Bundle bundle, Set<String> excused) throws BundleException, InterruptedException {
        if (bundle.getState() != Bundle.ACTIVE) {
            return; // It waits for its start level or its first use.
        }
        Map<String, String> components = health.componentFailures(bundle);
        components.keySet().removeAll(excused);
        Optional<String> failure = components.isEmpty()
                ? health.takeoverFailure(bundle, predecessors(bundle))
                : components.values().stream().findFirst();
        if (failure.isPresent()) {
            throw new BundleException(failure.get());
        }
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
     * Updates bundles together, which keep their ids, locations and data. If one fails, all get their content back. An
     * exception of the type {@link BundleException#RESOLVE_ERROR} means that a jar does not resolve.
     *
     * @param rewires whether the bundles that use their packages change to the new versions, and must work with them
     */
    public void update(Map<Bundle, BundleJar> jars, boolean rewires)
            throws BundleException, IOException, InterruptedException {
        Set<String> names = new HashSet<>();
        jars.forEach((bundle, jar) -> Collections.addAll(names, String.valueOf(bundle.getSymbolicName()), jar.name()));
        ServiceRegistration<?> isolation = VersionIsolation.open(context, names);
        try {
            if (jars.keySet().stream().anyMatch(bundle -> bundle.getState() != Bundle.INSTALLED)) {
                TrialResolution.check(context, wiring, jars.values());
            }
            new BundleUpdate(this, context, health, jars, rewires).run();
        } finally {
            isolation.unregister();
        }
    }

    /** Removes a bundle and its spare copy. */
    public void uninstall(Bundle bundle) throws BundleException {
        Bundle spare = context.getBundle(spareLocation(bundle));
        if (spare != null) {
            spare.uninstall();
        }
        bundle.uninstall();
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
            CountDownLatch done = new CountDownLatch(1);
            wiring.refreshBundles(refreshed, event -> done.countDown());
            done.await();
        }
    }
}
