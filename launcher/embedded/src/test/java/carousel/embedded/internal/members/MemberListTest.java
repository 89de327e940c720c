package carousel.embedded.internal.members;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.replication.NodeAddresses;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberListTest {
    private static final MemberList TWO =
            MemberList.empty("orders").with(1, List.of("10.0.0.1")).with(2, List.of("b"));

    @Test
    void keepsTheReleasedFormatAndGivesEachChangeTheNextEvenVersion() throws IOException {
        String unconfirmed = "carousel members 1\norders\n3\n1 a x\n2 b y\nend\n";
        MemberList list = MemberList.decode(unconfirmed.getBytes(UTF_8));
        assertEquals(unconfirmed, new String(list.encode(), UTF_8));
        assertEquals(list, MemberList.of("orders", list.toAddresses()));
        assertEquals(4, list.remove(1).version());
        assertEquals(6, list.remove(1).move(2, List.of("c", "z")).version());
        assertEquals(2, TWO.add(3, List.of("c")).version());
    }

    @Test
    void repeatedChangeLeavesTheBuildersList() {
        assertSame(TWO, TWO.add(2, List.of("b")));
        assertSame(TWO, TWO.move(2, List.of("b")));
        assertSame(TWO, TWO.remove(3));
        assertFalse(TWO.supersedes(TWO.without(List.of(2))));
        assertTrue(TWO.remove(2).supersedes(TWO));
    }

    @Test
    void rejectsInvalidChanges() {
        assertThrows(IllegalArgumentException.class, () -> TWO.add(2, List.of("c")));
        assertThrows(IllegalArgumentException.class, () -> TWO.add(3, List.of("b")));
        assertThrows(IllegalArgumentException.class, () -> TWO.add(3, List.of("10.1")));
        assertThrows(IllegalArgumentException.class, () -> TWO.add(3, List.of("fd00::3")));
        assertThrows(IllegalArgumentException.class, () -> TWO.add(3, List.of("x", "y")));
        assertThrows(IllegalArgumentException.class, () -> TWO.move(3, List.of("c")));
        assertThrows(IllegalArgumentException.class, () -> TWO.move(1, List.of("b")));
        assertThrows(IllegalArgumentException.class, () -> TWO.remove(1).remove(2));
        NodeAddresses forged = new NodeAddresses(2, new TreeMap<>(Map.of(1, List.of("a\n}"))));
        assertThrows(IllegalArgumentException.class, () -> MemberList.of("orders", forged));
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.444", "10..0.4", "10.0.0.4:5405", "0.0.0.0", "224.0.0.1", " 10.0.0.4", ""})
    void rejectsAnAddressThatNoMachineCanHave(String address) {
        assertThrows(IllegalArgumentException.class, () -> MemberList.checkReachable(4, List.of(address)));
    }
}
