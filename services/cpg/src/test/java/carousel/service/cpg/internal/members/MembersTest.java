package carousel.service.cpg.internal.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MembersTest {
    /** Also ids above 2^31, which come last. */
    private static GroupMember any(Random random) {
        return new GroupMember((random.nextInt(6) - 3) << 29, random.nextInt(4));
    }

    @Test
    void behavesAsSortedSet() {
        Random random = new Random(1);
        Members members = new Members(_ -> {});
        TreeSet<GroupMember> expected = new TreeSet<>();
        for (int i = 0; i < 5000; i++) {
            GroupMember member = any(random);
            if (random.nextBoolean()) {
                assertEquals(expected.add(member), members.add(member));
            } else {
                assertEquals(expected.remove(member), members.remove(member));
            }
            GroupMember requested = any(random);
            assertEquals(expected.contains(requested), members.contains(requested));
            assertEquals(
                    expected.stream().anyMatch(other -> other.nodeId() == requested.nodeId()),
                    members.hasMemberOn(requested.nodeId()));
            assertEquals(List.copyOf(expected), members.list());
        }
    }

    @Test
    void snapshotsAreImmutable() {
        Members members = new Members(_ -> {});
        members.add(new GroupMember(1, 1));
        List<GroupMember> snapshots = members.list();
        members.add(new GroupMember(1, 0));
        members.clear();
        assertEquals(List.of(new GroupMember(1, 1)), snapshots);
        assertThrows(UnsupportedOperationException.class, snapshots::clear);
    }

    @Test
    void addsAndRemovesThousandsInAnyOrder() {
        Random random = new Random(2);
        List<GroupMember> all = new ArrayList<>();
        random.ints().distinct().limit(1000).forEach(node -> all.add(new GroupMember(node, 7)));
        Members members = new Members(_ -> {});
        all.subList(0, 700).forEach(members::add);
        members.addAll(all.subList(700, 900));
        all.subList(900, 1000).forEach(members::add);
        List<GroupMember> snapshots = members.list();
        TreeSet<GroupMember> expected = new TreeSet<>(all);
        for (GroupMember member : all) {
            assertEquals(List.copyOf(expected), members.list());
            assertTrue(members.hasMemberOn(member.nodeId()) && members.remove(member) && expected.remove(member));
            assertFalse(members.hasMemberOn(member.nodeId()) || members.contains(member));
        }
        assertTrue(members.isEmpty());
        assertEquals(all.stream().sorted().toList(), snapshots);
    }
}
