package carousel.service.sam.internal.application;

import carousel.api.loop.EventLoop;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import org.jspecify.annotations.Nullable;

/** Holds an application's state and publishes it in cmap, if configured. Use only on the supervisor's event loop. */
final class StatusPublisher {
    private final EventLoop loop;
    private final @Nullable ResourceKeys keys;
    private State state = State.STOPPED;

    StatusPublisher(Application settings, SupervisorContext context) {
        this.loop = context.loop();
        this.keys = settings.publishesKeys()
                ? new ResourceKeys(context.map(), settings.recovery(), settings.intervalMillis())
                : null;
    }

    State state() {
        return state;
    }

    /** Returns the PID in the cmap keys {@code resources.process.PID.*}, or 0 if no keys are published. */
    long publishedPid() {
        return keys == null ? 0 : keys.pid();
    }

    /**
     * Publishes the cmap keys {@code resources.process.PID.*} before the application starts. PID is that of the {@code
     * Guard} process, which runs next to the application.
     */
    void registered(long guardId) {
        if (keys != null) {
            keys.registered(guardId, loop.nanoTime());
        }
    }

    /** Publishes that the application is no longer monitored, although its state does not change yet. */
    void unmonitored() {
        if (keys != null) {
            keys.unmonitored();
        }
    }

    /** Deletes the application's cmap keys, so that the watchdog ignores the application until its next start. */
    void unregister() {
        if (keys != null) {
            keys.publish(State.STOPPED);
        }
    }

    /** Takes over the state and the keys of the previous supervisor. */
    void resumed(State before, long publishedPid) {
        state = before;
        if (keys != null) {
            keys.resumed(before, publishedPid, loop.nanoTime());
        }
    }

    void setState(State next) {
        state = next;
        if (keys != null) {
            keys.publish(next);
        }
    }

    /** Refreshes the cmap key {@code last_updated} after a message or a successful health check. */
    void recordActivity() {
        if (keys != null) {
            keys.updated(loop.nanoTime());
        }
    }

    /** Rewrites the application's keys after the cmap service has appeared or been replaced. */
    void mapChanged() {
        if (keys != null) {
            keys.writeAll();
        }
    }
}
