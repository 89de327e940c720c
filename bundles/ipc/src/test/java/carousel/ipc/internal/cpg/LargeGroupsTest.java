package carousel.ipc.internal.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LargeGroupsTest {
    private static GroupMember member(int nodeId) {
        return new GroupMember(nodeId, 7);
    }

    private static List<GroupMember> members(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(LargeGroupsTest::member)
                .toList();
    }

    private static List<Changed> changes(int first, int last, Reason reason) {
        return members(first, last).stream()
                .map(member -> new Changed(member, reason))
                .toList();
    }

    private static List<GroupMember> listedFor(int client) {
        GroupChange change = new GroupChange("g", members(1, 5000), List.of(), changes(9, 9, Reason.JOIN));
        return LargeGroups.split(change, member(client)).get(0).members();
    }

    @Test
    void keepsAChangeThatFits() {
        GroupChange change = new GroupChange("g", members(1, 128), changes(201, 328, Reason.NODEDOWN), List.of());
        assertEquals(List.of(change), LargeGroups.split(change, member(1)));
    }

    @Test
    void listsTheLowestMembersAndTheClient() {
        assertEquals(members(1, 128), listedFor(128));
        assertEquals(members(1, 127), listedFor(129).subList(0, 127));
        assertEquals(List.of(member(129)), listedFor(129).subList(127, 128));
        assertEquals(128, listedFor(5000).size());
    }

    @Test
    void doesNotListAClientThatHasLeft() {
        assertEquals(members(1, 128), listedFor(5001));
    }

    @Test
    void reportsAllJoinsAndLeavesInSeveralEvents() {
        GroupChange change = new GroupChange(
                "g", members(1, 300), changes(1001, 1129, Reason.NODEDOWN), changes(2, 300, Reason.NODEUP));
        List<GroupMember> listed = members(1, 128);
        assertEquals(
                List.of(
                        new GroupChange(
                                "g", listed, changes(1001, 1128, Reason.NODEDOWN), changes(2, 129, Reason.NODEUP)),
                        new GroupChange(
                                "g", listed, changes(1129, 1129, Reason.NODEDOWN), changes(130, 257, Reason.NODEUP)),
                        new GroupChange("g", listed, List.of(), changes(258, 300, Reason.NODEUP))),
                LargeGroups.split(change, member(1)));
    }

    @Test
    void membershipResponseIsCompleteOrAnError() {
        ByteBuffer full = CpgResponses.membership(members(1, 128));
        ByteBuffer tooBig = CpgResponses.membership(members(1, 129));
        assertEquals(List.of(1, 128), List.of(full.getInt(16), full.getInt(24)));
        assertEquals(List.of(26, 0), List.of(tooBig.getInt(16), tooBig.getInt(24)));
        assertEquals(full.remaining(), tooBig.remaining());
    }
}
