package carousel.service.maglev.internal.common.reconcile;

/**
 * This node's own verdict on a backend, which may differ from the verdict of the majority.
 *
 * @param isAlive the last verdict. It is true if there is none, and for a backend whose last check could not run
 * @param detail why the backend is dead, what the check could not prove for a live one, or why it could not run;
 *     otherwise empty
 */
public record HealthFinding(boolean isAlive, String detail, Basis basis) {
    /** How recently the node could run the check. */
    public enum Basis {
        /** The last attempt ran. */
        CURRENT,
        /** Fewer than {@code fall} attempts in a row could not run. */
        RECENT,
        /** The check has run, but its last {@code fall} attempts could not. */
        STALE,
        /** The check has never run. */
        NONE
    }

    public HealthFinding(boolean isAlive, String detail) {
        this(isAlive, detail, Basis.CURRENT);
    }

    /** Returns whether the node could run the last check. */
    public boolean isRun() {
        return basis == Basis.CURRENT;
    }
}
