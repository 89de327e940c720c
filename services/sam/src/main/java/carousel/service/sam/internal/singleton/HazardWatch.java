package carousel.service.sam.internal.singleton;

import carousel.api.loop.EventLoop;
import carousel.common.log.Futures;
import carousel.service.sam.internal.application.SupervisedApplication;
import carousel.service.sam.internal.application.Supervisor;
import carousel.service.sam.internal.host.Units;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a new instance of a singleton if it shows a danger that was hidden before its start, such as a container that a
 * script creates. A danger that arises later stops nothing: the check of the host reports it, and prevents the next
 * start. Use only on the supervisor's event loop.
 */
public final class HazardWatch {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** A script starts its container some time after its unit has become active, so the search is repeated once. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final EventLoop loop;
    private final Units units;
    private final Supervisor supervisor;

    /** The fencing tokens of the instances whose examination has begun. */
    private Set<Long> examined = Set.of();

    public HazardWatch(EventLoop loop, Units units, Supervisor supervisor) {
        this.loop = loop;
        this.units = units;
        this.supervisor = supervisor;
    }

    /** Examines the instances that have become ready since the last call. */
    public void check() {
        Set<Long> serving = new HashSet<>();
        for (SupervisedApplication singleton : supervisor.applications()) {
            long token = singleton.fencingToken();
            if (token != 0
                    && singleton.isServing()
                    && !singleton.settings().unit().isEmpty()) {
                serving.add(token);
                if (!examined.contains(token)) {
                    search(singleton, token);
                    loop.newTimer(() -> search(singleton, token)).start(REPEAT_NANOS);
                }
            }
        }
        examined = serving;
    }

    private void search(SupervisedApplication singleton, long token) {
        if (singleton.fencingToken() == token) {
            Futures.whenDone(
                    units.danger(singleton.settings()),
                    LOG,
                    "Checking the units of " + singleton.settings().name(),
                    (found, failure) -> loop.tryExecute(
                            () -> searched(singleton, token, found == null ? Optional.empty() : found)));
        }
    }

    private static void searched(SupervisedApplication singleton, long token, Optional<String> danger) {
        if (singleton.fencingToken() == token && singleton.isServing() && !singleton.isFrozen()) {
            danger.ifPresent(singleton::reject);
        }
    }
}
