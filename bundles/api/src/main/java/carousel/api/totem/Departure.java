package carousel.api.totem;

/**
 * A node's exit from this member's ring.
 *
 * @param nodeId the node that left
 * @param ring the ring that was installed after it left
 * @param announced whether this member received the node's leave message, which a node sends when it stops cleanly or
 *     withdraws into quarantine. Otherwise the node crashed or became unreachable, or the message was lost
 * @param ageMillis the time between the installation of that ring and the snapshot
 */
public record Departure(int nodeId, RingId ring, boolean announced, long ageMillis) {}
