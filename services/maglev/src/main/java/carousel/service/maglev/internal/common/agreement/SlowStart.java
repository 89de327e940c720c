package carousel.service.maglev.internal.common.agreement;

import carousel.api.internal.maglev.BalancerStatus.AdminState;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.BackendSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import carousel.service.maglev.internal.common.health.Check;
import carousel.service.maglev.internal.common.health.Probe;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Determines which backends are in slow start, during which their share rises in steps. Uses only the agreed state. */
public final class SlowStart {
    private SlowStart() {}

    /** Returns a name for the backend that is unique across pools. */
    public static String name(PoolSettings pool, BackendSettings backend) {
        return pool.name() + "/" + backend.name();
    }

    /** Advances the slow start steps over an event. A new, re-enabled or recovered backend starts at step 1. */
    static SortedMap<String, Integer> next(
            Map<String, Integer> steps,
            MaglevSettings before,
            Set<String> deadBefore,
            MaglevSettings after,
            Set<String> deadAfter) {
        SortedMap<String, Integer> next = new TreeMap<>();
        for (PoolSettings pool : after.pools().values()) {
            PoolSettings old = before.pools().get(pool.name());
            if (pool.slowStartMillis() == 0 || old == null) {
                continue;
            }
            Set<String> served = old.backends().stream()
                    .filter(backend -> isServing(old, backend, deadBefore))
                    .map(BackendSettings::name)
                    .collect(Collectors.toSet());
            for (BackendSettings backend : pool.backends()) {
                Integer step = served.contains(backend.name()) ? steps.get(name(pool, backend)) : Integer.valueOf(1);
                if (step != null && isServing(pool, backend, deadAfter)) {
                    next.put(name(pool, backend), step);
                }
            }
        }
        return next;
    }

    static boolean isServing(PoolSettings pool, BackendSettings backend, Set<String> dead) {
        return backend.adminState() == AdminState.UP && !isDead(pool.check(), backend, dead);
    }

    public static boolean isDead(@Nullable Check check, BackendSettings backend, Set<String> dead) {
        return check != null && dead.contains(Probe.name(check, backend.address()));
    }
}
