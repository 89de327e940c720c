package carousel.service.sam.internal.application;

import carousel.api.loop.EventLoop;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import org.jspecify.annotations.Nullable;

/** How an application stands: its state for people, and its keys in the map if it shows any. To be used on the supervisor's loop. */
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

    /** The process id in its keys, 0 when it has none. */
    long publishedPid() {
        return keys == null ? 0 : keys.pid();
    }

    /** An instance is about to come, beside this guard. */
    void registered(long guardId) {
        if (keys != null) {
            keys.registered(guardId, loop.nanoTime());
        }
    }

    /** Reports that no signs of health are recorded from now on, although the state does not change yet. */
    void unmonitored() {
        if (keys != null) {
            keys.unmonitored();
        }
    }

    /** Deletes the keys, so that the watchdog ignores the states that follow until the next start. */
    void unregister() {
        if (keys != null) {
            keys.publish(State.STOPPED);
        }
    }

    /** The supervisor before has left it so, with its keys in the map. */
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

    /** It has given a sign of health. */
    void recordActivity() {
        if (keys != null) {
            keys.updated(loop.nanoTime());
        }
    }

    /** The map is there, or another one. */
    void mapChanged() {
        if (keys != null) {
            keys.writeAll();
        }
    }
}
