package carousel.service.sam.internal.application;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import java.util.Locale;

/**
 * Holds an application's state. If the application has {@code cmap: yes}, also publishes the keys
 * {@code resources.process.PID.*}, in libsam's order and with its values (services reference 6). PID is that of the
 * guard process, which runs next to the application. Use only on the supervisor's event loop.
 */
final class ApplicationPublisher {
    private static final String PREFIX = "resources.process.";
    private static final String STOPPED = "stopped";
    private static final String RUNNING = "running";

    private final Application settings;
    private final SupervisorContext context;
    private State state = State.STOPPED;

    /** The pid in the key names; 0 while no keys are published. */
    private long pid;

    private String publishedState = STOPPED;
    private long updatedNanos;

    ApplicationPublisher(Application settings, SupervisorContext context) {
        this.settings = settings;
        this.context = context;
    }

    State state() {
        return state;
    }

    long publishedPid() {
        return pid;
    }

    /** Publishes the keys before the application starts. */
    void registered(long guardId) {
        if (pid == guardId) {
            recordActivity();
        } else if (settings.publishesKeys()) {
            unregister();
            pid = guardId;
            publishedState = STOPPED;
            updatedNanos = context.loop().nanoTime();
            writeAll();
        }
    }

    /** Publishes that the watchdog must expect no more updates, although the state does not change yet. */
    void unmonitored() {
        if (publishedState.equals(RUNNING)) {
            publish(State.STARTING);
        }
    }

    /** Deletes the keys, so that the watchdog ignores the application until its next start. */
    void unregister() {
        Icmap keys = context.map().get();
        if (pid != 0 && keys != null) {
            keys.deleteAll(PREFIX + pid + ".");
        }
        pid = 0;
    }

    /** Takes over the state and the keys of the previous supervisor. */
    void resumed(State before, long publishedPid) {
        pid = settings.publishesKeys() ? publishedPid : 0;
        recordActivity();
        setState(before);
    }

    void setState(State next) {
        state = next;
        publish(next);
        context.stateChanged().run();
    }

    /** Refreshes the key {@code last_updated} after a message or a successful health check. */
    void recordActivity() {
        updatedNanos = context.loop().nanoTime();
        write("last_updated", CmapValue.unsigned64(updatedNanos));
    }

    /** Writes all keys, for example into a map that has been replaced. */
    void writeAll() {
        write("recovery", CmapValue.of(settings.recovery().name().toLowerCase(Locale.ROOT)));
        write("poll_period", CmapValue.unsigned64(settings.intervalMillis()));
        write("state", CmapValue.of(publishedState));
        write("last_updated", CmapValue.unsigned64(updatedNanos));
    }

    /** Publishes a state. The keys remain after a failure, and are deleted after a clean stop. */
    private void publish(State next) {
        if (next == State.STOPPED) {
            unregister();
        }
        publishedState = switch (next) {
            case RUNNING -> RUNNING;
            case FAILED -> "failed";
            case WAITING_FOR_QUORUM -> "waiting for quorum";
            case STOPPED, STARTING, PAUSING, STOPPING, STANDBY -> STOPPED;
        };
        write("state", CmapValue.of(publishedState));
    }

    private void write(String name, CmapValue value) {
        Icmap keys = context.map().get();
        if (pid != 0 && keys != null) {
            keys.set(PREFIX + pid + "." + name, value);
        }
    }
}
