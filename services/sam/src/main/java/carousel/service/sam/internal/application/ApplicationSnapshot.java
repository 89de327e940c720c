package carousel.service.sam.internal.application;

import carousel.api.sam.ApplicationStatus.State;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state that an application keeps when its supervisor or its settings are replaced.
 *
 * @param stateAfter the state to enter when the stopping instance has exited; null if no instance is stopping
 * @param publishedPid the pid in the application's cmap keys; 0 for none
 * @param number the number of the latest instance
 * @param data the data that the application has stored
 * @param process the running instance
 * @param guard the guard process
 * @param isMonitored whether the instance has started its work and is being monitored
 * @param failures the number of consecutive failed instances
 * @param restarts the number of restarts
 */
public record ApplicationSnapshot(
        State state,
        @Nullable State stateAfter,
        long publishedPid,
        int number,
        ByteBuffer data,
        @Nullable Process process,
        @Nullable Process guard,
        boolean isMonitored,
        int failures,
        long restarts,
        String lastFailure) {
    public static final ApplicationSnapshot NONE =
            new ApplicationSnapshot(State.STOPPED, null, 0, 0, ByteBuffer.allocate(0), null, null, false, 0, 0, "");

    /**
     * Converts to JDK classes only, so that the next version of this bundle can read it and this one can be unloaded.
     */
    public Map<String, Object> plain() {
        Map<String, Object> plain = new HashMap<>(Map.of(
                "state", state.name(),
                "shownId", publishedPid,
                "number", number,
                "data", data,
                "isWatched", isMonitored,
                "failures", failures,
                "restarts", restarts,
                "lastFailure", lastFailure));
        if (stateAfter != null) {
            plain.put("stateAfter", stateAfter.name());
        }
        if (process != null) {
            plain.put("process", process);
        }
        if (guard != null) {
            plain.put("guard", guard);
        }
        return plain;
    }

    /** Reads the state that any version of this bundle wrote. Missing entries get their initial values. */
    public static ApplicationSnapshot of(Map<String, Object> plain) {
        State state = state(plain.get("state"));
        return new ApplicationSnapshot(
                state == null ? State.STOPPED : state,
                state(plain.get("stateAfter")),
                plain.get("shownId") instanceof Long publishedPid ? publishedPid : 0,
                plain.get("number") instanceof Integer number ? number : 0,
                plain.get("data") instanceof ByteBuffer data ? data : NONE.data,
                plain.get("process") instanceof Process process ? process : null,
                plain.get("guard") instanceof Process guard ? guard : null,
                Boolean.TRUE.equals(plain.get("isWatched")),
                plain.get("failures") instanceof Integer failures ? failures : 0,
                plain.get("restarts") instanceof Long restarts ? restarts : 0,
                plain.get("lastFailure") instanceof String failure ? failure : "");
    }

    private static @Nullable State state(@Nullable Object name) {
        for (State state : State.values()) {
            if (state.name().equals(name)) {
                return state;
            }
        }
        return null;
    }
}
