package carousel.launcher;

import carousel.launcher.archive.SharedClasses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleRevision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Installs the bundles of a distribution, each at its start level. */
final class BundleInstaller {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String DEFAULT_LEVEL = "20";
    private static final String LIST = "LIST";

    private final BundleContext context;
    private final SharedClasses shared;
    private final Properties startLevels;
    private final @Nullable Signatures signatures;
    private final StateDirectory state;
    private boolean complete = true;

    /**
     * @param signatures the trusted signers, or null to install jars without checking signatures
     * @param state the directory that holds the framework's bundle cache
     */
    BundleInstaller(
            BundleContext context,
            SharedClasses shared,
            Properties startLevels,
            @Nullable Signatures signatures,
            StateDirectory state) {
        this.context = context;
        this.shared = shared;
        this.startLevels = startLevels;
        this.signatures = signatures;
        this.state = state;
    }

    /**
     * Installs all jars in the directory and marks them for starting, unless they start on demand. A jar that is not a
     * bundle is logged and skipped, because the node may be able to run without it.
     *
     * @return the highest start level in use
     * @throws NodeFailure if the directory cannot be read, a start level is not a number, a required signature is
     *     missing, or the disk is full
     */
    int install(Path directory, OnDemandBundles onDemand) throws NodeFailure {
        int top = 1;
        List<Path> jars = jars(directory);
        logMissing(directory, jars);
        List<Bundle> bundles =
                new ArrayList<>(installAll(jars.stream().filter(Files::exists).toList()));
        // Resolving all bundles together is faster than resolving each when it starts.
        shared.resolve(context, bundles);
        complete = bundles.size() == jars.size();
        if (!complete) {
            skipUnresolved(bundles);
        }
        for (Bundle bundle : bundles) {
            int level = startLevel(bundle);
            top = Math.max(top, level);
            bundle.adapt(BundleStartLevel.class).setStartLevel(level);
            if (!isFragment(bundle)) {
                start(bundle, onDemand);
            }
        }
        return top;
    }

    /** Returns whether all bundles were installed. Failures have already been logged. */
    boolean isComplete() {
        return complete;
    }

    private static void logMissing(Path directory, List<Path> jars) {
        List<String> missing = jars.stream()
                .filter(jar -> !Files.exists(jar))
                .map(jar -> jar.getFileName().toString())
                .toList();
        if (!missing.isEmpty()) {
            LOGGER.error(
                    "{} {} missing: unpack the distribution again.",
                    directory.resolve(String.join(", ", missing)),
                    missing.size() == 1 ? "is" : "are");
        }
    }

    /** Removes from the list the bundles that depend on missing ones, and logs one warning for all of them. */
    private static void skipUnresolved(List<Bundle> bundles) {
        List<String> names = new ArrayList<>();
        bundles.removeIf(bundle -> {
            boolean unresolved = bundle.getState() == Bundle.INSTALLED && !isFragment(bundle);
            if (unresolved) {
                names.add(bundle.getSymbolicName());
            }
            return unresolved;
        });
        if (!names.isEmpty()) {
            LOGGER.warn(
                    "These bundles are not started because they depend on missing bundles: {}",
                    String.join(", ", names));
        }
    }

