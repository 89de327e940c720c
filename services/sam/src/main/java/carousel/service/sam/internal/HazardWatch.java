package carousel.service.sam.internal;

import carousel.api.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.common.log.Futures;
import carousel.service.sam.internal.application.SupervisedApplication;
import carousel.service.sam.internal.host.Units;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the warnings about dangerous units up to date, and logs each once. Use only on the supervisor's event loop. */
final class HazardWatch {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** A script starts its container some time after its unit has become active, so each search is repeated once. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final EventLoop loop;
    private final Units units;
    private final Supervisor supervisor;
    private final LoopTimer repetition;
    private Set<String> undecided = Set.of();
    private List<Object> searchedFor = List.of();
    private List<Problem> problems = List.of();
    private boolean isSearching;

    HazardWatch(EventLoop loop, Units units, Supervisor supervisor) {
        this.loop = loop;
        this.units = units;
        this.supervisor = supervisor;
        repetition = loop.newTimer(this::search);
    }

    /** Sets the applications that lack the key {@code singleton}. */
    void configure(Set<String> names) {
        undecided = names;
        check();
    }

    /** Searches again if the settings, the running instances, systemd's units or the disks' layers have changed. */
    void check() {
        List<Application> applications = applications();
        if (applications.isEmpty()) {
            problems = List.of();
            searchedFor = List.of();
            return;
        }
        List<Boolean> serving = supervisor.applications().stream()
                .map(SupervisedApplication::isServing)
                .toList();
        List<Object> basis = List.of(applications, undecided, serving, units.fingerprint(), units.unsupportedLayers());
        if (!isSearching && !basis.equals(searchedFor)) {
            searchedFor = basis;
            repetition.start(REPEAT_NANOS);
            search();
        }
    }

    private List<Application> applications() {
        return supervisor.applications().stream()
                .map(SupervisedApplication::settings)
                .filter(settings -> !settings.unit().isEmpty())
                .toList();
    }

    private void search() {
        if (!isSearching) {
            isSearching = true;
            Futures.whenDone(
                    units.hazards(applications(), undecided),
                    LOG,
                    "Checking the units of applications",
                    (found, failure) -> loop.tryExecute(() -> searched(found)));
        }
    }

    private void searched(@Nullable List<Problem> found) {
        isSearching = false;
        if (found == null) {
            repetition.start(REPEAT_NANOS);
        } else {
            found.stream()
                    .filter(problem -> !problems.contains(problem))
                    .forEach(problem -> LOG.warn("{} {}", problem.message(), problem.advice()));
            problems = found;
        }
        check();
    }

    List<Problem> problems() {
        check();
        return problems;
    }
}
