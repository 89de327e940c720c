package carousel.service.sam.internal.application;

import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import carousel.service.sam.internal.config.ApplicationKeys;
import carousel.service.sam.internal.host.ReapedProcess;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts a {@link Handover} to and from a map of JDK classes, which another version of this bundle can read after
 * this one is unloaded. The names and types of the entries must therefore not change.
 */
public final class HandoverFormat {
    private HandoverFormat() {}

    public static Map<String, Object> encode(Handover handover) {
        ApplicationSnapshot snapshot = handover.snapshot();
        Map<String, Object> entries = new HashMap<>();
        entries.put("settings", Map.copyOf(handover.settings()));
        markAsCurrent(entries);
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
    public static Handover decode(String name, Map<String, Object> entries) {
        Map<String, String> settings = new HashMap<>();
        if (entries.get("settings") instanceof Map<?, ?> keys) {
            keys.forEach((key, value) -> settings.put(String.valueOf(key), String.valueOf(value)));
        }
        upgrade(settings, entries);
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

    // For nodes of 0.8.0: their supervisor writes the removed names of some keys, and the defaults of two keys as
    // values. Any difference from corosync.conf would restart the application.

    private static void markAsCurrent(Map<String, Object> entries) {
        entries.put("omitsDefaults", true);
        entries.put("hasExplicitStopTimeout", true);
    }

    private static void upgrade(Map<String, String> settings, Map<String, Object> entries) {
        if (entries.containsKey("omitsDefaults")) {
            return;
        }
        ApplicationKeys.SUCCESSORS.forEach((removed, successor) -> {
            if (settings.containsKey(removed)) {
                settings.put(successor, settings.remove(removed));
            }
        });
        settings.remove("singleton", "no");
        if (!entries.containsKey("hasExplicitStopTimeout")) {
            settings.remove("stop_timeout", Long.toString(Application.STOP_TIMEOUT_MILLIS));
        }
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
