package carousel.replacement;

import java.util.Set;

/**
 * The state of one component or cluster service of a started bundle.
 *
 * @param detail the error of a failed part, or what a waiting part needs
 * @param requirements the settings and services that a working part requires, or those that a waiting part lacks
 */
public record BundlePart(Kind kind, String name, State state, String detail, Set<String> requirements) {
    /** The type of a part. */
    public enum Kind {
        COMPONENT,
        SERVICE
    }

    /** Whether a part does its job. */
    public enum State {
        WORKING,
        /** The part is not meant to run now. */
        DISABLED,
        /** The component has all that it needs, but is not active. Felix records no error if a method is missing. */
        ACTIVATING,
        NEEDS_CONFIGURATION,
        /** The part waits for an OSGi service, or for a service id that another bundle uses. */
        NEEDS_BUNDLE,
        FAILED
    }

    boolean isWaiting() {
        return state == State.NEEDS_CONFIGURATION || state == State.NEEDS_BUNDLE;
    }

    /** Returns whether this is a cluster service whose id another service uses. */
    boolean lacksId() {
        return kind == Kind.SERVICE && state == State.NEEDS_BUNDLE;
    }

    boolean hasFailed() {
        return state == State.FAILED || state == State.ACTIVATING;
    }

    boolean isSameAs(BundlePart other) {
        return kind == other.kind && name.equals(other.name);
    }

    /** Returns a clause that says why the part does not work. */
    String clause() {
        return (kind == Kind.COMPONENT ? "its component " : "its service ")
                + name
                + (isWaiting() ? " waits for " : hasFailed() ? " failed: " : " is disabled")
                + detail;
    }
}
