package carousel.service.cpg.internal;

import static carousel.service.cpg.internal.limit.MembershipLimits.MAX_GROUPS;
import static carousel.service.cpg.internal.limit.MembershipLimits.MAX_MEMBERSHIPS;
import static carousel.service.cpg.internal.limit.MembershipLimits.MAX_NODE_MEMBERSHIPS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupChange;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.service.cpg.internal.FakeRing.Node;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The limits of groups and memberships. Node 2 stands for the rest of the cluster, and sends joins without a check. */
class MembershipLimitsTest {
    private static final GroupListener CLIENT = (sender, message) -> {};
    private static final InternalGroupListener SERVICE = new InternalGroupListener() {
        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {}

        @Override
        public void groupChanged(InternalGroupChange change) {}
    };

    private final FakeRing ring = new FakeRing();
    private final Node one = ring.attached(1);
    private final Node two = ring.attached(2);
    private final FakeSatellite.Carrier carrier = new FakeSatellite.Carrier();

    MembershipLimitsTest() {
        one.service.relay().setListener(carrier);
        ring.form(one, two);
        ring.run();
    }

    /** Adds members of an unrelated satellite, spread evenly over the groups {@code g0}, {@code g1} and so on. */
    private void fill(int groups, int memberships) {
        for (int i = 0; i < memberships; i++) {
            send(CpgMessages.PROCJOIN, "g" + i % groups, i + 1);
        }
        ring.run();
    }

    private void send(int function, String group, int processId) {
        ByteBuffer message = CpgMessages.process(function, GroupName.of(group), processId, Reason.LEAVE);
        assertTrue(two.multicastAs(2001, message, ByteBuffer.allocate(0)));
    }

    private void assertJoins(CpgSession session) {
        ring.run();
        assertEquals(CompletableFuture.State.SUCCESS, session.joined().state(), session::group);
    }

    private void assertRejected(String limit, CpgSession session) {
        ring.run();
        CorosyncException error = assertInstanceOf(
                CorosyncException.class,
                session.multicast(ByteBuffer.allocate(1)).exceptionNow());
        assertEquals(CorosyncStatus.TOO_BIG, error.status());
        assertTrue(String.valueOf(error.getMessage()).contains(limit), error.getMessage());
        CompletableFuture<List<GroupMember>> members = two.service.members(GroupName.of(session.group()));
        ring.run();
        assertEquals(
                -1, members.resultNow().indexOf(session.self()), "the other nodes must not hold the rejected member");
    }

    private void assertOwnServicesJoin() {
        assertJoins(one.join(InternalGroup.LOAD_BALANCER.groupName(), SERVICE));
    }

    private FakeSatellite connect(FakeSatellite satellite) {
        satellite.connect(one, carrier);
        ring.run();
        return satellite;
    }

    @Test
    void limitsTheMembershipsOfOneNode() {
        List<CpgSession> sessions = IntStream.range(0, MAX_NODE_MEMBERSHIPS)
                .mapToObj(number -> one.join("g" + number, CLIENT))
                .toList();
        assertJoins(sessions.getLast());

        CorosyncException error = assertThrows(CorosyncException.class, () -> one.join("g0", CLIENT));
        assertEquals(CorosyncStatus.TOO_BIG, error.status());
        assertJoins(two.join("g0", CLIENT));

        sessions.getFirst().close();
        ring.run();
        assertJoins(one.join("g0", CLIENT));
        assertOwnServicesJoin();
    }

    @Test
    void limitsTheGroupsOfTheCluster() {
        FakeSatellite satellite = connect(new FakeSatellite(1001, one));
        fill(MAX_GROUPS, MAX_GROUPS);

        assertRejected("30000 process groups", one.join("new", CLIENT));
        assertRejected("30000 groups", satellite.join("new", CLIENT));
        assertJoins(one.join("g1", CLIENT));
        assertJoins(satellite.join("g1", CLIENT));

        send(CpgMessages.PROCLEAVE, "g0", 1);
        ring.run();
        assertJoins(satellite.join("new", CLIENT));
        assertOwnServicesJoin();
    }

    @Test
    void limitsTheMembershipsOfTheCluster() {
        FakeSatellite satellite = connect(new FakeSatellite(1001, one));
        fill(1000, MAX_MEMBERSHIPS - 1);
        CpgSession last = one.join("g1", CLIENT);
        assertJoins(last);

        assertRejected("100000 memberships", one.join("g1", CLIENT));
        assertRejected("100000 memberships", satellite.join("g1", CLIENT));

        last.close();
        ring.run();
        assertJoins(satellite.join("g1", CLIENT));
        assertOwnServicesJoin();
    }

    @Test
    void aNewRingReleasesThePlacesOfLostMembers() {
        fill(1000, MAX_MEMBERSHIPS);
        ring.form(one, two);
        assertJoins(one.join("g1", CLIENT));
    }

    @Test
    void aSatelliteIsAdmittedWithoutTheGroupsThatDoNotFit() {
        FakeSatellite satellite = new FakeSatellite(1001, one);
        CpgSession fitting = satellite.join("g1", CLIENT);
        CpgSession excess = satellite.join("new", CLIENT);
        fill(MAX_GROUPS, MAX_GROUPS);

        connect(satellite);

        assertRejected("30000 groups", excess);
        assertTrue(one.service.relay().hasJoined(GroupName.of("g1"), fitting.self()));
        assertJoins(satellite.join("g2", CLIENT));
    }

    @Test
    void aSatelliteKeepsItsGroupsWhenItReconnectsToAFullCluster() {
        FakeSatellite satellite = connect(new FakeSatellite(1001, one));
        CpgSession session = satellite.join("own", CLIENT);
        fill(MAX_GROUPS - 1, MAX_GROUPS - 1);

        satellite.loseParent();
        connect(satellite);

        CompletableFuture<List<GroupMember>> members = two.service.members(GroupName.of("own"));
        ring.run();
        assertEquals(List.of(session.self()), members.resultNow());
    }
}
