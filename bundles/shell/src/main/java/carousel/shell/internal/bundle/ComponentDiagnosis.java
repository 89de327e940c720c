package carousel.shell.internal.bundle;

import carousel.replacement.BundlePart;
import carousel.replacement.BundleParts;
import carousel.text.Printable;
import java.util.List;
import java.util.function.Predicate;

/** Explains why the components and cluster services of an active bundle are not running. */
record ComponentDiagnosis(BundleParts parts) {
    /** Returns one message per problem. A delayed component that waits for its first user has none. */
    List<String> problems() {
        return messages(part -> part.state() != BundlePart.State.WORKING
                && (part.kind() == BundlePart.Kind.COMPONENT || part.state() != BundlePart.State.DISABLED));
    }

    /** Returns one message for each part that has failed. */
    List<String> failures() {
        return messages(part -> part.state() == BundlePart.State.FAILED || part.state() == BundlePart.State.ACTIVATING);
    }

    private List<String> messages(Predicate<BundlePart> selected) {
        return parts.parts().stream()
                .filter(selected)
                .map(part -> (part.kind() == BundlePart.Kind.COMPONENT ? "Component " : "Service ") + part.name() + " "
                        + reason(part))
                .map(Printable::of)
                .distinct()
                .toList();
    }

    private static String reason(BundlePart part) {
        return switch (part.state()) {
            case WORKING -> "works.";
            case DISABLED -> "is disabled. Its bundle or \"scr:enable\" can enable it.";
            case ACTIVATING -> "failed to activate, or is still activating. \"log:display OSGI\" shows the errors.";
            case NEEDS_CONFIGURATION ->
                "waits for " + part.detail() + ". Create a .cfg file of that name in the settings directory.";
            case NEEDS_BUNDLE -> "waits for " + part.detail() + ".";
            case FAILED ->
                (part.kind() == BundlePart.Kind.COMPONENT ? "failed to activate: " : "failed to attach: ")
                        + part.detail();
        };
    }
}
