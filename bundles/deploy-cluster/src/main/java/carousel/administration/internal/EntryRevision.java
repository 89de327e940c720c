package carousel.administration.internal;

/**
 * The version of a catalogue entry, which determines the later of two changes.
 *
 * @param millis the time of the change on the node that started it, raised if necessary to exceed the latest revision
 *     of the other nodes
 * @param nodeId the node that started the change; it breaks ties
 */
record EntryRevision(long millis, int nodeId) {
    boolean isAfter(EntryRevision other) {
        return millis == other.millis ? nodeId > other.nodeId : millis > other.millis;
    }
}
