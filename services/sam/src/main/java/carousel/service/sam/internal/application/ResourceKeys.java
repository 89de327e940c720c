package carousel.service.sam.internal.application;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Recovery;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys {@code resources.process.PID.*} of one application, in the order and with the words of libsam (services reference 6). They are written again when
 * the map comes back.
 */
final class ResourceKeys {
    private static final String PREFIX = "resources.process.";
    private static final String STOPPED = "stopped";
    private static final String RUNNING = "running";

    private final Supplier<@Nullable Icmap> map;
    private final Recovery recovery;
    private final long periodMillis;

    /** 0 while there are none. */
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

    /** There is an instance, which does not work yet. */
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

    /** Shows that no signs of health are recorded from now on, so that the watchdog does not expect any. */
    void unmonitored() {
        if (state.equals(RUNNING)) {
            publish(State.STARTING);
        }
    }

    /** Another supervisor has written them. */
    void resumed(State before, long supervisorPid, long nowNanos) {
        pid = supervisorPid;
        state = label(before);
        updated(nowNanos);
        publish(before);
    }

    /** Writes what was written before. */
    void writeAll() {
        if (pid != 0) {
            write("recovery", CmapValue.of(recovery.name().toLowerCase(Locale.ROOT)));
            write("poll_period", CmapValue.unsigned64(periodMillis));
            write("state", CmapValue.of(state));
            write("last_updated", CmapValue.unsigned64(updatedNanos));
        }
    }

    /** The application has said something. */
    void updated(long nowNanos) {
        if (pid != 0) {
            updatedNanos = nowNanos;
            write("last_updated", CmapValue.unsigned64(nowNanos));
        }
    }

    /** Shows a state. Those of a failure stay to be seen, those of an application that has ended in order go. */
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
