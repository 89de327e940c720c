package carousel.launcher;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when a node that has started without the optimising compiler comes to need it. It repeats the two checks
 * that made that choice, {@link PacketFeatures} and {@code bin/compiler-need.sh}, whenever one of their inputs has changed.
 */
final class CompilerAdvice {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    private final Path home;
    private final Path configuration;
    private final List<Path> bundleDirectories;

    // Guarded by this.
    private List<Long> checkedVersions;
    private Optional<String> reason = Optional.empty();

    CompilerAdvice(NodeSettings settings) {
        home = settings.home();
        configuration = Objects.requireNonNullElse(
                settings.configuration(), settings.etc().resolve("corosync.conf"));
        // File Install watches the settings directory too, and the administration service stores shared bundles.
        bundleDirectories =
                List.of(settings.deploy(), settings.etc(), settings.state().resolve("administration"));
        checkedVersions = versions(configuration, bundleDirectories);
    }

    /**
     * Registers a {@link Supplier} with the property {@code carousel.compiler-advice}, if the choice was automatic. It
     * reads the disk, and returns a clause that says what needs the optimising compiler.
     */
    static void register(BundleContext context, NodeSettings settings) {
        if (!"quick".equals(System.getProperty("carousel.compiler.chosen"))) {
            return;
        }
        CompilerAdvice files = new CompilerAdvice(settings);
        Supplier<Optional<String>> advice = () -> files.reasonToOptimise().or(() -> missingLibcrypto(context));
        context.registerService(
                Supplier.class, advice, FrameworkUtil.asDictionary(Map.of("carousel.compiler-advice", true)));
    }

    /** Returns what in the node's files needs the optimising compiler, as a clause. Reads the disk. */
    synchronized Optional<String> reasonToOptimise() {
        List<Long> versions = versions(configuration, bundleDirectories);
        if (!versions.equals(checkedVersions)) {
            try {
                reason = findReason();
                checkedVersions = versions;
            } catch (IOException | OutOfMemoryError e) {
                LOGGER.debug("Cannot check the choice of compilers. The next check tries again.", e);
            }
        }
        return reason;
    }

    private static List<Long> versions(Path configuration, List<Path> directories) {
        File file = configuration.toFile();
        List<Long> versions = new ArrayList<>(List.of(file.lastModified(), file.length()));
        directories.forEach(directory -> versions.add(directory.toFile().lastModified()));
        return versions;
    }

    private Optional<String> findReason() throws IOException {
        Optional<String> feature =
                Files.exists(configuration) ? PacketFeatures.firstIn(configuration) : Optional.empty();
        return feature.isPresent()
                ? Optional.of("corosync.conf uses " + feature.get())
                : Optional.of(runScript()).filter(text -> !text.isEmpty());
    }

    private String runScript() throws IOException {
        List<String> command = new ArrayList<>(
                List.of("/bin/sh", home.resolve("bin/compiler-need.sh").toString(), home.toString()));
        bundleDirectories.forEach(directory -> command.add(directory.toString()));
        Process script = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (InputStream output = script.getInputStream()) {
            return new String(output.readAllBytes(), StandardCharsets.UTF_8).strip();
        } finally {
            script.destroy();
        }
    }

    private static Optional<String> missingLibcrypto(BundleContext context) {
        ServiceReference<?>[] providers;
        try {
            providers = context.getAllServiceReferences("carousel.api.crypto.CryptoProvider", null);
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
        if (providers == null) {
            return Optional.empty();
        }
        for (ServiceReference<?> provider : providers) {
            Bundle bundle = provider.getBundle();
            if (bundle != null && "carousel.crypto.libcrypto".equals(bundle.getSymbolicName())) {
                return Optional.empty();
            }
        }
        return Optional.of("only crypto providers in Java are available");
    }
}
