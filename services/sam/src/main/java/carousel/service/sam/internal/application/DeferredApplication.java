package carousel.service.sam.internal.application;

import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.api.sam.RestartRules;
import carousel.common.log.Futures;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Valid settings for which the host lacks something, such as the program or the user. The host is checked again after
 * each restart delay. Use only on the supervisor's event loop.
 */
public final class DeferredApplication {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final Application settings;
    private final SupervisorContext context;
    private final Runnable apply;
    private final RestartBackoff attempts;
    private final LoopTimer timer;
    private final String problem;
    private boolean isCancelled;

    /**
     * Schedules the first check.
     *
     * @param apply called when the problem has gone or has changed; it must cancel this object
     */
    public DeferredApplication(Application settings, String problem, SupervisorContext context, Runnable apply) {
        this.settings = settings;
        this.problem = problem;
        this.context = context;
        this.apply = apply;
        attempts = new RestartBackoff(settings.restarts(), 1);
        timer = context.loop().newTimer(this::check);
        schedule();
    }

    public Application settings() {
        return settings;
    }

    private void schedule() {
        attempts.addAttempt();
        long delayMillis = Math.max(RestartRules.DEFAULT.delayMillis(), attempts.delayMillis());
        timer.start(TimeUnit.MILLISECONDS.toNanos(delayMillis));
    }

    /** Checks on another thread, because a slow user database would make the loop miss health deadlines. */
    private void check() {
        Futures.whenDone(
                context.probes().hostProblem(settings),
                LOG,
                "Checking the host for " + settings.name(),
                (found, failure) -> context.onLoop(() -> checked(found == null ? problem : found)));
    }

    private void checked(String found) {
        if (isCancelled) {
            return;
        }
        if (found.equals(problem)) {
            schedule();
        } else {
            apply.run();
        }
    }

    /** Stops the checks. */
    public void cancel() {
        isCancelled = true;
        timer.cancel();
    }
}
