package carousel.itest.load;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.BundleListener;

/**
 * Changes bundles of the framework it runs in, step by step. Steps are {@code stop NAME}, {@code start NAME}, {@code update NAME JAR},
 * {@code uninstall NAME}, {@code install JAR} (and start), {@code drop JAR FILE} (into a deploy folder), {@code remove FILE}, and, for
 * what that brings about, {@code active NAME} and {@code gone NAME}. Names are symbolic ones.
 */
public final class BundleSteps {
    private static final long TIMEOUT_SECONDS = 20;

    private final BundleContext context;

    /** Creates an instance for the framework of this context. */
    public BundleSteps(BundleContext context) {
        this.context = context;
    }

    /**
     * Runs the steps in order and stops at the first failure.
     *
     * @throws IllegalStateException if a bundle does not exist, or an awaited state is not reached within 20 s
     */
    public void take(List<String> steps) throws BundleException, IOException, InterruptedException {
        for (String step : steps) {
            List<String> arguments = Arrays.asList(step.split(" ", -1));
            String description = arguments.get(1);
            switch (arguments.get(0)) {
                case "stop" -> bundle(description).stop();
                case "start" -> bundle(description).start();
                case "uninstall" -> bundle(description).uninstall();
                case "update" -> update(bundle(description), Path.of(arguments.get(2)));
                case "install" ->
                    context.installBundle(Path.of(description).toUri().toString())
                            .start();
                case "drop" -> drop(Path.of(description), Path.of(arguments.get(2)));
                case "remove" -> Files.delete(Path.of(description));
                case "active" ->
                    await(step, () -> find(description).map(Bundle::getState).orElse(0) == Bundle.ACTIVE);
                case "gone" -> await(step, () -> find(description).isEmpty());
                default -> throw new IllegalArgumentException("There is no step " + step);
            }
        }
    }

    private static void update(Bundle bundle, Path jar) throws BundleException, IOException {
        try (InputStream content = Files.newInputStream(jar)) {
            bundle.update(content);
        }
    }

    /** Moves the file into place, so that the directory never contains a partial jar. */
    private static void drop(Path jar, Path target) throws IOException {
        Path partial = target.resolveSibling("." + target.getFileName());
        Files.copy(jar, partial, StandardCopyOption.REPLACE_EXISTING);
        Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
    }

    private Optional<Bundle> find(String name) {
        return Arrays.stream(context.getBundles())
                .filter(bundle -> name.equals(bundle.getSymbolicName()))
                .findFirst();
    }

    private Bundle bundle(String name) {
        return find(name).orElseThrow(() -> new IllegalStateException("There is no bundle " + name));
    }

    private void await(String description, BooleanSupplier condition) throws InterruptedException {
        BundleListener listener = this::changed;
        context.addBundleListener(listener);
        try {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            synchronized (this) {
                while (!condition.getAsBoolean()) {
                    long leftMillis = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
                    if (leftMillis <= 0) {
                        throw new IllegalStateException(
                                "Timed out after " + TIMEOUT_SECONDS + " s waiting until: " + description);
                    }
                    wait(leftMillis);
                }
            }
        } finally {
            context.removeBundleListener(listener);
        }
    }

    private synchronized void changed(BundleEvent event) {
        notifyAll();
    }
}
