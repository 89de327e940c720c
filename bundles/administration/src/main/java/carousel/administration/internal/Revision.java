package carousel.administration.internal;

/**
 * Orders the changes of an entry.
 *
 * @param millis the initiator's clock, or just above its peers' latest revision if that is higher
 * @param nodeId the initiator's id, which breaks ties
 */
record Revision(long millis, int nodeId) {
    boolean isAfter(Revision other) {
        return millis == other.millis ? nodeId > other.nodeId : millis > other.millis;
    }
}
