package carousel.service.cpg.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.service.cpg.internal.members.MoveMark;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Moves a satellite from node 1 to node 2. The simulator tests moves together with the connections. */
class PlannedMoveTest {
    private static final int ID = 1001;

    private final FakeRing ring = new FakeRing();
    private final FakeRing.Node one = ring.attached(1);
    private final FakeRing.Node two = ring.attached(2);
    private final FakeSatellite satellite = new FakeSatellite(ID, one);
    private final RecordingListener inRing = new RecordingListener();
    private final RecordingListener outside = new RecordingListener();
    private final CpgSession member = two.join("g", inRing);
    private final CpgSession guest = satellite.join("g", outside);
    private final List<String> calls = new ArrayList<>();
    private final Parent first = new Parent();
    private boolean hasConnection = true;

    private final class Parent extends FakeSatellite.Carrier {
        @Override
        public void departed(List<Integer> ids) {
            ids.forEach(id -> calls.add("departed " + id));
        }

        @Override
        public void departureFailed(int id) {
            calls.add("failed " + id);
        }

        @Override
        public boolean arrived(int id) {
            calls.add("arrived " + id);
            satellites.put(id, satellite);
            satellite.continueWith(two);
            return hasConnection;
        }
    }

    @BeforeEach
    void connect() {
        one.service.relay().setListener(first);
        two.service.relay().setListener(new Parent());
        ring.form(one, two);
        ring.run();
        satellite.connect(one, first);
        ring.run();
        inRing.lines.clear();
        outside.lines.clear();
    }

    private void move(int parent) {
        one.service.relay().move(List.of(ID), parent);
        ring.run();
    }

    private void send(CpgSession session, String text) {
        assertFalse(session.multicast(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)))
                .isCompletedExceptionally());
        ring.run();
    }

    @Test
    void membersSeeOnlyTheMessagesAlsoAfterARingChange() {
        send(guest, "before");
        move(2);
        send(guest, "after");
        ring.form(one, two);
        ring.run();
        send(member, "reply");
        assertEquals(
                List.of("message 1001 before", "message 1001 after", "ring 1.8 [1, 2]", "message 2 reply"),
                inRing.lines);
        assertEquals(inRing.lines, outside.lines);
        assertEquals(
                List.of("arrived 1001", "departed 1001"),
                calls.stream().sorted().toList());
    }

    @Test
    void satelliteForgetsTheMembersOfAGroupThatItHasLeft() {
        guest.close();
        ring.run();
        move(2);
        member.close();
        ring.run();
        outside.lines.clear();
        satellite.join("g", outside);
        ring.run();
        assertEquals(List.of("members [1001] left [] joined [1001JOIN]"), outside.lines);
    }

    @Test
    void processesLeaveIfTheNewParentHasLostItsConnection() {
        hasConnection = false;
        move(2);
        assertEquals(List.of("members [2] left [1001NODEDOWN] joined []"), inRing.lines);
    }

    /** The new parent has failed after the mark, and the satellite returns before the ring changes. */
    @Test
    void membersLearnOfTheGapAndOfAnEndedProcessAlthoughNoParentHasSentLeaves() {
        CpgSession ended = satellite.join("h", new RecordingListener());
        ring.run();
        move(2);
        two.service.relay().handOver(ID);
        satellite.loseParent();
        ended.close();
        ring.run();

        satellite.connect(one, first);
        ring.run();

        assertEquals(
                List.of("members [2] left [1001NODEDOWN] joined []", "members [2, 1001] left [] joined [1001JOIN]"),
                inRing.lines);
        var members = two.service.members(GroupName.of("h"));
        ring.run();
        assertEquals(List.of(), members.join());
    }

    @Test
    void failsIfTheNewParentIsNotInTheRing() {
        move(3);
        assertEquals(List.of("failed 1001"), calls);
    }

    @Test
    void satelliteCannotSendAMark() {
        ByteBuffer mark = CpgMessages.mcast(
                GroupName.of("carousel marks"), new GroupMember(1, 0), new MoveMark(2, List.of(ID)).payload());
        assertTrue(one.service.relay().multicast(ID, mark));
        ring.run();
        assertEquals(List.of(), calls);
    }
}
