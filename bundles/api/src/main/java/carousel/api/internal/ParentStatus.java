package carousel.api.internal;

/**
 * A satellite's view of its parent. Immutable.
 *
 * @param parentId the parent's node id, or 0 if the satellite has none
 * @param address the parent's IP address, or an empty string
 * @param reason a clause that explains why the satellite has no parent, or an empty string if it has one
 */
public record ParentStatus(int parentId, String address, String reason) {
    /** Returns a text such as {@code node 2 at 10.0.0.2}, or {@code none} with the reason. */
    public String describe() {
        return parentId == 0 ? "none: " + reason : "node " + Integer.toUnsignedString(parentId) + " at " + address;
    }

    /** The OSGi service that only a satellite has. Thread-safe. */
    public interface Source {
        /** Returns the current state without blocking. */
        ParentStatus parentStatus();
    }
}
