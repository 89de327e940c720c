package carousel.service.maglev.internal.common.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.balancer.packet.States;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Moves the connections of a draining backend from node 1 to other balancers. */
class DrainingFlowsTest {
    private static final int SYN = 0x02;
    private static final int ACK = 0x10;
    private static final int DRAINING = 11;

    private final TestCluster cluster = new TestCluster();

    /** The client ports of the draining backend's connections. There are more than one message holds. */
    private List<Integer> ports = List.of();

    /** Returns the last byte of the address of the backend that gets a packet. */
    private int backend(int nodeId, int port, int flags) {
        return cluster.node(nodeId)
                .plane
                .accept(Packets.tcp("10.9.1.5", port, States.VIP, 80, flags))
                .packets()
                .get(0)
                .get(19);
    }

    private long continued(int nodeId) {
        return ports.stream()
                .filter(port -> backend(nodeId, port, ACK) == DRAINING)
                .count();
    }

    @BeforeEach
    void drain() {
        cluster.start();
        ports = IntStream.range(10_000, 25_000)
                .filter(port -> backend(1, port, ACK) == DRAINING)
                .boxed()
                .toList();
        var _ = cluster.node(1).balancer.change(BackendChange.drain("10.77.0.11"));
        cluster.loop.advanceMillis(500);
        assertNotEquals(0, ports.size());
        assertEquals(ports.size(), continued(1));
    }

    @Test
    void newOwnerContinuesOldConnectionsAndSendsNewOnesElsewhere() {
        assertEquals(0, cluster.node(2).plane.flows().get("web.10.77.0.11"), "a standby counts no flows");
        cluster.node(2).installer.drainingFlows().takeOver();
        assertEquals(ports.size(), continued(2));
        assertNotEquals(DRAINING, backend(2, ports.get(0), SYN));
    }

    @Test
    void balancersTakeOverTheFlowsOfOneThatLeaves() {
        cluster.loop.advanceMillis(120_000);
        cluster.kill(1);
        assertEquals(ports.size(), continued(2));
        assertEquals(ports.size(), continued(3));
    }

    @Test
    void restartedNodeLearnsTheFlowsBeforeItPreempts() {
        cluster.kill(2);
        cluster.add(2, TestCluster.keys());
        cluster.loop.advanceMillis(500);
        cluster.node(2).installer.drainingFlows().takeOver();
        assertEquals(ports.size(), continued(2));
    }

    @Test
    void connectionThatTheNewOwnerKnowsKeepsItsBackend() {
        int own = backend(2, ports.get(0), SYN);
        cluster.node(2).installer.drainingFlows().takeOver();
        assertEquals(own, backend(2, ports.get(0), ACK));
    }
}
