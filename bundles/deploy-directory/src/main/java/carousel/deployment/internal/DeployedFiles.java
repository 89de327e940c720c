package carousel.deployment.internal;

import carousel.api.os.FileErrors;
import carousel.deployment.internal.FileStates.Event;
import carousel.deployment.internal.FileStates.State;
import carousel.replacement.BundleJar;
import carousel.replacement.BundleReplacer;
import carousel.text.Printable;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the node's bundles in step with the jars in the watched directories. {@link FileStates} lists the states of a
 * file and their transitions. Thread-safe; its methods block.
 */
final class DeployedFiles {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    private final BundleContext context;
    private final BundleReplacer replacer;
    private final UnaryOperator<String> signatures;
    private final WorkingJars working;
    private final UndeployedJars undeployed;
    private final FileStates states;

    /** The file that has taken over each replaced bundle of the distribution. */
    private final Map<Bundle, File> replacements = new HashMap<>();

    DeployedFiles(
            BundleContext context, UnaryOperator<String> signatures, WorkingJars working, UndeployedJars undeployed) {
        this.context = context;
        this.replacer = new BundleReplacer(context);
        this.signatures = signatures;
        this.working = working;
        this.undeployed = undeployed;
        this.states = new FileStates(working);
    }

    static String location(File file) {
        return file.toURI().toString();
    }

    /** Installs all files before it starts any, so that their order does not matter. */
    synchronized void foundAtStart(List<File> files) throws InterruptedException {
        working.retain(files);
        Set<File> absent = new TreeSet<>(files);
        absent.removeIf(file -> context.getBundle(location(file)) != null);
        // Of two files that exclude each other, the one that has run before wins, and then the higher version.
        Map<Boolean, List<File>> byHavingRun = files.stream()
                .sorted(Comparator.comparing(DeployedFiles::version).reversed().thenComparing(File::getPath))
                .collect(Collectors.partitioningBy(file -> working.copyOf(file).isPresent()));
        List<File> known = byHavingRun.getOrDefault(true, List.of());
        Set<File> failed = installAtStart(known);
        failed.retainAll(absent);
        for (File file : failed) {
            installWorkingCopy(file);
        }
        failed.addAll(installAtStart(byHavingRun.getOrDefault(false, List.of())));
        List<File> unstarted = states.files(State::isUnstarted).stream()
                .sorted(Comparator.comparing(file -> !known.contains(file)))
                .toList();
        for (File file : unstarted) {
            Optional<String> failure = start(file);
            if (failure.isPresent() && absent.contains(file) && !failed.contains(file) && installWorkingCopy(file)) {
                reject(file, failure.get());
                start(file);
            }
        }
        retryUnresolved();
        // The engine may be waiting for a transport of "carousel deploy" whose library is one of these files.
        startResolvable(location -> location.startsWith(BundleReplacer.CLUSTER_SCHEME));
    }

    private static Version version(File file) {
        try (JarFile jar = new JarFile(file, false)) {
            Manifest manifest = jar.getManifest();
            return Version.parseVersion(
                    manifest == null ? null : manifest.getMainAttributes().getValue(Constants.BUNDLE_VERSION));
        } catch (IOException | IllegalArgumentException e) {
            return Version.emptyVersion; // The installation reports what is wrong with the file.
        }
    }

    /** Installs files in their order, and returns the rejected ones. */
    private Set<File> installAtStart(List<File> files) throws InterruptedException {
        Set<File> failed = new TreeSet<>();
        for (File file : files) {
            if (working.hasFailed(file)) {
                reject(file, "it has failed before; touch the file to try it again");
                failed.add(file);
            } else if (!install(file)) {
                failed.add(file);
            }
        }
        return failed;
    }

    synchronized void changed(File file) throws InterruptedException {
        if (!install(file) && states.of(file).isRetriable()) {
            updateTogether();
        }
        for (File next : states.files(State::isUnstarted)) {
            start(next);
        }
        retryUnresolved();
    }

