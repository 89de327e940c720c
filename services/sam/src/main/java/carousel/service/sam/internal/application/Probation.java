package carousel.service.sam.internal.application;

import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.api.sam.Health;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a ready instance of a singleton counts as healthy. Without a health check, it must stay up for a moment,
 * because a program with a bad configuration exits just after its start. In a series of crashes, it must outlive its
 * predecessor. Use only on the supervisor's event loop.
 */
final class Probation {
    /** Longer than it takes to notice that a systemd unit has failed. */
    static final long MIN_UPTIME_MILLIS = 2000;

    private final long usualMillis;
    private final LoopTimer timer;
    private long requiredMillis;

    Probation(Application settings, SupervisorContext context) {
        usualMillis = settings.health() instanceof Health.Alive ? MIN_UPTIME_MILLIS : 0;
        requiredMillis = usualMillis;
        timer = context.loop().newTimer(() -> {
            requiredMillis = usualMillis;
            context.stateChanged().run();
        });
    }

    /** Returns how long the next instance must stay ready. */
    long requiredMillis() {
        return requiredMillis;
    }

    /** Begins the probation of an instance that has become ready. */
    void begin() {
        if (requiredMillis > 0) {
            timer.start(TimeUnit.MILLISECONDS.toNanos(requiredMillis));
        }
    }

    boolean isRunning() {
        return timer.isRunning();
    }

    /** Ends the probation of an instance that has exited. */
    void cancel() {
        timer.cancel();
    }

    /** Records a failure that has followed another one. */
    void failedAgain(long healthyMillis) {
        requiredMillis = healthyMillis + MIN_UPTIME_MILLIS;
    }
}
