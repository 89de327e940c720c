package carousel.service.sam.internal.application;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import java.util.Locale;

/**
 * Publishes the keys {@code resources.process.PID.*} of an application with {@code cmap: yes}, in libsam's order and
 * with its values (services reference 6). PID is that of the guard process, which runs next to the application. Use only
 * on the supervisor's event loop.
 */
final class ApplicationPublisher {
    private static final String PREFIX = "resources.process.";

    private final Application settings;
    private final SupervisorContext context;

    /** The pid in the key names; 0 while no keys are published. */
    private long pid;

    private State published = State.STOPPED;
    private long updatedNanos;

    ApplicationPublisher(Application settings, SupervisorContext context) {
        this.settings = settings;
        this.context = context;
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
            published = State.STOPPED;
            updatedNanos = context.loop().nanoTime();
            writeAll();
        }
    }

    /** Publishes that the watchdog must expect no more updates, although the state does not change yet. */
    void unmonitored() {
        if (published == State.RUNNING) {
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

    /** Takes over the keys of the previous supervisor. */
    void resumed(long publishedPid) {
        pid = settings.publishesKeys() ? publishedPid : 0;
        recordActivity();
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
        writeState();
        write("last_updated", CmapValue.unsigned64(updatedNanos));
    }

    /** Publishes a state. The keys remain after a failure, and are deleted after a clean stop. */
    void publish(State next) {
        if (next == State.STOPPED) {
            unregister();
        }
        published = next;
        writeState();
    }

    private void writeState() {
        String text = switch (published) {
            case RUNNING -> "running";
            case FAILED -> "failed";
            case WAITING_FOR_QUORUM -> "waiting for quorum";
            case STOPPED, STARTING, PAUSING, STOPPING, STANDBY -> "stopped";
        };
        write("state", CmapValue.of(text));
    }

    private void write(String name, CmapValue value) {
        Icmap keys = context.map().get();
        if (pid != 0 && keys != null) {
            keys.set(PREFIX + pid + "." + name, value);
        }
    }
}