    synchronized void deleted(File file) throws BundleException, IOException, InterruptedException {
        states.on(Event.DELETED, file);
        undeployed.forget(file);
        replacements.values().remove(file);
        try {
            Bundle bundle = context.getBundle(location(file));
            Optional<Path> copy = working.copyOf(file);
            if (bundle != null) {
                replacer.uninstall(bundle);
                replacer.refresh(List.of(bundle));
            } else if (copy.isPresent()) {
                restoreDistribution(copy.get());
            }
        } finally {
            working.forget(file);
        }
        retryUnresolved();
    }

    private void restoreDistribution(Path copy) throws BundleException, IOException, InterruptedException {
        try (BundleJar deleted = replacer.read(copy)) {
            for (Bundle bundle : replacer.named(deleted.name())) {
                if (BundleReplacer.isOfDistribution(bundle)
                        && replacer.hasContent(bundle, deleted)
                        && !replacer.isShipped(bundle, deleted)) {
                    try (BundleJar original = replacer.read(bundle.getLocation())) {
                        replacer.revert(Map.of(bundle, original));
                    }
                }
            }
        }
    }

    /** Deploys the files and starts the bundles that have lacked another bundle. */
    synchronized void retryUnresolved() throws InterruptedException {
        for (File file : states.files(State::isWaiting)) {
            if (file.exists() && install(file) && states.of(file).isUnstarted()) {
                start(file);
            }
        }
        startResolvable(this::isOfFile);
    }

    /** Removes the bundles whose service has the id of another service, which shows only when the node has both. */
    synchronized void rejectIdConflicts() throws InterruptedException {
        for (Bundle bundle : context.getBundles()) {
            Optional<String> conflict =
                    isOfFile(bundle.getLocation()) ? replacer.parts(bundle).idConflict() : Optional.empty();
            if (conflict.isPresent()) {
                File file = new File(URI.create(bundle.getLocation()));
                // The next start must not fall back to the copy.
                working.forget(file);
                giveWay(file, bundle, conflict.get());
            }
        }
    }

