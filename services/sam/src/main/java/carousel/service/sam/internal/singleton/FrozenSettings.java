package carousel.service.sam.internal.singleton;

import carousel.api.sam.Application;
import carousel.service.sam.internal.application.SupervisedApplication;
import carousel.service.sam.internal.application.Supervisor;
import carousel.service.sam.internal.config.SamConfiguration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps new settings from a frozen singleton until it is unfrozen, because they would restart it. Use only on the
 * supervisor's event loop.
 */
final class FrozenSettings {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final Supervisor supervisor;
    private final Set<String> deferred = new HashSet<>();
    private Set<String> frozen = Set.of();
    private @Nullable SamConfiguration latest;

    FrozenSettings(Supervisor supervisor) {
        this.supervisor = supervisor;
    }

    void configure(SamConfiguration next) {
        latest = next;
        supervisor.configure(new SamConfiguration(
                next.applications().stream().map(this::effective).toList(), next.rejected()));
    }

    void setFrozen(Set<String> names) {
        frozen = names;
        if (deferred.retainAll(names) && latest != null) {
            configure(latest);
        }
    }

    /** Returns whether a singleton restarts with new settings when it is unfrozen. */
    boolean isDeferred(String name) {
        return deferred.contains(name);
    }

    private Application effective(Application wanted) {
        Application present = supervisor
                .named(wanted.name())
                .map(SupervisedApplication::settings)
                .orElse(wanted);
        if (!frozen.contains(wanted.name()) || !present.isSingleton() || present.equals(wanted)) {
            return wanted;
        }
        if (deferred.add(wanted.name())) {
            LOG.info("Singleton {} is frozen. It gets its new settings when it is unfrozen.", wanted.name());
        }
        return present;
    }
}
