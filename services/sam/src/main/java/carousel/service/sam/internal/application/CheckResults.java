package carousel.service.sam.internal.application;

import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the last result of an instance's health checks, and logs each kind of failure once. Not thread-safe. */
final class CheckResults {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final int MAX_LOGGED_RESULTS = 16;

    private final String application;
    private final Set<String> logged = new HashSet<>();
    private String lastFailure = "";

    CheckResults(String application) {
        this.application = application;
    }

    /** Records why a check failed, or an empty string if it passed. */
    void add(String failure) {
        lastFailure = failure;
        if (!failure.isEmpty() && logged.size() < MAX_LOGGED_RESULTS && logged.add(failure)) {
            LOG.info("The health check of {} does not pass: {}.", application, failure);
        }
    }

    /** Returns whether the last check that ran has failed. */
    boolean hasFailed() {
        return !lastFailure.isEmpty();
    }

    /**
     * Returns the last result as a suffix for a message, or an empty string if there is none.
     *
     * @param isPending whether a check is still running. The instance's deadline expires before a hanging check does
     */
    String suffix(boolean isPending) {
        String result = lastFailure.isEmpty() && isPending ? "timeout" : lastFailure;
        return result.isEmpty() ? "" : " (last result: " + result + ")";
    }
}
