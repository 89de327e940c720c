package carousel.config.internal.reload;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ReloadPlan;
import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.config.ConfigurationDraft;
import carousel.config.internal.check.NameLookup;
import carousel.config.internal.check.NameTable;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A parsed configuration whose host names may still need to be resolved. */
public final class ReloadDraft implements ConfigurationDraft {
    /** Validates the configuration, using only the host names that have been resolved so far. */
    @FunctionalInterface
    public interface Check<T> {
        T run(NameTable names) throws ConfigurationException;
    }

    /** Plans a reload by comparing the new configuration with the running one. */
    @FunctionalInterface
    public interface Planner {
        ReloadPlan plan(ClusterConfiguration running, NameTable names) throws ConfigurationException;
    }

    private final @Nullable CryptoSettings crypto;
    private final Planner planner;
    private final NameTable names;
    private final NameLookup lookup;

    public ReloadDraft(@Nullable CryptoSettings crypto, Planner planner, NameTable names, NameLookup lookup) {
        this.crypto = crypto;
        this.planner = planner;
        this.names = names;
        this.lookup = lookup;
    }

    @Override
    public @Nullable CryptoSettings crypto() {
        return crypto;
    }

    @Override
    public Optional<ReloadPlan> plan(ClusterConfiguration running) throws ConfigurationException {
        return attempt(names, table -> planner.plan(running, table));
    }

    @Override
    public CompletableFuture<Void> lookUpNames() {
        return lookup.complete(names);
    }

    /** Plans the reload on this thread, blocking while names are resolved. */
    public ReloadPlan await(ClusterConfiguration running) throws ConfigurationException {
        return await(names, lookup, table -> planner.plan(running, table));
    }

    /**
     * Validates the configuration on this thread, blocking while host names are resolved. The validation runs
     * several times, because resolving some names can reveal further names to resolve.
     */
    public static <T> T await(NameTable names, NameLookup lookup, Check<T> check) throws ConfigurationException {
        while (true) {
            Optional<T> result = attempt(names, check);
            if (result.isPresent()) {
                return result.get();
            }
            lookup.complete(names).join();
        }
    }

    /** Runs the check once. If it needed an unresolved host name, discards its outcome and returns empty. */
    private static <T> Optional<T> attempt(NameTable names, Check<T> check) throws ConfigurationException {
        try {
            T result = check.run(names);
            return names.isComplete() ? Optional.of(result) : Optional.empty();
        } catch (ConfigurationException e) {
            if (names.isComplete()) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
