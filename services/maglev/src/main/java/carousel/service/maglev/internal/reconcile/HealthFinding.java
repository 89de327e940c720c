package carousel.service.maglev.internal.reconcile;

/**
 * This node's own verdict on a backend, which may differ from the verdict of the majority.
 *
 * @param detail why the backend is dead, or what the check could not prove for a live one; otherwise empty
 */
public record HealthFinding(boolean isAlive, String detail) {}
