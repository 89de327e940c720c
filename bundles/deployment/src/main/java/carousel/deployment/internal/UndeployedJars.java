package carousel.deployment.internal;

import carousel.api.diagnosis.Problem;
import carousel.text.Printable;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;

/** Remembers the jars that FileInstall has seen, and reports those that have not become a bundle. Thread-safe. */
final class UndeployedJars {
    /** An installation takes milliseconds, unless another bundle hangs in its start. */
    private static final long INSTALLATION_NANOS = StartWatch.TIMEOUT_NANOS + TimeUnit.SECONDS.toNanos(5);

    /** @param identity the symbolic name and the version in the manifest; empty for a rejected jar */
    private record Seen(long modifiedMillis, @Nullable String rejection, String identity, long seenNanos) {}

    private final Map<File, Seen> jars = new ConcurrentSkipListMap<>();
    private final LongSupplier clockNanos;

    UndeployedJars(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    /** Records a new or changed jar, with the reason for its rejection or null. */
    void checked(File jar, @Nullable String rejection) {
        jars.put(
                jar,
                new Seen(
                        jar.lastModified(), rejection, rejection == null ? identity(jar) : "", clockNanos.getAsLong()));
    }

    private static String identity(File file) {
        try (JarFile jar = new JarFile(file, false)) {
            Attributes headers = jar.getManifest().getMainAttributes();
            return headers.getValue(Constants.BUNDLE_SYMBOLICNAME)
                            .replaceFirst(";.*", "")
                            .strip() + " " + Version.parseVersion(headers.getValue(Constants.BUNDLE_VERSION));
        } catch (IOException | RuntimeException e) {
            return ""; // the framework rejects this manifest too, and logs why
        }
    }

    /** Returns a problem for each unchanged jar without a bundle. It reads the disk. */
    List<Problem> problems(Supplier<Bundle[]> bundles) {
        jars.entrySet().removeIf(jar -> !jar.getKey().isFile());
        List<Problem> problems = new ArrayList<>();
        jars.forEach((jar, seen) -> {
            String reason = jar.lastModified() == seen.modifiedMillis() ? reason(seen, bundles.get()) : null;
            if (reason != null) {
                problems.add(new Problem(
                        Problem.Severity.WARNING,
                        "bundle_rejected",
                        Printable.of(jar.getName()),
                        Printable.of(jar + " is not deployed: " + reason + "."),
                        "Replace or delete that file."));
            }
        });
        return problems;
    }

    private @Nullable String reason(Seen seen, Bundle[] bundles) {
        if (seen.rejection() != null || clockNanos.getAsLong() - seen.seenNanos() < INSTALLATION_NANOS) {
            return seen.rejection();
        }
        List<Bundle> equal = Stream.of(bundles)
                .filter(bundle -> seen.identity().equals(bundle.getSymbolicName() + " " + bundle.getVersion()))
                .toList();
        if (equal.isEmpty()) {
            return "its bundle was uninstalled, or the framework has rejected its manifest; see the log";
        }
        return equal.stream().allMatch(bundle -> bundle.getLocation().startsWith("reference:"))
                ? "the distribution already has the bundle " + seen.identity() + ", so it needs another version"
                : null;
    }
}
