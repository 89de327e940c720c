package carousel.itests.satellite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupName;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.Satellites;
import carousel.api.totem.RingId;
import carousel.itest.support.TestNode;
import carousel.itest.support.TestSatellite;
import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.traffic.GroupEventLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.osgi.framework.Bundle;

/** 300 satellites around three parents. */
@Alone
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ManySatellitesIT {
    private static final int COUNT = 300;
    private static final int FIRST = 1001;
    private static final int ALL = COUNT + 3;

    private static SatelliteCrowd crowd;

    @BeforeAll
    static void start() throws InterruptedException {
        crowd = new SatelliteCrowd(COUNT);
        crowd.joinAll();
    }

    @AfterAll
    static void stop() {
        if (crowd != null) {
            crowd.close();
        }
    }

    private static RingId ring() {
        return crowd.cluster.node(1).status().ring().ring();
    }

    private static void assertRingOfThree() {
        for (TestNode node : crowd.cluster.nodes()) {
            assertEquals(List.of(1, 2, 3), node.status().ring().members());
            assertEquals(List.of(1, 2, 3), node.quorum().members());
            assertTrue(node.quorum().quorate());
        }
    }

    /**
     * Returns the reasons for a satellite's joins and leaves from now on. Earlier ones depend on the host: if it stalls
     * this JVM for five seconds while all satellites start, their connections time out and they join again.
     */
    private static Supplier<List<String>> reasonsFromNow(int satellite) {
        int earlier = crowd.eventLog(1).reasons(satellite).size();
        return () -> crowd.eventLog(1).reasons(satellite).stream().skip(earlier).toList();
    }

    /** What {@code carousel:satellites} says on each parent, once all say the same. */
    private static String awaitOneList(int... parents) throws InterruptedException {
        List<String> lists = new ArrayList<>();
        Await.untilAsserted("all parents have one list", SatelliteCrowd.TIMEOUT, () -> {
            lists.clear();
            for (int parent : parents) {
                lists.add(SatelliteCrowd.command(crowd.cluster.node(parent)));
            }
            assertEquals(1, lists.stream().distinct().count());
            for (TestSatellite satellite : crowd.cluster.satellites()) {
                String line = satellite.id() + " (satellite-" + (satellite.id() - FIRST + 1) + ") parent "
                        + satellite.parent();
                assertTrue(lists.get(0).lines().anyMatch(line::equals), line);
            }
        });
        return lists.get(0);
    }

    @Test
    @Order(1)
    void parentsShareSatellitesWithoutAddingThemToTheRing() throws Exception {
        assertEquals(Set.of(1, 2, 3), crowd.held().keySet());
        crowd.spread(1, 2, 3);
        crowd.awaitMembers(ALL);
        assertRingOfThree();
        awaitOneList(1, 2, 3);
    }

    @Test
    @Order(2)
    void allReceiveTheSameMessagesInOrder() throws Exception {
        for (int i = 0; i < 20; i++) {
            crowd.send(FIRST + i, "from outside");
            crowd.send(1 + i % 3, "from the ring " + i);
        }
        crowd.awaitMessages(40);
        assertEquals(40, crowd.common(40).size());
        assertTrue(crowd.eventLog(2).messages().contains("1005 from outside"));
    }

    @Test
    @Order(2)
    void satelliteListsAGroupThatItHasNotJoined() throws Exception {
        GroupEventLog events = new GroupEventLog();
        try (CpgSession session = crowd.satellite(FIRST + 5).cpg().join("small", events)) {
            Await.until("it has joined", SatelliteCrowd.TIMEOUT, () -> events.members() == 1);
            Cpg other = crowd.satellite(FIRST + 6).cpg();
            Await.untilAsserted("another satellite lists it", SatelliteCrowd.TIMEOUT, () -> {
                assertEquals(List.of(session.self()), other.members("small").get(1, TimeUnit.MINUTES));
                assertEquals(
                        List.of(session.self()),
                        other.groups().get(1, TimeUnit.MINUTES).get(GroupName.of("small")));
            });
        }
    }

    /** Waits until each satellite has received the same last joins and leaves as node 1, in the same order. */
    private static void awaitSameChanges(List<TestSatellite> satellites, int count) throws InterruptedException {
        Await.untilAsserted("all have the same changes", SatelliteCrowd.TIMEOUT, () -> {
            for (TestSatellite satellite : satellites) {
                assertEquals(lastChanges(1, count), lastChanges(satellite.id(), count));
            }
        });
    }

    private static List<Changed> lastChanges(int id, int count) {
        List<Changed> changes = crowd.eventLog(id).changes();
        return changes.subList(Math.max(0, changes.size() - count), changes.size());
    }

    /** Who leaves in order, who is cut off, and who comes again: the others are told, the ring stays. */
    @Test
    @Order(3)
    void reportsReasonsForJoinsAndLeaves() throws Exception {
        RingId before = ring();
        TestSatellite leaving = crowd.satellite(FIRST);
        TestSatellite killed = crowd.satellite(FIRST + 1);
        Supplier<List<String>> reasonsOfLeaving = reasonsFromNow(FIRST);
        Supplier<List<String>> reasonsOfKilled = reasonsFromNow(FIRST + 1);
        leaving.stop();
        killed.kill();
        crowd.forget(FIRST);
        crowd.forget(FIRST + 1);
        crowd.awaitMembers(ALL - 2);
        leaving.start();
        killed.start();
        crowd.cluster.awaitSatellites();
        crowd.join(FIRST, leaving.cpg());
        crowd.join(FIRST + 1, killed.cpg());
        crowd.awaitMembers(ALL);
        assertEquals(List.of("PROCDOWN", "JOIN"), reasonsOfLeaving.get());
        assertEquals(List.of("NODEDOWN", "JOIN"), reasonsOfKilled.get());
        assertEquals(before, ring());
        assertRingOfThree();
    }

    @Test
    @Order(4)
    void satelliteIsMovedByCommand() throws Exception {
        TestSatellite moved = crowd.satellite(FIRST + 10);
        int next = moved.parent() % 3 + 1;
        Supplier<List<String>> reasons = reasonsFromNow(moved.id());
        SatelliteCrowd.command(crowd.cluster.node(1), "move", "" + moved.id(), "" + next);
        Await.until("it is moved", SatelliteCrowd.TIMEOUT, () -> moved.parent() == next);
        crowd.send(moved.id(), "moved");
        crowd.awaitLast(moved.id() + " moved");
        assertEquals(List.of(), reasons.get(), "it has neither left nor joined");
    }

    @Test
    @Order(5)
    void drainsAndResumesParent() throws Exception {
        SatelliteCrowd.command(crowd.cluster.node(1), "drain", "2");
        crowd.awaitSpread(1, 3);
        crowd.awaitMembers(ALL);
        SatelliteCrowd.command(crowd.cluster.node(3), "resume", "2");
        assertEquals("the satellites are spread", SatelliteCrowd.command(crowd.cluster.node(3), "spread"));
        crowd.awaitSpread(1, 2, 3);
        crowd.awaitMembers(ALL);
        awaitOneList(1, 2, 3);
    }

    @Test
    @Order(6)
    void parentsBundleIsReplacedWithoutANewRing() throws Exception {
        RingId before = ring();
        for (Bundle bundle : crowd.cluster.node(3).context().getBundles()) {
            if (bundle.getSymbolicName().equals("carousel.service.satellite")) {
                bundle.stop();
                crowd.awaitSpread(1, 2);
                bundle.start();
            }
        }
        crowd.spread(1, 2, 3);
        crowd.awaitMembers(ALL);
        assertEquals(before, ring());
    }

    /** Their ids stay, and all others see each leave once and join once. */
    @Test
    @Order(7)
    void otherParentsTakeOverFromDeadParent() throws Exception {
        List<TestSatellite> orphans = crowd.cluster.satellites().stream()
                .filter(satellite -> satellite.parent() == 3)
                .toList();
        RingId before = ring();
        List<TestSatellite> others = crowd.cluster.satellites().stream()
                .filter(satellite -> !orphans.contains(satellite))
                .toList();
        int changes = crowd.eventLog(1).reasons(orphans.get(0).id()).size();
        crowd.cluster.kill(3);
        crowd.forget(3);
        crowd.cluster.awaitMembership(1, 2);
        crowd.awaitSpread(1, 2);
        crowd.awaitMembers(ALL - 1);
        assertNotEquals(before, ring());
        for (TestSatellite orphan : orphans) {
            List<String> reasons = crowd.eventLog(1).reasons(orphan.id());
            assertEquals("JOIN", reasons.get(reasons.size() - 1));
        }
        assertEquals(changes + 2, crowd.eventLog(1).reasons(orphans.get(0).id()).size());
        awaitSameChanges(others, 2 * orphans.size() + 1);
        crowd.send(orphans.get(0).id(), "still here");
        crowd.awaitLast(orphans.get(0).id() + " still here");
    }

    @Test
    @Order(8)
    void rebalancingAssignsSatellitesToRestartedParent() throws Exception {
        crowd.cluster.start(3);
        crowd.cluster.awaitRing();
        crowd.join(3, crowd.cluster.node(3).service(Cpg.class));
        crowd.awaitMembers(ALL);
        awaitOneList(1, 2, 3);
        assertNull(crowd.held().get(3), "no satellite moves while rebalancing is off");
        crowd.startRebalancing();
        crowd.awaitSpread(1, 2, 3);
        Await.untilAsserted("the API and cmap show the new load", SatelliteCrowd.TIMEOUT, () -> {
            TestNode node = crowd.cluster.node(1);
            assertEquals(
                    new SatelliteOverview.Parent(3, COUNT / 3, false),
                    node.service(Satellites.class).overview().get().parents().get(2));
            assertEquals(
                    CmapValue.unsigned32(COUNT / 3),
                    node.service(Icmap.class).get("runtime.satellites.parents.3.satellites"));
        });
        crowd.awaitMembers(ALL);
        crowd.send(3, "all together");
        crowd.awaitLast("3 all together");
        assertRingOfThree();
    }
}
