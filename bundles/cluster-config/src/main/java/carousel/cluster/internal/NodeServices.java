package carousel.cluster.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.node.Node;
import carousel.cluster.internal.store.ClusterException;
import carousel.common.log.Futures;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;

/** Calls the node's OSGi services. They are looked up for each call, because this bundle starts before the engine. */
record NodeServices(BundleContext context) {
    private static final long TIMEOUT_SECONDS = 45;

    <S> S get(Class<S> type) throws ClusterException {
        return find(type, null)
                .orElseThrow(() -> new ClusterException("The node is starting or stopping (it has no service "
                        + type.getSimpleName() + "). Try again."));
    }

    /** Returns a service. The framework releases it when either bundle stops. */
    <S> Optional<S> find(Class<S> type, @Nullable String filter) {
        try {
            return context.getServiceReferences(type, filter).stream()
                    .max(Comparator.naturalOrder())
                    .map(context::getService);
        } catch (InvalidSyntaxException e) {
            throw new IllegalArgumentException(e);
        } catch (IllegalStateException e) {
            return Optional.empty(); // This bundle has stopped.
        }
    }

    ClusterConfiguration running() throws ClusterException {
        return await(get(Node.class).configuration());
    }

    @Nullable
    String nodeName() {
        return context.getProperty("carousel.node");
    }

    static <T> T await(CompletableFuture<T> result) throws ClusterException {
        return Futures.await(
                result,
                Duration.ofSeconds(TIMEOUT_SECONDS),
                cause -> new ClusterException(String.valueOf(cause.getMessage())),
                () -> new ClusterException("The node did not respond within " + TIMEOUT_SECONDS + " s."),
                interrupt -> new ClusterException("The operation was interrupted."));
    }

    /** Polls a condition. Returns false after the timeout or an interrupt. */
    static boolean poll(Duration timeout, Duration interval, BooleanSupplier condition) {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNanos > timeout.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(interval.toNanos());
        }
        return true;
    }
}
