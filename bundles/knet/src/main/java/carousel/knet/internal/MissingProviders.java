package carousel.knet.internal;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Logs an error or warning when a provider that the configuration needs is missing, once each time it goes missing.
 * Logs nothing while the node starts, because the bundles of providers may start after the engine.
 */
public final class MissingProviders {
    private final Logger logger;
    private Set<String> logged = Set.of();
    private boolean isStartupFinished;

    MissingProviders(Logger logger) {
        this.logger = logger;
    }

    void startupFinished() {
        isStartupFinished = true;
    }

    public boolean isStartupFinished() {
        return isStartupFinished;
    }

    /**
     * Logs the errors and warnings about missing providers, except those that the previous report already contained.
     */
    void report(List<String> errors, List<String> warnings) {
        if (!isStartupFinished) {
            return;
        }
        Set<String> current = new HashSet<>();
        for (String error : errors) {
            if (current.add(error) && !logged.contains(error)) {
                logger.error("{}", error);
            }
        }
        for (String warning : warnings) {
            if (current.add(warning) && !logged.contains(warning)) {
                logger.warn("{}", warning);
            }
        }
        logged = current;
    }
}
