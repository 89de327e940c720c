package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.maglev.BalancerStatus.Role;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.floating.FloatingHost.Abstention;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the offers for a set of two addresses with the result of the election. */
class FloatingOfferTest {
    private static final ServiceId SERVICE = new ServiceId(ServiceId.Kind.FLOATING_ADDRESS, "a");
    private static final Fitness FIT = new Fitness(2, 2, false);

    /** Starts three nodes. Node 1 is the owner, and node 2 has the next priority. */
    private static TestElectors start(String line) {
        TestElectors ring = new TestElectors(
                1,
                2,
                List.of(TestElectors.parse(
                        "a", "addr: 192.0.2.1 192.0.2.2", "priority.1: 250", "priority.2: 200", line)));
        for (int id = 1; id <= 3; id++) {
            ring.start(id).setFitness("a", FIT);
        }
        ring.pass(1000);
        assertEquals(List.of(1), ring.owners("a"));
        return ring;
    }

    @ParameterizedTest
    @CsvSource({
        "2, false,    0, NONE,        true",
        "2, true,     0, NONE,        true", // a weighted check has no result yet
        "2, false,  -50, NONE,        true", // a weighted check fails
        "1, false,    0, NONE,        false",
        "1, true,     0, NONE,        false",
        "0, true,     0, NONE,        false",
        "0, false,    0, NONE,        false",
        "0, false,    0, MAINTENANCE, false"
    })
    void preferredSpareTakesOverExactlyIfItsOfferIsUsable(
            int usable, boolean isPending, int priorityChange, Abstention abstention, boolean isUsable) {
        TestElectors ring = start("quorum: yes");
        ring.node(2).setFitness("a", new Fitness(usable, 2, isPending, priorityChange, abstention, true, Level.READY));
        ring.pass(1000);
        assertEquals(isUsable, ring.node(2).isUsable());
        assertEquals(
                Optional.of(ServiceOffer.usable(SERVICE, 1, true)),
                ring.node(3).status().offer());
        ring.kill(1);
        ring.pass(1000);
        assertEquals(List.of(isUsable ? 2 : 3), ring.owners("a"));
    }

    @Test
    void failoverTriesADoubtfulNodeIfNoneIsUsable() {
        TestElectors ring = start("quorum: yes");
        ring.node(2).setFitness("a", new Fitness(0, 2, false));
        ring.node(3).obstacles = Map.of(Packets.address("192.0.2.2"), "This node is cut off.");
        ring.node(3).report();
        ring.pass(1000);
        assertEquals(
                Optional.of(ServiceOffer.unusable(SERVICE, 1, true, "It cannot serve 192.0.2.2.")),
                ring.node(3).status().offer());
        ring.kill(1);
        ring.pass(1000);
        assertEquals(List.of(3), ring.owners("a"));
    }

    @ParameterizedTest
    @CsvSource({"yes, false", "no, true"})
    void nodeWithoutQuorumIsUsableOnlyIfTheSectionNeedsNone(String quorum, boolean isUsable) {
        TestElectors ring = start("quorum: " + quorum);
        ring.group.change(List.of(Set.of(1, 3, 4, 5), Set.of(2)));
        ring.pass(1000);
        ServiceOffer offer = ring.node(2).status().offer().orElseThrow();
        assertEquals(isUsable, offer.isUsable());
        assertEquals(!isUsable, offer.needsQuorum());
        assertEquals(isUsable, ring.owners("a").contains(2));
    }

    @Test
    void spareWhoseHostHangsIsUnusableAndLosesTheElection() {
        TestElectors ring = start("quorum: yes");
        ring.node(1).elector.setHostStalled(true);
        ring.node(2).elector.setHostStalled(true);
        ring.pass(1000);
        assertEquals(List.of(1), ring.owners("a"), "the suspicion alone must not move the addresses");
        assertFalse(ring.node(2).isUsable());
        ring.kill(1);
        ring.pass(1000);
        assertEquals(List.of(3), ring.owners("a"));
        ring.node(2).elector.setHostStalled(false);
        assertTrue(ring.node(2).isUsable());
    }

    @ParameterizedTest
    @CsvSource({"READY, STANDBY", "PENDING, PENDING", "BLOCKED, BLOCKED"})
    void spareOfASingletonKeepsItsRoleThroughAFailoverAndALossOfQuorum(Level outlook, Role role) {
        TestElectors ring = start("application: db");
        for (int id = 2; id <= 3; id++) {
            ring.node(id).setFitness("a", new Fitness(0, 2, false, 0, Abstention.SINGLETON, true, outlook));
        }
        ring.pass(1000);
        for (int failed : List.of(1, 3)) {
            assertEquals(role, ring.node(2).status().role());
            ring.kill(failed);
            ring.pass(1000);
            assertEquals(role, ring.node(2).status().role());
            assertEquals(Map.of(), ring.node(2).status().obstacles());
            assertEquals(List.of(), ring.owners("a"));
        }
    }

    @Test
    void excludedNodeMakesNoOffer() {
        assertEquals(Optional.empty(), start("priority.3: 0").node(3).status().offer());
    }

    @Test
    void nodeOutsideTheGroupIsUnusable() {
        TestElectors ring = start("quorum: no");
        assertTrue(ring.node(2).isUsable());
        ring.node(2).elector.membershipChanged(List.of());
        assertFalse(ring.node(2).isUsable());
    }

    @Test
    void stoppingNodeIsUnusable() {
        TestElectors ring = start("quorum: yes");
        ring.node(2).fitness.clear(); // the last pass of a stopping node visits no section
        ring.node(2).report();
        assertFalse(ring.node(2).isUsable());
    }
}
