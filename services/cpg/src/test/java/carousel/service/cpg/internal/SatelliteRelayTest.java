package carousel.service.cpg.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.service.RequestHeader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Satellites in the groups of a ring of two. */
class SatelliteRelayTest {
    private final FakeRing ring = new FakeRing();
    private final FakeRing.Node one = ring.attached(1);
    private final FakeRing.Node two = ring.attached(2);
    private final FakeSatellite.Carrier carrier = new FakeSatellite.Carrier();
    private final FakeSatellite satellite = new FakeSatellite(1001, one);
    private final RecordingListener inRing = new RecordingListener();
    private final RecordingListener outside = new RecordingListener();

    /** In a group on node 2. */
    private final CpgSession member = two.join("g", inRing);

    /** The satellite's, in the same group once it has joined. */
    private @Nullable CpgSession guest;

    private void begin() {
        one.service.relay().setListener(carrier);
        ring.form(one, two);
        ring.run();
        satellite.connect(one, carrier);
        ring.run();
        guest = satellite.join("g", outside);
        ring.run();
    }

    private CpgSession guest() {
        return Objects.requireNonNull(guest);
    }

    private static void send(CpgSession session, String text) {
        assertFalse(session.multicast(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)))
                .isCompletedExceptionally());
    }

    private List<GroupMember> members(CpgService service, String group) {
        CompletableFuture<List<GroupMember>> members = service.members(GroupName.of(group));
        ring.run();
        return members.getNow(List.of(new GroupMember(0, 0)));
    }

    private static String last(RecordingListener notes) {
        return notes.lines.get(notes.lines.size() - 1);
    }

    @Test
    void satelliteIsAnOrdinaryMember() {
        begin();
        send(guest(), "from outside");
        send(member, "from the ring");
        ring.run();
        List<String> common = List.of(
                "members [2, 1001] left [] joined [1001JOIN]", "message 1001 from outside", "message 2 from the ring");
        assertEquals(common, outside.lines);
        assertEquals(common, inRing.lines.subList(1, inRing.lines.size()));
        assertEquals(1001, guest().self().nodeId());
    }

    @Test
    void congestionPausesOnlyTheSendersWhoseMessagesReachSatellites() {
        begin();
        CpgSession local = one.join("g", new RecordingListener());
        RecordingListener inOther = new RecordingListener();
        CpgSession other = one.join("other", inOther);
        ring.run();
        inRing.lines.clear();
        one.service.relay().setCongested(true);
        send(guest(), "from outside");
        send(local, "from the parent");
        send(other, "elsewhere");
        ring.run();
        assertEquals(List.of(), inRing.lines);
        assertEquals("message 1 elsewhere", last(inOther));

        one.service.relay().setCongested(false);
        ring.run();
        assertEquals(List.of("message 1 from the parent", "message 1001 from outside"), inRing.lines);
    }

    @Test
    void satelliteKnowsAllGroupsButReceivesOnlyItsOwn() {
        begin();
        CpgSession other = two.join("other", new RecordingListener());
        ring.run();
        int before = satellite.received;
        send(other, "not for it");
        ring.run();
        assertEquals(before, satellite.received);
        assertEquals(List.of(new GroupMember(2, other.self().processId())), members(satellite.service, "other"));
    }

    @Test
    void satelliteStaysWhenTheRingChanges() {
        begin();
        FakeRing.Node three = ring.attached(3);
        inRing.lines.clear();
        outside.lines.clear();
        ring.form(one, two, three);
        ring.run();
        assertEquals(List.of("ring 1.8 [1, 2, 3]"), inRing.lines);
        assertEquals(inRing.lines, outside.lines);
        RecordingListener late = new RecordingListener();
        three.join("g", late);
        ring.run();
        assertEquals(List.of("members [2, 3, 1001] left [] joined [3JOIN]"), late.lines);
        ring.form(one);
        assertEquals("members [1001] left [2NODEDOWN, 3NODEDOWN] joined []", outside.lines.get(2));
    }

    @Test
    void satelliteLeavesWithItsParentAndRejoinsThroughAnother() {
        begin();
        outside.lines.clear();
        ring.form(two);
        assertEquals("members [2] left [1001PROCDOWN] joined []", inRing.lines.get(2));
        satellite.loseParent();
        FakeSatellite.Carrier next = new FakeSatellite.Carrier();
        two.service.relay().setListener(next);
        satellite.connect(two, next);
        ring.run();
        assertEquals("members [2, 1001] left [] joined [1001JOIN]", last(inRing));
        assertEquals(
                List.of(
                        "members [1001] left [2NODEDOWN] joined []",
                        "ring 3e9.2 [1001]",
                        "members [2, 1001] left [] joined [2NODEUP]",
                        "ring 2.8 [2]"),
                outside.lines);
        send(guest(), "again");
        ring.run();
        assertEquals("message 1001 again", last(inRing));
        assertEquals("message 1001 again", last(outside));
    }

    /** What is said before the ring knows its processes is not for them, and all that is said afterwards is. */
    @Test
    void admittedSatelliteReceivesEverythingAfterItsJoins() {
        one.service.relay().setListener(carrier);
        ring.form(one, two);
        guest = satellite.join("g", outside);
        ring.run();
        send(guest(), "to myself");
        ring.run();
        outside.lines.clear();
        inRing.lines.clear();
        send(member, "too early");
        ring.runTasks(two);
        satellite.connect(one, carrier);
        ring.runTasks(one);
        send(member, "in time");
        ring.run();
        assertEquals(
                List.of("message 2 too early", "members [2, 1001] left [] joined [1001JOIN]", "message 2 in time"),
                inRing.lines);
        assertEquals(
                List.of("members [2, 1001] left [] joined [2NODEUP]", "ring 1.4 [1, 2]", "message 2 in time"),
                outside.lines);
    }

    /** The next parent is behind the one before: what it is still to be told, the satellite has heard. */
    @Test
    void ignoresJoinSentByPreviousParent() {
        begin();
        FakeSatellite.Carrier next = new FakeSatellite.Carrier();
        two.service.relay().setListener(next);
        satellite.loseParent();
        one.service.relay().handOver(1001);
        satellite.connect(two, next);
        outside.lines.clear();
        int process = guest().self().processId();
        two.service.deliver(
                CpgMessages.PROCJOIN,
                1001,
                CpgMessages.process(CpgMessages.PROCJOIN, GroupName.of("g"), process, Reason.JOIN));
        assertEquals(List.of(), outside.lines);
        ring.run();
        assertEquals(List.of("members [2, 1001] left [] joined [2NODEUP]", "ring 1.4 [1, 2]"), outside.lines);
    }

    @Test
    void membersLearnOfTheGapAfterAJoinThatAFailedParentHadInFlight() {
        begin();
        RecordingListener late = new RecordingListener();
        two.join("h", late);
        ring.run();
        late.lines.clear();
        FakeSatellite.Carrier next = new FakeSatellite.Carrier();
        two.service.relay().setListener(next);
        CpgSession joining = satellite.join("h", new RecordingListener());
        satellite.loseParent();
        one.service.relay().handOver(1001);
        satellite.connect(two, next);
        for (int process : List.of(joining.self().processId(), 4242)) { // The second process has exited.
            ByteBuffer join = CpgMessages.process(CpgMessages.PROCJOIN, GroupName.of("h"), process, Reason.JOIN);
            one.service.deliver(CpgMessages.PROCJOIN, 1001, join.duplicate().order(join.order()));
            two.service.deliver(CpgMessages.PROCJOIN, 1001, join);
        }
        ring.run();
        send(joining, "after the gap");
        ring.run();

        assertEquals(
                List.of(
                        "members [2] left [1001NODEDOWN] joined []",
                        "members [2, 1001] left [] joined [1001JOIN]",
                        "message 1001 after the gap"),
                late.lines.subList(Math.max(0, late.lines.size() - 3), late.lines.size()));
    }

    @Test
    void disconnectedSatelliteLeavesWithNodedown() {
        begin();
        satellite.cut();
        ring.run();
        assertEquals("members [2] left [1001NODEDOWN] joined []", last(inRing));
        int received = satellite.received;
        send(member, "nobody listens");
        ring.run();
        assertEquals(received, satellite.received);
    }

    @Test
    void satelliteThatAnotherParentStillListsLeavesAndRejoinsOnce() {
        begin();
        inRing.lines.clear();
        FakeSatellite.Carrier next = new FakeSatellite.Carrier();
        two.service.relay().setListener(next);
        satellite.loseParent();
        satellite.connect(two, next);
        ring.run();
        one.service.relay().handOver(1001);
        ring.run();
        assertEquals(
                List.of("members [2] left [1001NODEDOWN] joined []", "members [2, 1001] left [] joined [1001JOIN]"),
                inRing.lines);
        send(guest(), "by another parent");
        ring.run();
        assertEquals("message 1001 by another parent", last(inRing));
        assertEquals("message 1001 by another parent", last(outside));
    }

    /** Its join is on its way when the satellite is lost: nobody may keep it for a member. */
    @Test
    void undoesJoinOfLostSatellite() {
        begin();
        satellite.join("h", new RecordingListener());
        ring.runTasks(one);
        one.service.relay().dismiss(1001, Reason.NODEDOWN);
        ring.run();
        assertEquals(List.of(), members(two.service, "h"));
    }

    /** A parent of before was apart, and takes its leave when another has the satellite; what it says meanwhile is not lost. */
    @Test
    void rejoinsSatelliteWronglyReportedAsLeft() {
        begin();
        int process = guest().self().processId();
        two.multicastAs(
                1001,
                CpgMessages.process(CpgMessages.PROCLEAVE, GroupName.of("g"), process, Reason.NODEDOWN),
                ByteBuffer.allocate(0));
        send(guest(), "on its way");
        ring.runTasks(one);
        ring.deliver(one, 1);
        ring.runTasks(one);
        two.multicastAs(
                1001,
                CpgMessages.process(CpgMessages.PROCLEAVE, GroupName.of("g"), process, Reason.NODEDOWN),
                ByteBuffer.allocate(0));
        ring.run();
        send(guest(), "later");
        ring.run();
        assertEquals(
                List.of(
                        "members [2] left [1001NODEDOWN] joined []",
                        "members [2, 1001] left [] joined [1001JOIN]",
                        "members [2] left [1001NODEDOWN] joined []",
                        "members [2, 1001] left [] joined [1001JOIN]",
                        "message 1001 on its way",
                        "message 1001 later"),
                inRing.lines.subList(inRing.lines.size() - 6, inRing.lines.size()));
        guest().close();
        ring.run();
        assertEquals("members [2] left [1001LEAVE] joined []", last(inRing), "its own leave is one");
    }

    @Test
    void wronglyRemovedSatelliteMissesNoMessage() {
        begin();
        outside.lines.clear();
        two.multicastAs(
                1001,
                CpgMessages.process(
                        CpgMessages.PROCLEAVE, GroupName.of("g"), guest().self().processId(), Reason.NODEDOWN),
                ByteBuffer.allocate(0));
        send(member, "before the rejoin");
        ring.runTasks(two);
        ring.run();
        send(member, "after the rejoin");
        ring.run();
        assertEquals(
                List.of("message 2 before the rejoin", "message 2 after the rejoin"),
                outside.lines.stream()
                        .filter(line -> line.startsWith("message"))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void excludedParentSendsNothingForASatelliteThatHasAnotherParent(boolean hasNoticedTheLoss) {
        begin();
        RecordingListener onOldParent = new RecordingListener();
        one.join("g", onOldParent);
        CpgSession exiting = satellite.join("h", new RecordingListener());
        ring.run();
        ring.form(two); // Node 1 is frozen from here on.
        satellite.loseParent();
        exiting.close();
        ring.run();
        FakeSatellite.Carrier next = new FakeSatellite.Carrier();
        two.service.relay().setListener(next);
        satellite.connect(two, next);
        ring.run();
        send(guest(), "missed by the old parent");
        ring.run();
        inRing.lines.clear();
        onOldParent.lines.clear();

        carrier.satellites.put(1001, new FakeSatellite(1001, one)); // The old connection leads nowhere.
        assertTrue(one.service.relay().multicast(1001, CpgMessages.mcast(GroupName.of("g"), guest().self(), 7)));
        if (hasNoticedTheLoss) {
            one.service.relay().dismiss(1001, Reason.NODEDOWN);
        }
        ring.form(one, two);
        send(guest(), "after the merge");
        ring.run();

        assertEquals(
                List.of(
                        "members [1, 2, 1001] left [] joined [1NODEUP]",
                        "ring 1.c [1, 2]",
                        "message 1001 after the merge"),
                inRing.lines);
        assertEquals(
                List.of(
                        "members [1, 2] left [1001NODEDOWN] joined []",
                        "members [1] left [2NODEDOWN] joined []",
                        "members [1, 2, 1001] left [] joined [2NODEUP, 1001NODEUP]",
                        "ring 1.c [1, 2]",
                        "message 1001 after the merge"),
                onOldParent.lines);
        assertEquals(List.of(), members(two.service, "h"));
        assertEquals(hasNoticedTheLoss ? List.of() : List.of(1001), carrier.disconnected);
    }

    @Test
    void excludedNodeLearnsThatItHasMissedMessagesOfAnotherNodesSatellite() {
        begin();
        ring.form(one);
        send(guest(), "missed");
        ring.run();
        inRing.lines.clear();
        ring.form(one, two);
        assertEquals(
                List.of(
                        "members [2] left [1001NODEDOWN] joined []",
                        "members [2, 1001] left [] joined [1001NODEUP]",
                        "ring 1.c [1, 2]"),
                inRing.lines);
    }

    @Test
    void partitionsMergeWithTheirSatellites() {
        begin();
        ring.form(one);
        ring.form(two);
        ring.run();
        inRing.lines.clear();
        outside.lines.clear();
        ring.form(one, two);
        ring.run();
        assertEquals(List.of("members [2, 1001] left [] joined [1001NODEUP]", "ring 1.10 [1, 2]"), inRing.lines);
        assertEquals(List.of("members [2, 1001] left [] joined [2NODEUP]", "ring 1.10 [1, 2]"), outside.lines);
    }

    @Test
    void rejectsMessagesOtherThanGroupMessages() {
        begin();
        ByteBuffer shutdown = ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN);
        RequestHeader.put(shutdown, RequestHeader.id(1, 2), 16);
        ByteBuffer joinList = CpgMessages.joinList(List.of(new CpgMessages.GroupProcess(7, GroupName.of("g"))));
        ByteBuffer cut = CpgMessages.process(CpgMessages.PROCJOIN, GroupName.of("g"), 7, Reason.JOIN);
        cut.limit(100);
        for (ByteBuffer message : List.of(shutdown, joinList, cut, ByteBuffer.allocate(3))) {
            CorosyncException failureStatus = assertThrows(
                    CorosyncException.class, () -> one.service.relay().multicast(1001, message));
            assertEquals(CorosyncStatus.MESSAGE_ERROR, failureStatus.status());
        }
    }
}
