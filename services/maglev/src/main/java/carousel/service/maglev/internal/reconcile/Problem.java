package carousel.service.maglev.internal.reconcile;

/**
 * An unmet precondition or a failure on this node.
 *
 * @param subject the data plane, address, pool or other part that has the problem
 * @param message the cause and the remedy
 */
public record Problem(String subject, String message) {
    @Override
    public String toString() {
        return subject + ": " + message;
    }
}
