package carousel.shell.internal.view;

import carousel.api.internal.ParentStatus;
import org.jspecify.annotations.Nullable;

/** Adds a satellite's parent to the output of the status commands. */
final class ParentView {
    record ParentJson(
            long parent,
            @Nullable String noParentReason,
            @Nullable String parentAddress) {}

    private ParentView() {}

    /** Returns null on a ring member. */
    static @Nullable ParentStatus of(ParentStatus.@Nullable Source satellite) {
        return satellite == null ? null : satellite.parentStatus();
    }

    /** Returns the members to merge into a command's JSON, or null on a ring member. */
    static @Nullable ParentJson json(@Nullable ParentStatus parent) {
        if (parent == null) {
            return null;
        }
        return parent.parentId() == 0
                ? new ParentJson(0, parent.reason(), null)
                : new ParentJson(Integer.toUnsignedLong(parent.parentId()), null, parent.address());
    }
}
