package carousel.shell.internal.view;

import carousel.api.internal.ParentStatus;
import carousel.text.Json.JsonObject;
import org.jspecify.annotations.Nullable;

/** Adds a satellite's parent to the output of the status commands. */
final class ParentView {
    private ParentView() {}

    /** Returns null on a ring member. */
    static @Nullable ParentStatus of(ParentStatus.@Nullable Source satellite) {
        return satellite == null ? null : satellite.parentStatus();
    }

    static JsonObject addTo(JsonObject json, @Nullable ParentStatus parent) {
        if (parent == null) {
            return json;
        }
        json.withNode("parent", parent.parentId());
        return parent.parentId() == 0
                ? json.with("no_parent_reason", parent.reason())
                : json.with("parent_address", parent.address());
    }
}
