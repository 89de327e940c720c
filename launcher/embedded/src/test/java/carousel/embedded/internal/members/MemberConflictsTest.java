package carousel.embedded.internal.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.framework.ConfigurationText.Member;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MemberConflictsTest {
    private static final MemberList THREE = MemberList.empty("orders")
            .with(1, List.of("a"))
            .with(2, List.of("b"))
            .with(3, List.of("c"));
    private static final MemberList FOUR = THREE.add(4, List.of("d"));
    private static final Optional<SortedSet<Integer>> ALL = Optional.empty();
    private static final Optional<SortedSet<Integer>> FIRST = Optional.of(new TreeSet<>(List.of(1)));

    private static void assertSays(String part, Optional<String> message) {
        assertTrue(message.orElse("").contains(part), message.toString());
    }

    @Test
    void namesTheCallThatResolvesAContradictionWithTheVoters() {
        Optional<String> reduced = MemberConflicts.withVoters(THREE, ALL, List.of(1, 2, 3, 4, 5));
        assertSays("no address for [4, 5]. These nodes still count, so a majority needs 3 voters", reduced);
        assertSays("removeMember", MemberConflicts.withVoters(FOUR, ALL, List.of(1, 2, 5)));
        assertSays("addMember for each of [2, 3], or", MemberConflicts.withVoters(THREE, ALL, List.of(1)));
        assertSays("removeVoter for each of [2], or", MemberConflicts.withVoters(THREE, FIRST, List.of(1, 2)));
    }

    @Test
    void acceptsNonVotingMembersThatWereDeclaredOrAdded() {
        assertEquals(Optional.empty(), MemberConflicts.withVoters(THREE, ALL, List.of(1, 2, 3)));
        assertEquals(Optional.empty(), MemberConflicts.withVoters(THREE, FIRST, List.of(1)));
        assertEquals(Optional.empty(), MemberConflicts.withVoters(FOUR, ALL, List.of(1, 2, 3)));
    }

    @Test
    void reportsABuilderThatDiffersFromTheChangedList() {
        assertSays("[1=a, 2=b, 3=c] are ignored", MemberConflicts.ignoredBuilder(THREE, FOUR));
        assertEquals(Optional.empty(), MemberConflicts.ignoredBuilder(THREE.with(4, List.of("d")), FOUR));
        assertSays("lacks the members [4]", MemberConflicts.unknownAfterRestart(THREE, FOUR));
        assertEquals(Optional.empty(), MemberConflicts.unknownAfterRestart(THREE, THREE.remove(1)));
    }

    @Test
    void tellsANewNodeFromAMovedOneAndFromAnOutdatedPeer() {
        assertSays("addMember", MemberConflicts.exclusion(new Member(5, "e", List.of("e")), FOUR, List.of()));
        assertSays("changeAddress", MemberConflicts.exclusion(new Member(4, "e", List.of("e")), FOUR, List.of()));
        Member four = new Member(4, "d", List.of("d"));
        assertSays("still has the members", MemberConflicts.exclusion(four, FOUR, List.of(THREE)));
        assertEquals(Optional.empty(), MemberConflicts.exclusion(four, FOUR, List.of(FOUR)));
    }
}
