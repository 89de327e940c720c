package carousel.launcher;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first phase of a clean stop, in which supervised applications stop and satellites move while all bundles still
 * run. The node stays in the ring meanwhile, and the timeout for stopping the bundles has not begun.
 *
 * <p>A bundle takes part with a {@link LongSupplier} that has the property {@code carousel.drain}. The first call
 * begins its work. Each call returns the milliseconds that the work may still take, or 0 if it is over, and must not
 * block. A {@link Runnable} with the property {@code carousel.draining} is called after each poll that found work.
 */
final class Drain {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /** Short, because a reload of systemd forgets an extended timeout unless the next extension is already queued. */
    private static final long POLL_MILLIS = 25;

    /** Most stops are over before this poll, and need no announcement. */
    static final int ANNOUNCING_POLL = 40;

    private Drain() {}

    /**
     * Blocks until the work of all bundles is over, or until the stop is no longer clean.
     *
     * @param announce called once with the remaining milliseconds, if the work takes more than about a second
     */
    static void run(@Nullable BundleContext context, BooleanSupplier isClean, LongConsumer announce)
            throws InterruptedException {
        try {
            if (context != null) {
                run(
                        services(context, LongSupplier.class, "(carousel.drain=true)"),
                        () -> services(context, Runnable.class, "(carousel.draining=true)")
                                .forEach(Runnable::run),
                        isClean,
                        announce);
            }
        } catch (IllegalStateException e) {
            LOGGER.debug("The framework has stopped during the drain", e);
        } catch (RuntimeException | LinkageError | OutOfMemoryError e) {
            LOGGER.error("The node stops without waiting for its applications", e);
        }
    }

    static void run(List<LongSupplier> work, Runnable progress, BooleanSupplier isClean, LongConsumer announce)
            throws InterruptedException {
        for (int poll = 1; isClean.getAsBoolean(); poll++) {
            long leftMillis =
                    work.stream().mapToLong(LongSupplier::getAsLong).max().orElse(0);
            if (leftMillis <= 0) {
                return;
            }
            progress.run();
            if (poll == ANNOUNCING_POLL) {
                announce.accept(leftMillis);
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static <T> List<T> services(BundleContext context, Class<T> type, String filter) {
        List<T> services = new ArrayList<>();
        try {
            for (ServiceReference<T> reference : context.getServiceReferences(type, filter)) {
                T service = context.getService(reference);
                if (service != null) {
                    services.add(service);
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
        return services;
    }
}