    private boolean isOfFile(String location) {
        try {
            File file = new File(URI.create(location));
            return states.of(file).isUnstarted() || working.copyOf(file).isPresent();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private void startResolvable(Predicate<String> locations) throws InterruptedException {
        FrameworkWiring wiring = context.getBundle(0).adapt(FrameworkWiring.class);
        List<Bundle> unresolved = Stream.of(context.getBundles())
                .filter(bundle -> bundle.getState() == Bundle.INSTALLED && locations.test(bundle.getLocation()))
                .filter(bundle -> bundle.adapt(BundleStartLevel.class).isPersistentlyStarted())
                .toList();
        for (Bundle bundle : unresolved) {
            if (!replacer.isChanging(bundle) && wiring.resolveBundles(List.of(bundle))) {
                Optional<File> own = states.files(State::isUnstarted).stream()
                        .filter(file -> location(file).equals(bundle.getLocation()))
                        .findAny();
                if (own.isPresent()) {
                    start(own.get());
                } else {
                    start(bundle);
                }
            }
        }
    }

    /** Installs or updates the bundle of a file, and returns whether that has succeeded. */
    private boolean install(File file) throws InterruptedException {
        states.on(Event.TRIED, file);
        try (BundleJar jar = read(file.toPath())) {
            Bundle bundle = target(file, jar);
            if (bundle == null) {
                bundle = installNew(file, jar);
            } else if (needsRestart(file, bundle) || !replacer.hasContent(bundle, jar)) {
                states.on(Event.UPDATE_BEGUN, file);
                replacer.update(Map.of(bundle, jar), true);
                updated(file, bundle, jar);
            } else if (BundleReplacer.isOfDistribution(bundle)) {
                working.keep(file, jar);
            }
            if (BundleReplacer.isOfDistribution(bundle)) {
                replacements.put(bundle, file);
            }
            undeployed.deployed(file, bundle);
            replacer.refresh(NewWires.to(bundle, context));
            return true;
        } catch (BundleException e) {
            boolean isBlocked = e.getType() == BundleException.RESOLVE_ERROR
                    || e.getType() == BundleException.DUPLICATE_BUNDLE_ERROR;
            states.on(isBlocked ? Event.BLOCKED : Event.FAILED, file);
            reject(file, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            states.on(Event.UNREADABLE, file);
            reject(file, FileErrors.reason(e));
        }
        return false;
    }

    /** A file restarts its bundle if it is newer or the bundle has failed, unless the bundle is a part of the node. */
    private boolean needsRestart(File file, Bundle bundle) throws InterruptedException {
        return !BundleReplacer.isOfDistribution(bundle)
                && (file.lastModified() > bundle.getLastModified()
                        || replacer.parts(bundle).hasFailure());
    }

    private void updated(File file, Bundle bundle, BundleJar jar) {
        boolean isRunning = (bundle.getState() & (Bundle.ACTIVE | Bundle.STARTING)) != 0;
        if (BundleReplacer.isOfDistribution(bundle)) {
            LOGGER.info("bundle {} {} from {} replaces the distribution's", jar.name(), jar.version(), file);
        } else if (!isRunning && bundle.adapt(BundleStartLevel.class).isPersistentlyStarted()) {
            states.on(Event.UPDATED_WITHOUT_START, file);
            return;
        }
        working.keep(file, jar);
    }

    /** Updates the rejected files at once, because a library and its user may each need the other's new version. */
    private void updateTogether() throws InterruptedException {
        Map<Bundle, File> files = new TreeMap<>();
        states.files(State::isRetriable)
                .forEach(file -> Optional.ofNullable(context.getBundle(location(file)))
                        .ifPresent(bundle -> files.put(bundle, file)));
        Set<Bundle> related = new HashSet<>();
        for (Bundle bundle : files.keySet()) {
            List<Bundle> users = replacer.withUsers(List.of(bundle)).stream()
                    .filter(files::containsKey)
                    .toList();
            if (users.size() > 1) {
                related.addAll(users);
            }
        }
        files.keySet().retainAll(related);
        Map<Bundle, BundleJar> jars = new TreeMap<>();
        try {
            for (Map.Entry<Bundle, File> file : files.entrySet()) {
                jars.put(file.getKey(), read(file.getValue().toPath()));
            }
            replacer.update(jars, true);
            files.forEach((bundle, file) -> {
                updated(file, bundle, Objects.requireNonNull(jars.get(bundle)));
                undeployed.deployed(file, bundle);
                states.on(Event.UPDATED_TOGETHER, file);
            });
        } catch (BundleException | IOException e) {
            LOGGER.info(
                    "The files {} do not work together either: {}",
                    files.values(),
                    Printable.of(String.valueOf(e.getMessage())));
        } finally {
            jars.values().forEach(BundleJar::close);
        }
    }

    /**
     * Returns the bundle that a file updates: its own, or the distribution's version unless that is newer. A provider
     * or a library is installed next to the distribution's instead. The bundle that runs this code is never replaced.
     */
    private @Nullable Bundle target(File file, BundleJar jar) {
        Bundle own = context.getBundle(location(file));
        if (own != null || jar.isLibrary()) {
            return own;
        }
        return replacer.named(jar.name()).stream()
                .filter(bundle -> BundleReplacer.isOfDistribution(bundle) && !BundleReplacer.isProvider(bundle))
                .filter(bundle -> replacements.getOrDefault(bundle, file).equals(file))
                .filter(bundle -> !bundle.equals(context.getBundle())
                        && replacer.withUsers(List.of(bundle)).size() == 1)
                .filter(bundle -> shippedVersion(bundle).compareTo(jar.version()) <= 0)
                .findFirst()
                .orElse(null);
    }

    private Version shippedVersion(Bundle bundle) {
        try (BundleJar shipped = replacer.read(bundle.getLocation())) {
            return shipped.version();
        } catch (IOException e) {
            return bundle.getVersion(); // An upgrade has removed the file.
        }
    }

    private Bundle installNew(File file, BundleJar jar) throws BundleException, IOException {
        Bundle bundle = replacer.install(location(file), jar);
        String level = context.getProperty("felix.fileinstall.start.level");
        if (level != null && level.matches("[1-9][0-9]{0,8}")) {
            bundle.adapt(BundleStartLevel.class).setStartLevel(Integer.parseInt(level));
        }
        if (BundleReplacer.isFragment(bundle)) {
            working.keep(file, jar);
        } else if (isOn("felix.fileinstall.bundles.new.start")) {
            states.on(Event.INSTALLED, file);
        }
        return bundle;
    }

    /** Returns whether the file's last working version was not installed yet, and is now. */
    private boolean installWorkingCopy(File file) throws InterruptedException {
        Optional<Path> copy = working.copyOf(file);
        if (copy.isEmpty()) {
            return false;
        }
        try (BundleJar jar = read(copy.get())) {
            Bundle bundle = target(file, jar);
            if (bundle == null) {
                installNew(file, jar);
            } else if (replacer.hasContent(bundle, jar)) {
                return false;
            } else {
                if (bundle.getState() == Bundle.INSTALLED) {
                    states.on(Event.REVERTED_UNRESOLVED, file);
                }
                replacer.revert(Map.of(bundle, jar));
                if (BundleReplacer.isOfDistribution(bundle)) {
                    replacements.put(bundle, file);
                }
            }
            LOGGER.warn("The node uses {} {}, the last version of {} that worked", jar.name(), jar.version(), file);
            return true;
        } catch (BundleException | IOException e) {
            LOGGER.error(
                    "The last version of {} that worked cannot be installed: {}",
                    file,
                    Printable.of(String.valueOf(e.getMessage())));
            return false;
        }
    }

    /**
     * Starts the bundle of a file, and returns why it has failed. A failed provider gives way to its predecessor, and a
     * service to the owner of its id.
     */
    private Optional<String> start(File file) throws InterruptedException {
        Bundle bundle = context.getBundle(location(file));
        if (bundle == null) {
            states.on(Event.START_ENDED, file);
            return Optional.empty();
        }
        Optional<BundleException> error = start(bundle);
        Optional<String> failure = error.map(DeployedFiles::reason);
        if (failure.isEmpty() || bundle.getState() == Bundle.ACTIVE) {
            states.on(Event.START_ENDED, file);
        }
        if (failure.isEmpty()) {
            keepIfRunning(file, bundle);
        } else if (error.orElseThrow().getType() == BundleException.DUPLICATE_BUNDLE_ERROR
                || (bundle.getState() != Bundle.INSTALLED
                        && replacer.predecessors(bundle).stream().anyMatch(BundleReplacer::isProvider))) {
            giveWay(file, bundle, failure.get());
        }
        return failure;
    }

    private void giveWay(File file, Bundle bundle, String reason) throws InterruptedException {
        try {
            states.on(Event.GAVE_WAY, file);
            replacer.uninstall(bundle);
            reject(file, reason);
        } catch (BundleException e) {
            LOGGER.error("The failed bundle of {} cannot be removed", file, e);
        }
    }

    private void keepIfRunning(File file, Bundle bundle) {
        try (BundleJar jar = replacer.read(file.toPath())) {
            if (replacer.hasContent(bundle, jar)) {
                working.keep(file, jar);
            }
        } catch (IOException e) {
            LOGGER.debug("{} is not the version that runs", file, e);
        }
    }

    private Optional<BundleException> start(Bundle bundle) throws InterruptedException {
        try {
            replacer.start(
                    bundle,
                    isOn("felix.fileinstall.bundles.startActivationPolicy") ? Bundle.START_ACTIVATION_POLICY : 0);
            return Optional.empty();
        } catch (BundleException e) {
            LOGGER.warn("bundle {} {} does not work: {}", bundle.getSymbolicName(), bundle.getVersion(), reason(e));
            return Optional.of(e);
        }
    }

    private static String reason(BundleException failure) {
        return Printable.of(String.valueOf(failure.getMessage()));
    }

    private boolean isOn(String property) {
        return Boolean.parseBoolean(Objects.requireNonNullElse(context.getProperty(property), "true"));
    }

    private BundleJar read(Path file) throws IOException {
        BundleJar jar = replacer.read(file);
        // The copy is what runs. The check of the file itself lets the launcher watch its certificate's expiry.
        String problem = signatures.apply(jar.file().toString());
        if (problem.isEmpty() && Files.isRegularFile(file)) {
            problem = signatures.apply(file.toString());
        }
        if (!problem.isEmpty()) {
            jar.close();
            throw new IOException(problem);
        }
        return jar;
    }

    private void reject(File file, String reason) {
        if (undeployed.rejected(file, reason)) {
            LOGGER.error("{} is not deployed: {}", file, Printable.of(reason));
        }
    }
}
