package carousel.service.maglev.internal.common.agreement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import carousel.service.maglev.internal.common.config.InvalidConfigurationException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests group members whose messages are delivered manually. */
class StateAgreementTest {
    private static final Set<String> DEAD = Set.of("web 10.77.0.11");

    /** A member with its sent messages and the number of its discarded proposals. */
    private static final class Member implements StateAgreement.Listener {
        final GroupMember id;
        final List<ByteBuffer> sent = new ArrayList<>();
        final StateAgreement agreement;
        final List<String> lost = new ArrayList<>();
        int overtaken;

        Member(int nodeId, String mtu) throws InvalidConfigurationException {
            id = new GroupMember(nodeId, 100);
            agreement = new StateAgreement(nodeId, new TreeMap<>(Map.of("mtu", mtu)), () -> 0, sent::add, this);
        }

        @Override
        public void agreed(AgreedState now) {
            // the tests read the state directly
        }

        @Override
        public void proposalDiscarded() {
            overtaken++;
        }

        @Override
        public void fileReported(GroupMember sender, BalancerMessages.FileReport report) {}

        @Override
        public void keysChanged(Set<String> names, SortedMap<String, String> keys) {}

        @Override
        public void fileAdopted(SortedMap<String, String> file, SortedMap<String, String> keys) {}

        @Override
        public void changeUndone(String message, boolean isLost) {
            if (isLost) {
                lost.add(message);
            }
        }

        void propose(String mtu) {
            agreement.propose(new TreeMap<>(Map.of("mtu", Optional.of(mtu))));
        }

        String mtu() {
            return agreement.agreed().keys().getOrDefault("mtu", "");
        }
    }

    private static void changeMembership(boolean memberJoined, Member... members) {
        List<GroupMember> ids = ids(members);
        for (Member member : members) {
            member.agreement.membershipChanged(ids, memberJoined);
        }
        deliver(members);
    }

    private static List<GroupMember> ids(Member... members) {
        List<GroupMember> ids = new ArrayList<>();
        for (Member member : members) {
            ids.add(member.id);
        }
        return ids;
    }

    /** Delivers these members' messages to each other until none is left. */
    private static void deliver(Member... members) {
        for (boolean isQuiet = false; !isQuiet; ) {
            isQuiet = true;
            for (Member sender : members) {
                List<ByteBuffer> messages = List.copyOf(sender.sent);
                sender.sent.clear();
                for (ByteBuffer message : messages) {
                    isQuiet = false;
                    for (Member receiver : members) {
                        receiver.agreement.delivered(sender.id, message);
                    }
                }
            }
        }
    }

    @Test
    void discardsChangeProposedToEarlierMembership() throws InvalidConfigurationException {
        Member first = new Member(1, "1500");
        Member second = new Member(2, "1500");
        changeMembership(true, first, second);
        second.propose("1400");
        changeMembership(false, second);
        assertEquals("1500", second.mtu(), "quorum may have gone with the other one");
        assertEquals(1, second.overtaken);
        second.propose("1300");
        deliver(second);
        assertEquals("1300", second.mtu());
    }

    /** An isolated node may still receive messages. However many they are, a change made with quorum is newer. */
    @Test
    void prefersChangeMadeAfterPartition() throws InvalidConfigurationException {
        Member first = new Member(1, "1500");
        Member second = new Member(2, "1500");
        Member lost = new Member(3, "1500");
        changeMembership(true, first, second, lost);
        for (int mtu = 1301; mtu <= 1310; mtu++) {
            lost.propose(Integer.toString(mtu));
            deliver(lost);
        }
        assertEquals("1310", lost.mtu());
        changeMembership(false, lost);
        changeMembership(false, first, second);
        first.propose("1400");
        deliver(first, second);
        changeMembership(true, first, second, lost);
        assertEquals("1400", first.mtu());
        assertEquals("1400", lost.mtu());
        assertEquals(first.agreement.agreed(), lost.agreement.agreed());
    }

    /** Such a change is kept if no other change was made meanwhile. */
    @Test
    void adoptsChangeThatOnlyOneMemberReceived() throws InvalidConfigurationException {
        Member first = new Member(1, "1500");
        Member lost = new Member(2, "1500");
        changeMembership(true, first, lost);
        lost.propose("1400");
        deliver(lost);
        changeMembership(false, lost);
        changeMembership(false, first);
        changeMembership(true, first, lost);
        assertEquals("1400", first.mtu());
    }

