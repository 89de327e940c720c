package carousel.metrics.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the node's response to a monitoring query, with a timeout. */
final class MonitoringQueries {
    private static final Logger LOG = LoggerFactory.getLogger("METRICS");
    private static final long TIMEOUT_SECONDS = 5;

    private MonitoringQueries() {}

    /** Returns the result, or null on a failure or timeout. {@code subject} names the data in the log. */
    static <T> @Nullable T await(CompletableFuture<T> future, String subject) {
        try {
            return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            LOG.debug("Cannot read the node's {}", subject, e.getCause());
        } catch (TimeoutException e) {
            LOG.warn("Cannot read the node's {}: no response within {} seconds.", subject, TIMEOUT_SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return null;
    }
}
