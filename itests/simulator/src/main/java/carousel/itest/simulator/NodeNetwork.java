package carousel.itest.simulator;

import carousel.api.internal.knet.Connectivity;
import carousel.api.internal.knet.Knet;
import carousel.api.internal.totem.TotemNetwork;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Passes a ring member's datagrams to the checker, and then to knet or directly to the network. */
final class NodeNetwork implements TotemNetwork {
    private final Simulation simulation;
    private final SimulatedNode node;
    private final @Nullable Knet knet;

    NodeNetwork(Simulation simulation, SimulatedNode node, @Nullable Knet knet) {
        this.simulation = simulation;
        this.node = node;
        this.knet = knet;
    }

    @Override
    public Connectivity connectivity() {
        return knet == null ? Connectivity.NONE : knet.connectivity();
    }

    @Override
    public void broadcast(ByteBuffer datagram, boolean loopback) {
        byte[] bytes = copy(datagram);
        simulation.sent(node, bytes);
        if (knet == null) {
            simulation.network.broadcast(node, bytes, loopback);
        } else {
            knet.broadcast(datagram, loopback);
        }
    }

    @Override
    public void unicast(int nodeId, ByteBuffer datagram) {
        byte[] bytes = copy(datagram);
        simulation.sent(node, bytes);
        if (knet == null) {
            simulation.network.unicast(node, nodeId, bytes);
        } else {
            knet.unicast(nodeId, datagram);
        }
    }

    private static byte[] copy(ByteBuffer datagram) {
        byte[] bytes = new byte[datagram.remaining()];
        datagram.get(datagram.position(), bytes);
        return bytes;
    }
}
