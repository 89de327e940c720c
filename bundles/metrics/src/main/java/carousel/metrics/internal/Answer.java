package carousel.metrics.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the node's response to a monitoring query, with a timeout. */
final class Answer {
    private static final Logger LOG = LoggerFactory.getLogger("METRICS");
    private static final long PATIENCE_SECONDS = 5;

    private Answer() {}

    /**
     * Waits for the result.
     *
     * @param subject the name of the requested data, for the log
     * @return null on failure or timeout, for example if no node is running or it lacks the data
     */
    static <T> @Nullable T to(CompletableFuture<T> question, String subject) {
        try {
            return question.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            LOG.debug("No {}", subject, e.getCause());
        } catch (TimeoutException e) {
            LOG.warn("The node did not tell its {} within {} seconds.", subject, PATIENCE_SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return null;
    }
}
