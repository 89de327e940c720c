package carousel.service.satellite.internal.send;

import carousel.api.internal.cpg.GroupRelay;

/**
 * Pauses this node's senders while the parent forwards messages more slowly than they send. Otherwise the backlog would
 * disconnect satellites that are not at fault. Use it on the event loop only.
 */
public final class Congestion {
    private final GroupRelay relay;
    private int laggingConnections;

    public Congestion(GroupRelay relay) {
        this.relay = relay;
    }

    /** Records that a connection has begun or ceased to lag. */
    void lagging(boolean isLagging) {
        laggingConnections += isLagging ? 1 : -1;
        if (laggingConnections == (isLagging ? 1 : 0)) {
            relay.setCongested(isLagging);
        }
    }
}
