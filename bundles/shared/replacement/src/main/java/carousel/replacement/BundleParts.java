package carousel.replacement;

import carousel.replacement.BundlePart.Kind;
import carousel.replacement.BundlePart.State;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The components and cluster services of a bundle at one moment. All strings are clauses about the bundle.
 *
 * @param hasActivator whether the bundle has started through a {@code Bundle-Activator}
 * @param isLibrary whether it exports packages, and so can be useful without running any code
 */
public record BundleParts(List<BundlePart> parts, boolean hasActivator, boolean isLibrary) {
    /** The state of a bundle that is not active. */
    public static final BundleParts NONE = new BundleParts(List.of(), false, false);

    private Stream<BundlePart> of(Kind kind, State state) {
        return parts.stream().filter(part -> part.kind() == kind && part.state() == state);
    }

    /** Returns whether some part is in a state. */
    public boolean has(State state) {
        return parts.stream().anyMatch(part -> part.state() == state);
    }

    /** Returns whether a component or a service has failed. */
    public boolean hasFailure() {
        return parts.stream().anyMatch(BundlePart::hasFailed);
    }

    private boolean hasWorking(Kind kind) {
        return of(kind, State.WORKING).findAny().isPresent();
    }

    /** Returns what the waiting parts need, or an empty string if none waits. */
    public String needs() {
        return parts.stream()
                .filter(BundlePart::isWaiting)
                .map(BundlePart::clause)
                .distinct()
                .collect(Collectors.joining(", and "));
    }

    /** Returns whether the bundle only waits. The component of a service that waits for its id does nothing either. */
    public boolean isWaiting() {
        return !hasWorking(Kind.SERVICE)
                && (of(Kind.SERVICE, State.NEEDS_BUNDLE).findAny().isPresent()
                        || (!needs().isEmpty() && !hasWorking(Kind.COMPONENT)));
    }

    /** Returns the state of a bundle that has not failed, for the log and for lists. */
    public String summary() {
        String needs = needs();
        return needs.isEmpty() ? "runs" : (isWaiting() ? "is waiting: " : "runs, but ") + needs;
    }

    /** Returns which service has the id of another service. */
    public Optional<String> idConflict() {
        return idConflictSince(NONE);
    }

    /** Returns which service has the id of another service, unless that was so in the earlier version too. */
    Optional<String> idConflictSince(BundleParts earlier) {
        return parts.stream()
                .filter(BundlePart::lacksId)
                .filter(part -> earlier.parts.stream().noneMatch(old -> old.isSameAs(part) && old.lacksId()))
                .map(part -> "its service " + part.name() + " has " + part.detail())
                .findFirst();
    }

    /** Returns the error of a part, unless that part had failed in the earlier version too. */
    Optional<String> failureSince(BundleParts earlier) {
        return parts.stream()
                .filter(BundlePart::hasFailed)
                .filter(part -> earlier.parts.stream().noneMatch(old -> old.isSameAs(part) && old.hasFailed()))
                .map(BundlePart::clause)
                .findFirst();
    }

    /**
     * Returns why the bundle no longer provides what its earlier version did. A part that the new version omits or
     * disables counts as removed on purpose, if another part of its kind still works.
     */
    Optional<String> lossSince(BundleParts earlier) {
        for (BundlePart part : parts) {
            // The update itself may have withdrawn an old requirement for a while, such as the ready node.
            boolean hasNewNeed = part.isWaiting()
                    && earlier.of(part.kind(), State.WORKING)
                            .anyMatch(old ->
                                    old.isSameAs(part) && !old.requirements().containsAll(part.requirements()));
            if (hasNewNeed) {
                return Optional.of(part.clause());
            }
        }
        if (earlier.hasWorking(Kind.SERVICE) && !hasWorking(Kind.SERVICE)) {
            String names = earlier.of(Kind.SERVICE, State.WORKING)
                    .map(BundlePart::name)
                    .collect(Collectors.joining(", "));
            return Optional.of(withNeeds("it has no attached service in place of " + names));
        }
        if (hasWorking(Kind.COMPONENT)) {
            return Optional.empty();
        }
        if (earlier.hasWorking(Kind.COMPONENT)) {
            boolean hasActivatorInstead = hasActivator && !earlier.hasActivator && needs().isEmpty();
            return hasActivatorInstead ? Optional.empty() : Optional.of(withNeeds("it has no working component"));
        }
        return earlier.hasActivator && !hasActivator && (isWaiting() || !isLibrary)
                ? Optional.of(withNeeds("it has neither an activator nor a working component"))
                : Optional.empty();
    }

    private String withNeeds(String loss) {
        return needs().isEmpty() ? loss : loss + ", because " + needs();
    }
}
