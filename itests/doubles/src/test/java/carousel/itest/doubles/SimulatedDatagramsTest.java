package carousel.itest.doubles;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.DatagramListener;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SimulatedDatagramsTest {
    private static final class Member implements DatagramListener {
        final List<Integer> datagrams = new ArrayList<>();
        final List<Integer> messages = new ArrayList<>();
        final List<GroupChange.Reason> leaveReasons = new ArrayList<>();
        CpgSession session;

        Member(SimulatedGroup group, int node) {
            session = group.cpg(node).join("g", this);
        }

        @Override
        public void datagramReceived(GroupMember sender, ByteBuffer datagram) {
            datagrams.add(datagram.getInt());
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            messages.add(message.getInt());
        }

        @Override
        public void membershipChanged(GroupChange change) {
            change.left().forEach(left -> leaveReasons.add(left.reason()));
        }

        void send(Member recipient, int value) {
            session.sendDatagram(recipient.session.self(), number(value));
        }
    }

    private static ByteBuffer number(int value) {
        return ByteBuffer.allocate(4).putInt(0, value);
    }

    @Test
    void reordersDatagramsButLosesThemOnlyOnRequest() {
        SimulatedGroup group = new SimulatedGroup(1, 2);
        Member first = new Member(group, 1);
        Member second = new Member(group, 2);
        group.settle();
        List<Integer> sent = IntStream.range(0, 100).boxed().toList();

        sent.forEach(value -> first.send(second, value));
        group.settle();
        assertEquals(sent, second.datagrams.stream().sorted().toList());
        assertFalse(sent.equals(second.datagrams));

        group.loseDatagrams(0.5);
        sent.forEach(value -> second.send(first, value));
        group.settle();
        long distinct = first.datagrams.stream().distinct().count();
        assertTrue(distinct < 100 && distinct < first.datagrams.size());
        assertEquals(200, group.datagramCount());
    }

    @Test
    void cutLinksStallTheRingAndPassDatagramsWithinASide() {
        SimulatedGroup group = new SimulatedGroup(1, 3);
        Member first = new Member(group, 1);
        Member second = new Member(group, 2);
        Member third = new Member(group, 3);
        group.settle();

        group.cutLinks(List.of(Set.of(1, 2), Set.of(3)));
        first.send(second, 7);
        first.send(third, 8);
        var _ = first.session.multicast(number(9));
        group.settle();
        assertEquals(List.of(7), second.datagrams);
        assertEquals(List.of(), second.messages);

        group.cutLinks(List.of());
        group.settle();
        assertEquals(List.of(), third.datagrams);
        assertEquals(List.of(9), third.messages);
    }

    @Test
    void aLeaveDoesNotCrossCutLinks() {
        for (long seed = 0; seed < 20; seed++) {
            SimulatedGroup group = new SimulatedGroup(seed, 2);
            Member first = new Member(group, 1);
            Member second = new Member(group, 2);
            group.settle();

            group.cutLinks(List.of(Set.of(1), Set.of(2)));
            second.session.close();
            group.partition(Set.of(2));
            group.settle();

            assertEquals(List.of(GroupChange.Reason.NODEDOWN), first.leaveReasons);
        }
    }
}
