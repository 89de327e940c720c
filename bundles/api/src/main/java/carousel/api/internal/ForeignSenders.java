package carousel.api.internal;

import java.util.Set;

/** A ring member that queues messages for nodes outside the ring. Use it on the event loop. */
public interface ForeignSenders {
    /**
     * Discards the unsent messages of all nodes outside the ring, except those of the given nodes. Call it only while
     * the services synchronise in a ring to which no other member has come with this one. Another member could otherwise
     * be waiting for the rest of a discarded message.
     */
    void retainForeignSenders(Set<Integer> nodeIds);
}
