package carousel.service.sam.internal.application;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kills what is left of an instance after its main process has exited, and waits until all of it is gone. The instance
 * ends only then, so that neither a restart nor another node overlaps with it. Use only on the supervisor's event loop.
 */
final class Cleanup {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final long MIN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long MAX_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Application settings;
    private final SupervisorContext context;
    private final Process process;
    private final LongSupplier spareId;
    private final Runnable done;
    private final LoopTimer timer;
    private final long beginNanos;
    private long graceMillis;
    private boolean isOverdue;
    private @Nullable UnitRelease units;

    /** {@code graceMillis} is the time that the systemd units which still run get for a clean stop. */
    Cleanup(
            Application settings,
            SupervisorContext context,
            Process process,
            LongSupplier spareId,
            long graceMillis,
            Runnable done) {
        this.graceMillis = graceMillis;
        this.settings = settings;
        this.context = context;
        this.process = process;
        this.spareId = spareId;
        this.done = done;
        timer = context.loop().newTimer(this::run);
        beginNanos = context.loop().nanoTime();
    }

    void run() {
        if (context.host().killLeftovers(settings.name(), spareId.getAsLong()) > 0 || process.isAlive()) {
            retry();
        } else if (settings.unit().isEmpty()) {
            done.run();
        } else {
            units = new UnitRelease(context.loop(), context.host().units(), settings.name(), settings.units(), done);
            units.start(graceMillis);
        }
    }

    /** Kills the systemd services that are still stopping. */
    void endGrace() {
        graceMillis = 0;
        if (units != null) {
            units.endGrace();
        }
    }

    private void retry() {
        long elapsedNanos = context.loop().nanoTime() - beginNanos;
        if (!isOverdue && elapsedNanos >= OVERDUE_NANOS) {
            isOverdue = true;
            LOG.warn(
                    "Processes of application {} have not exited after SIGKILL, probably because they wait for a disk."
                            + " It does not restart or move until they are gone.",
                    settings.name());
        }
        timer.start(Math.min(MAX_DELAY_NANOS, Math.max(MIN_DELAY_NANOS, elapsedNanos / 2)));
    }

    /** Returns what has survived SIGKILL or an unmount for seconds. */
    List<Problem> problems() {
        if (units != null) {
            return units.problems();
        }
        return isOverdue
                ? List.of(new Problem(
                        Severity.CRITICAL,
                        "application_unkillable",
                        settings.name(),
                        "Processes of application " + settings.name() + " have not exited after SIGKILL.",
                        "It does not restart or move until they are gone. Check its disks. "
                                + UnitProblems.LAST_RESORT))
                : List.of();
    }

    /** Returns the release of the units if a mount has remained for seconds. */
    Optional<UnitRelease> blockedUnmount() {
        return Optional.ofNullable(units).filter(UnitRelease::cannotUnmount);
    }

    void cancel() {
        timer.cancel();
        if (units != null) {
            units.cancel();
        }
    }
}
