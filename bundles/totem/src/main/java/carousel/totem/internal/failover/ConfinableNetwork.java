package carousel.totem.internal.failover;

import carousel.api.knet.Connectivity;
import carousel.api.totem.TotemNetwork;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.MessageType;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Wraps the ring's network so that a quarantine can restrict which nodes are sent to (protocol rules ). */
public final class ConfinableNetwork implements TotemNetwork {
    private final TotemNetwork network;

    private @Nullable NodeSet recipients;

    public ConfinableNetwork(TotemNetwork network) {
        this.network = network;
    }

    /** Sends only to these nodes from now on, or to all nodes if null. The set is not copied. */
    void confineTo(@Nullable NodeSet nodes) {
        recipients = nodes;
    }

    @Override
    public void broadcast(ByteBuffer datagram, boolean loopback) {
        NodeSet nodes = recipients;
        if (nodes == null) {
            network.broadcast(datagram, loopback);
            return;
        }
        if (Header.type(datagram, datagram.position()) == MessageType.MERGE_DETECT) {
            return;
        }
        for (int i = 0; i < nodes.size(); i++) {
            network.unicast(nodes.get(i), datagram);
        }
    }

    @Override
    public void unicast(int nodeId, ByteBuffer datagram) {
        NodeSet nodes = recipients;
        if (nodes == null || nodes.contains(nodeId)) {
            network.unicast(nodeId, datagram);
        }
    }

    @Override
    public int preferredDatagramBytes() {
        return network.preferredDatagramBytes();
    }

    @Override
    public Connectivity connectivity() {
        return network.connectivity();
    }
}