    /**
     * Returns the jars that the build listed, including missing ones. Unlisted jars are ignored: unpacking a new
     * distribution over an old one leaves the old bundles in place, and two engines would run.
     */
    static List<Path> jars(Path directory) throws NodeFailure {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> jars = files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
            Path list = directory.resolve(LIST);
            if (!Files.exists(list)) {
                return jars; // The distribution was assembled manually.
            }
            List<Path> listed = Files.readAllLines(list).stream()
                    .map(directory::resolve)
                    .sorted()
                    .toList();
            List<Path> others =
                    jars.stream().filter(jar -> !listed.contains(jar)).toList();
            if (!others.isEmpty()) {
                LOGGER.warn(
                        "{} contains jars that are not part of this distribution and are not started:"
                                + " {}. Delete them if an upgrade left them behind, or move them to the deploy"
                                + " directory.",
                        directory,
                        others.stream().map(jar -> jar.getFileName().toString()).collect(Collectors.joining(", ")));
            }
            return listed;
        } catch (IOException e) {
            throw new NodeFailure(
                    NodeFailure.STATE_DIRECTORY,
                    "the bundles in " + directory + " cannot be listed: " + NodeFailure.reason(e));
        }
    }

    /**
     * Fails if signatures are required and any jar lacks a valid one. The node does not start with only some bundles.
     */
    private void checkSignatures(List<Path> jars) throws NodeFailure {
        int rejected = 0;
        for (Path jar : jars) {
            String problem = signatures == null ? null : signatures.problem(jar);
            if (problem != null) {
                LOGGER.error("{} is not installed: {}", jar, problem);
                rejected++;
            }
        }
        if (rejected > 0) {
            throw new NodeFailure(
                    NodeFailure.OTHER,
                    rejected + " of " + jars.size() + " bundles are not signed as etc/framework.properties requires"
                            + " (carousel.signers.of=all)");
        }
    }

    /** Installs all bundles before any is started, so that each can resolve its imports. */
    private List<Bundle> installAll(List<Path> jars) throws NodeFailure {
        checkSignatures(jars);
        uninstallOthers(jars);
        List<Bundle> bundles = new ArrayList<>();
        for (Path jar : jars) {
            try {
                // If the bundle is already in the prebuilt framework cache, this returns it.
                Bundle bundle = context.installBundle(location(jar));
                if (bundle.getSymbolicName() == null) {
                    bundle.uninstall();
                    LOGGER.error("{} is not a bundle: its manifest has no Bundle-SymbolicName. Skipping it.", jar);
                } else {
                    bundles.add(bundle);
                }
            } catch (BundleException e) {
                String writeProblem = state.writeProblem();
                if (writeProblem != null) {
                    throw StateDirectory.unusable(state.path(), writeProblem);
                }
                LOGGER.error("{} cannot be installed: {}. Skipping it.", jar, reason(e));
            }
        }
        return bundles;
    }

    /**
     * Returns a reference location, so that the framework reads the jar in place instead of copying it to its cache.
     */
    private static String location(Path jar) {
        return "reference:" + jar.toUri();
    }

    /** Uninstalls bundles that are in the prebuilt framework cache but no longer in the distribution. */
    private void uninstallOthers(List<Path> jars) {
        Set<String> wanted = jars.stream().map(BundleInstaller::location).collect(Collectors.toSet());
        for (Bundle bundle : context.getBundles()) {
            if (bundle.getBundleId() != Constants.SYSTEM_BUNDLE_ID && !wanted.contains(bundle.getLocation())) {
                try {
                    bundle.uninstall();
                } catch (BundleException e) {
                    LOGGER.error("{} cannot be uninstalled: {}", bundle.getLocation(), reason(e));
                }
            }
        }
    }

    private int startLevel(Bundle bundle) throws NodeFailure {
        String defaultLevel = startLevels.getProperty("default", DEFAULT_LEVEL);
        String level = startLevels.getProperty(bundle.getSymbolicName(), defaultLevel);
        try {
            return Integer.parseUnsignedInt(level.strip());
        } catch (NumberFormatException e) {
            throw new NodeFailure(
                    NodeFailure.OTHER,
                    "start-levels.properties: the level of " + bundle.getSymbolicName() + " is not a number: " + level);
        }
    }

    private static boolean isFragment(Bundle bundle) {
        return (bundle.adapt(BundleRevision.class).getTypes() & BundleRevision.TYPE_FRAGMENT) != 0;
    }

    private void start(Bundle bundle, OnDemandBundles onDemand) {
        try {
            if (onDemand.postpone(bundle)) {
                return;
            }
            // The framework does not see when a shared class is loaded, so lazy activation would never happen.
            bundle.start(shared.isShared(bundle) ? 0 : Bundle.START_ACTIVATION_POLICY);
        } catch (BundleException e) {
            LOGGER.error("bundle {} cannot be started: {}", bundle.getSymbolicName(), reason(e));
        }
    }

    /** Describes the root cause, which the framework wraps several times. */
    static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String text = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        return cause instanceof BundleException || cause instanceof IOException
                ? text
                : cause.getClass().getSimpleName() + ": " + text;
    }
}
