package carousel.itest.doubles;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.cpg.InternalGroupListener;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SimulatedGroupTest {
    private static final String GROUP = "maglev";

    private SimulatedGroup group = new SimulatedGroup(1, 3);

    private static class Recorder implements GroupListener {
        final List<String> events = new ArrayList<>();

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            events.add(sender.nodeId() + ":" + message.get());
        }

        @Override
        public void membershipChanged(GroupChange change) {
            change.left()
                    .forEach(left ->
                            events.add(left.reason() + " " + left.member().nodeId()));
            change.joined()
                    .forEach(joined ->
                            events.add(joined.reason() + " " + joined.member().nodeId()));
        }

        @Override
        public void sendQueueAvailable() {
            events.add("available");
        }

        @Override
        public void sessionEnded(String reason) {
            events.add(reason);
        }
    }

    private static final class Participant extends Recorder implements InternalGroupListener {}

    private List<Recorder> joinAll() {
        List<Recorder> members = List.of(new Recorder(), new Recorder(), new Recorder());
        for (int node = 1; node <= 3; node++) {
            group.cpg(node).join(GROUP, members.get(node - 1));
        }
        group.settle();
        members.forEach(member -> member.events.clear());
        return members;
    }

    private static ByteBuffer message(int number) {
        return ByteBuffer.wrap(new byte[] {(byte) number});
    }

    private void send(int node, int number) {
        group.sessions(node).get(0).send(message(number), failure -> {});
    }

    @Test
    void onlyTheSidesOfAPartitionDisagreeAboutTheLastMessages() {
        int gaps = 0;
        for (int seed = 0; seed < 200; seed++) {
            group = new SimulatedGroup(seed, 3);
            List<Recorder> members = joinAll();
            send(1, 1);
            send(1, 2);
            send(3, 1);
            group.steps(seed % 12);
            group.partition(Set.of(3));
            group.settle();
            List<String> majority = members.get(0).events;
            List<String> minority = members.get(2).events;
            assertEquals(majority, members.get(1).events);
            assertTrue(majority.contains("1:1") && majority.indexOf("1:1") < majority.indexOf("1:2"));
            assertTrue(minority.contains("3:1"));
            assertTrue(majority.indexOf("3:1") < majority.indexOf("NODEDOWN 3"));
            assertTrue(minority.contains("1:1") || !minority.contains("1:2"));
            if (majority.indexOf("1:1") < majority.indexOf("3:1") && !minority.contains("1:1")) {
                gaps++;
            }
        }
        assertTrue(gaps > 0, "the minority sometimes receives its own message after a gap");
    }

    @Test
    void reportsWhyMembersLeaveAndJoin() {
        List<Recorder> members = joinAll();
        group.partition(Set.of(3));
        group.heal();
        group.crash(3);
        assertThrows(CorosyncException.class, () -> group.cpg(3).join(GROUP, new Recorder()));
        group.heal();
        assertEquals(List.of(1, 2), group.ring(1));
        group.restart(3);
        group.cpg(3).join(GROUP, new Recorder());
        group.settle();
        group.kill(3);
        group.endSessions(2, "ended");
        group.sessions(1).get(0).close();
        group.settle();
        assertEquals(
                List.of("NODEDOWN 3", "NODEUP 3", "NODEDOWN 3", "JOIN 3", "PROCDOWN 3", "LEAVE 2", "LEAVE 1"),
                members.get(0).events);
        assertEquals(List.of("NODEDOWN 3", "NODEUP 3", "NODEDOWN 3", "JOIN 3", "ended"), members.get(1).events);
        assertEquals(List.of(), members.get(2).events);
    }

    @Test
    void separatesParticipantsFromObserversAndOtherGroups() {
        Participant participant = new Participant();
        Recorder observer = new Recorder();
        group.cpg(1).join(GROUP, participant);
        group.settle();
        group.cpg(2).join(GROUP, observer);
        group.cpg(3).join("other", new Recorder());
        for (int node = 1; node <= 3; node++) {
            send(node, 7);
        }
        group.settle();
        assertEquals(List.of("JOIN 1", "1:7"), participant.events);
        assertEquals(List.of("JOIN 2", "2:7"), observer.events);
    }

    @Test
    void queuesMessagesUpToTheLimitUnderBackPressure() {
        List<String> events = joinAll().get(0).events;
        CpgSession session = group.sessions(1).get(0);
        group.blockSending(1, true);
        assertFalse(session.offer(message(0)));
        CompletableFuture<Void> first = session.multicast(message(0));
        for (int i = 1; i < CpgSession.MAX_PENDING_MESSAGES; i++) {
            send(1, 0);
        }
        assertTrue(session.multicast(message(0)).isCompletedExceptionally());
        group.settle();
        assertFalse(first.isDone());
        group.blockSending(1, false);
        group.settle();
        assertTrue(first.isDone());
        assertTrue(events.remove("available"));
        assertEquals(CpgSession.MAX_PENDING_MESSAGES, events.size());
    }

    @Test
    void runsOnALoop() {
        ManualLoop loop = new ManualLoop();
        group.runOn(loop);
        Recorder member = new Recorder();
        group.cpg(1).join(GROUP, member, loop);
        send(1, 5);
        loop.run();
        assertEquals(List.of("JOIN 1", "1:5"), member.events);
    }
}
