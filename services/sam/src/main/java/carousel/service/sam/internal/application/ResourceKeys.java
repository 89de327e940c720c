package carousel.service.sam.internal.application;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Recovery;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes one application's keys {@code resources.process.PID.*}, in libsam's order and with its values (services
 * reference 6).
 */
final class ResourceKeys {
    private static final String PREFIX = "resources.process.";
    private static final String STOPPED = "stopped";
    private static final String RUNNING = "running";

    private final Supplier<@Nullable Icmap> map;
    private final Recovery recovery;
    private final long periodMillis;

    /** The pid in the key names; 0 while no keys are published. */
    private long pid;

    private String state = STOPPED;
    private long updatedNanos;

    ResourceKeys(Supplier<@Nullable Icmap> map, Recovery recovery, long periodMillis) {
        this.map = map;
        this.recovery = recovery;
        this.periodMillis = periodMillis;
    }

    long pid() {
        return pid;
    }

    /** Publishes the keys for an instance that is not ready yet. */
    void registered(long supervisorPid, long nowNanos) {
        updatedNanos = nowNanos;
        if (pid == supervisorPid) {
            write("last_updated", CmapValue.unsigned64(nowNanos));
            return;
        }
        delete();
        pid = supervisorPid;
        state = STOPPED;
        writeAll();
    }

    /** Publishes that the application is no longer monitored, so that the watchdog expects no updates. */
    void unmonitored() {
        if (state.equals(RUNNING)) {
            publish(State.STARTING);
        }
    }

    /** Takes over the keys that the previous supervisor published. */
    void resumed(State before, long supervisorPid, long nowNanos) {
        pid = supervisorPid;
        state = label(before);
        updated(nowNanos);
        publish(before);
    }

    /** Writes all keys, for example into a map that has been replaced. */
    void writeAll() {
        if (pid != 0) {
            write("recovery", CmapValue.of(recovery.name().toLowerCase(Locale.ROOT)));
            write("poll_period", CmapValue.unsigned64(periodMillis));
            write("state", CmapValue.of(state));
            write("last_updated", CmapValue.unsigned64(updatedNanos));
        }
    }

    /** Updates {@code last_updated} after a message or a successful health check. */
    void updated(long nowNanos) {
        if (pid != 0) {
            updatedNanos = nowNanos;
            write("last_updated", CmapValue.unsigned64(nowNanos));
        }
    }

    /** Publishes a state. The keys remain after a failure, and are deleted after a clean stop. */
    void publish(State next) {
        if (next == State.STOPPED) {
            delete();
        } else if (pid != 0) {
            state = label(next);
            write("state", CmapValue.of(state));
        }
    }

    private static String label(State state) {
        return switch (state) {
            case RUNNING -> RUNNING;
            case FAILED -> "failed";
            case WAITING_FOR_QUORUM -> "waiting for quorum";
            case STOPPED, STARTING, PAUSING, STOPPING -> STOPPED;
        };
    }

    private void delete() {
        Icmap keys = map.get();
        if (pid != 0 && keys != null) {
            keys.deleteAll(PREFIX + pid + ".");
        }
        pid = 0;
    }

    private void write(String name, CmapValue value) {
        Icmap keys = map.get();
        if (keys != null) {
            keys.set(PREFIX + pid + "." + name, value);
        }
    }
}
