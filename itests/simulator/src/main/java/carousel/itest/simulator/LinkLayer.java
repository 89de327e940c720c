package carousel.itest.simulator;

import java.util.Set;

/**
 * The settings of a simulation whose nodes run knet below the ring.
 *
 * @param links the number of links between each two nodes; each link is a network of its own
 * @param daemons the nodes that behave like Corosync daemons: Corosync's timing, and none of Carousel's extensions
 * @param baseTokenMillis {@code totem.token} as it is written in the file, without the coefficient
 * @param evictionMillis the silence after which a ring of Carousel nodes evicts a member
 * @param quarantineMillis {@code totem.quarantine_time}
 */
public record LinkLayer(
        int links, Set<Integer> daemons, long baseTokenMillis, long evictionMillis, long quarantineMillis) {
    /** Backoff multiplies the quarantine time by at most this factor. */
    private static final int MAX_BACKOFF = 32;

    /** Returns the longest time for which a node with healthy links can stay in quarantine. */
    public long maxHoldDownMillis() {
        return MAX_BACKOFF * quarantineMillis;
    }
}
