package carousel.service.maglev.internal.common.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Presence;
import carousel.service.maglev.internal.floating.FloatingHost.Ability;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FloatingOwnerTest {
    private static final Fitness FIT = new Fitness(1, 1, false);

    @Test
    void balancersElectThroughTheirGroupAndNameStandby() {
        TestCluster cluster = new TestCluster();
        cluster.start();
        cluster.node(1).set("floating.web.priority.3", "200");
        InetAddress address = Packets.address("192.0.2.10");
        cluster.nodes.forEach((id, node) -> node.balancer
                .elector()
                .abilityChanged(new Ability(
                        Map.of("web", FIT),
                        new Presence(Set.of(), Map.of(address, Packets.address("192.0.2." + id))))));
        cluster.loop.advanceMillis(500);
        assertEquals(Set.of("web"), cluster.node(3).assignment.owned());
        assertEquals(
                Map.of(address, Packets.address("192.0.2.1")),
                cluster.node(3).assignment.standbyHops());
        cluster.kill(3);
        assertEquals(Set.of("web"), cluster.node(1).assignment.owned());
        cluster.isQuorate = false;
        cluster.loop.advanceMillis(1000);
        assertEquals(Set.of(), cluster.node(1).assignment.owned());
    }

    @Test
    void onlyACleanStopLetsTheSuccessorSkipItsProbes() {
        TestCluster cluster = new TestCluster();
        cluster.start();
        cluster.node(1).set("floating.web.priority.3", "200");
        cluster.nodes
                .values()
                .forEach(node -> node.balancer
                        .elector()
                        .abilityChanged(new Ability(Map.of("web", FIT), new Presence(Set.of(), Map.of()))));
        cluster.loop.advanceMillis(500);
        cluster.node(3).balancer.stop();
        cluster.loop.advanceMillis(100);
        assertEquals(Set.of("web"), cluster.node(1).assignment.owned());
        assertEquals(Set.of("web"), cluster.node(1).assignment.peers().handedOver());

        cluster.loop.advanceMillis(5000);
        cluster.kill(1);
        assertEquals(Set.of("web"), cluster.node(2).assignment.owned());
        assertEquals(Set.of(), cluster.node(2).assignment.peers().handedOver());
    }
}
