package carousel.service.satellite.internal;

import carousel.api.internal.cpg.GroupRelay;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkChannel;
import java.util.List;

/** Holds what a parent tells a satellite when it connects. Use it on the event loop only. */
final class Greetings {
    private final ServiceContext node;
    private final GroupRelay relay;

    private List<Integer> members = List.of();
    private RingId ring = RingId.NONE;
    private long idleTimeoutMillis;

    Greetings(ServiceContext node, GroupRelay relay) {
        this.node = node;
        this.relay = relay;
        idleTimeoutMillis = configuredTimeoutMillis();
    }

    void ringFormed(RingId newRing, List<Integer> newMembers) {
        ring = newRing;
        members = newMembers;
    }

    Frame.ParentHello hello(int satelliteId, boolean isQuorate) {
        return new Frame.ParentHello(
                relay.enableDatagrams() ? Frame.DATAGRAM_VERSION : Frame.PARENT_VERSION,
                node.control().configuration().clusterName(),
                node.nodeId(),
                satelliteId,
                isQuorate,
                ring,
                members);
    }

    long idleTimeoutMillis() {
        return idleTimeoutMillis;
    }

    /** Follows the token timeout, which a reload or cmap can change. Returns whether the idle timeout has changed. */
    boolean updateIdleTimeout() {
        long before = idleTimeoutMillis;
        idleTimeoutMillis = configuredTimeoutMillis();
        return idleTimeoutMillis != before;
    }

    /** TCP doubles its delay for each retransmission, so an outage can silence a connection for twice its length. */
    private long configuredTimeoutMillis() {
        long tokenMillis = node.control().configuration().totem().tokenMillis();
        return Math.max(LinkChannel.IDLE_TIMEOUT_MILLIS, 2 * tokenMillis);
    }
}
