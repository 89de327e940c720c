package carousel.service.sam.internal;

import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import carousel.service.sam.internal.application.ApplicationSnapshot;
import carousel.service.sam.internal.config.ApplicationKeys;
import carousel.service.sam.internal.host.ReapedProcess;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts a {@link Handover} to and from a map of JDK classes, which another version of this bundle can read after
 * this one is unloaded. Release 0.2.0 reads and writes the same entries, so their names and types must not change.
 */
final class HandoverFormat {
    private HandoverFormat() {}

    static Map<String, Object> encode(Handover handover) {
        ApplicationSnapshot snapshot = handover.snapshot();
        Map<String, Object> entries = new HashMap<>();
        entries.put("settings", ApplicationKeys.withDeprecatedNames(handover.settings()));
        entries.put("hasExplicitStopTimeout", true);
        entries.put("omitsDefaults", true);
        entries.put("isConfigured", handover.isConfigured());
        entries.put("state", snapshot.state().name());
        entries.put("shownId", snapshot.publishedPid());
        entries.put("number", snapshot.number());
        entries.put("data", snapshot.data());
        entries.put("isWatched", snapshot.isMonitored());
        entries.put("failures", snapshot.failures());
        entries.put("restarts", snapshot.restarts());
        entries.put("lastFailure", snapshot.lastFailure());
        if (snapshot.stateAfter() != null) {
            entries.put("stateAfter", snapshot.stateAfter().name());
        }
        if (snapshot.process() instanceof ReapedProcess reaped) {
            entries.put("process", reaped.reaper());
            entries.put("mainPid", reaped.pid());
        } else if (snapshot.process() != null) {
            entries.put("process", snapshot.process());
        }
        if (snapshot.guard() != null) {
            entries.put("guard", snapshot.guard());
        }
        return entries;
    }

    /** Decodes the entries that any version of this bundle wrote. Missing entries get their initial values. */
    static Handover decode(String name, Map<String, Object> entries) {
        Map<String, String> settings = new HashMap<>();
        if (entries.get("settings") instanceof Map<?, ?> keys) {
            keys.forEach((key, value) -> settings.put(String.valueOf(key), String.valueOf(value)));
        }
        if (!entries.containsKey("omitsDefaults")) {
            // Release 0.8.0 writes these defaults as values. A difference from the file would cause a restart.
            settings.remove("singleton", "no");
            if (!entries.containsKey("hasExplicitStopTimeout")) {
                settings.remove("stop_timeout", Long.toString(Application.STOP_TIMEOUT_MILLIS));
            }
        }
        State state = state(entries.get("state"));
        ApplicationSnapshot snapshot = new ApplicationSnapshot(
                state == null ? State.STOPPED : state,
                state(entries.get("stateAfter")),
                entries.get("shownId") instanceof Long publishedPid ? publishedPid : 0,
                entries.get("number") instanceof Integer number ? number : 0,
                entries.get("data") instanceof ByteBuffer data ? data : ApplicationSnapshot.NONE.data(),
                process(entries),
                entries.get("guard") instanceof Process guard ? guard : null,
                Boolean.TRUE.equals(entries.get("isWatched")),
                entries.get("failures") instanceof Integer failures ? failures : 0,
                entries.get("restarts") instanceof Long restarts ? restarts : 0,
                entries.get("lastFailure") instanceof String failure ? failure : "");
        return new Handover(name, settings, Boolean.TRUE.equals(entries.get("isConfigured")), snapshot);
    }

    private static @Nullable Process process(Map<String, Object> entries) {
        if (!(entries.get("process") instanceof Process process)) {
            return null;
        }
        return entries.get("mainPid") instanceof Long mainPid ? new ReapedProcess(process, mainPid) : process;
    }

    private static @Nullable State state(@Nullable Object name) {
        return Stream.of(State.values())
                .filter(state -> state.name().equals(name))
                .findAny()
                .orElse(null);
    }
}
