package carousel.cluster.internal.protocol;

import java.util.EnumSet;
import java.util.Set;

/**
 * A change that a command requests.
 *
 * @param user the user for the history
 * @param action the subcommand and its operands, for the history
 */
public record Change(
        ChangeCoordinator.Edit edit, ChangeOptions options, String user, String action, Set<Condition> conditions) {
    public enum Condition {
        /** The change fails if a running node is not managed. */
        ALL_MANAGED,
        /** The change fails if a node that it admits could not safely get its vote afterwards. */
        SAFE_PROMOTION,
        /** The change is only previewed if it would interrupt a service. */
        NOT_DISRUPTIVE
    }

    public static Change of(ChangeCoordinator.Edit edit, ChangeOptions options, String user, String action) {
        return new Change(edit, options, user, action, Set.of());
    }

    public Change with(ChangeCoordinator.Edit newEdit) {
        return new Change(newEdit, options, user, action, conditions);
    }

    public Change with(Condition condition) {
        Set<Condition> all = EnumSet.of(condition);
        all.addAll(conditions);
        return new Change(edit, options, user, action, all);
    }
}
