package carousel.administration.internal;

/**
 * Orders the changes of an entry.
 *
 * @param millis the initiator's clock, or just above the latest revision of its peers if that is higher
 * @param nodeId the initiator, which decides a tie
 */
record Revision(long millis, int nodeId) {
    boolean isAfter(Revision other) {
        return millis == other.millis ? nodeId > other.nodeId : millis > other.millis;
    }
}
