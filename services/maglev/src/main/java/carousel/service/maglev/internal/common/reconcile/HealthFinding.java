package carousel.service.maglev.internal.common.reconcile;

/**
 * This node's own verdict on a backend, which may differ from the verdict of the majority.
 *
 * @param detail why the backend is dead, or what the check could not prove for a live one; otherwise empty
 * @param isRun false if the node could not run the last check. A backend then counts as alive, and the check of a
 *     floating address keeps its verdict
 */
public record HealthFinding(boolean isAlive, String detail, boolean isRun) {
    public HealthFinding(boolean isAlive, String detail) {
        this(isAlive, detail, true);
    }
}