    @Test
    void nodeWithoutResultsDoesNotReviveBackends() throws InvalidConfigurationException {
        Member first = new Member(1, "1500");
        first.agreement.report(new HealthResults(DEAD, true));
        changeMembership(true, first);
        assertEquals(DEAD, first.agreement.agreed().dead());
        Member second = new Member(2, "1500");
        changeMembership(true, first, second);
        assertEquals(DEAD, first.agreement.agreed().dead());
        second.agreement.report(new HealthResults(Set.of(), true));
        deliver(first, second);
        assertEquals(Set.of(), first.agreement.agreed().dead(), "one of two is no majority");
        assertEquals(first.agreement.agreed(), second.agreement.agreed());
    }

    @Test
    void countsResultsReportedDuringStateExchange() throws InvalidConfigurationException {
        Member first = new Member(1, "1500");
        Member second = new Member(2, "1500");
        List<GroupMember> ids = ids(first, second);
        first.agreement.membershipChanged(ids, true);
        second.agreement.membershipChanged(ids, true);
        first.agreement.report(new HealthResults(DEAD, true));
        assertFalse(first.agreement.isSettled());
        deliver(first, second);
        assertTrue(first.agreement.isSettled());
        assertEquals(DEAD, second.agreement.agreed().dead());
        assertEquals(first.agreement.agreed(), second.agreement.agreed());
    }

    @Test
    void countsMemberWhoseStateArrivesLate() throws InvalidConfigurationException {
        Member first = new Member(1, "1500");
        Member late = new Member(2, "1500");
        List<GroupMember> ids = ids(first, late);
        first.agreement.membershipChanged(ids, true);
        late.agreement.membershipChanged(ids, true);
        List<ByteBuffer> held = List.copyOf(late.sent);
        late.sent.clear();
        assertTrue(first.agreement.settle());
        deliver(first, late);
        assertEquals(Set.of(1), first.agreement.agreed().nodes());
        late.sent.addAll(held);
        deliver(first, late);
        assertEquals(Set.of(1, 2), first.agreement.agreed().nodes());
        assertEquals(first.agreement.agreed(), late.agreement.agreed());
    }

    @Test
    void exchangeNeverUsesAStateFromAnEarlierMembershipOfTheSameNodes() throws InvalidConfigurationException {
        Member first = new Member(1, "1500");
        Member second = new Member(2, "1500");
        // The group delivers nothing during these changes.
        first.agreement.membershipChanged(ids(first), true);
        first.agreement.membershipChanged(ids(second, first), true);
        first.agreement.membershipChanged(ids(first), false);
        first.agreement.delivered(first.id, first.sent.remove(0));
        assertTrue(first.agreement.isSettled());
        long epoch = first.agreement.agreed().epoch();

        changeMembership(true, second, first);

        assertTrue(first.agreement.agreed().epoch() > epoch, first.agreement.agreed()::toString);
        assertEquals(first.agreement.agreed(), second.agreement.agreed());
    }

    @Test
    void sendsItsStateAgainAfterTheGroupHasRefusedOne() throws InvalidConfigurationException {
        Member first = new Member(1, "1500");
        Member second = new Member(2, "1500");
        first.agreement.membershipChanged(ids(first), true);
        first.sent.clear();
        assertTrue(first.agreement.settle());

        changeMembership(true, first, second);

        assertEquals(Set.of(1, 2), first.agreement.agreed().nodes());
    }

    @Test
    void reportsEachChangeThatAMergeDiscards() throws InvalidConfigurationException {
        Member first = new Member(1, "1500");
        Member second = new Member(2, "1500");
        changeMembership(true, first, second);
        first.propose("1450");
        deliver(first, second);
        changeMembership(false, first);
        changeMembership(false, second);
        String secret = "0123456789abcdef0123456789abcdef";
        second.agreement.propose(
                new TreeMap<>(Map.of("hash_key", Optional.of(secret), "check.web.port", Optional.of("81"))));
        deliver(second);
        first.propose("1400");
        first.propose("1300");
        deliver(first);
        changeMembership(true, first, second);
        assertEquals("1300", second.mtu());
        assertEquals(List.of(), first.lost);
        assertEquals(2, second.lost.size(), second.lost::toString);
        assertTrue(second.lost.get(0).contains("discarded the change of maglev.check.web.port (81 here, now not set)"));
        assertTrue(second.lost.get(1).contains("maglev.hash_key (set here, now not set)"));
    }
}
