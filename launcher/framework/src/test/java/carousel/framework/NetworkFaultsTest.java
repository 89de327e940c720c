package carousel.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.framework.LoopbackNetwork.Place;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NetworkFaultsTest {
    private final NetworkFaults faults = new NetworkFaults();

    private boolean isCut(int one, int other, int link) {
        boolean cut = faults.isCut(new Place(one, link), new Place(other, link));
        assertEquals(cut, faults.isCut(new Place(other, link), new Place(one, link)), "the same in both directions");
        return cut;
    }

    @Test
    void partitionCutsOnlyLinksBetweenSides() {
        faults.partition(List.of(Set.of(1, 2), Set.of(3)));
        for (int link = 0; link < LoopbackNetwork.MAX_LINKS; link++) {
            assertTrue(isCut(1, 3, link));
            assertTrue(isCut(2, 3, link));
            assertFalse(isCut(1, 2, link));
        }
    }

    @Test
    void unlistedNodesFormOneSide() {
        faults.partition(List.of(Set.of(3)));
        assertFalse(isCut(1, 2, 0));
        assertTrue(isCut(1, 3, 0));
    }

    @Test
    void newPartitionReplacesOldAndKeepsCutLinks() {
        faults.cutLink(1, 0);
        faults.partition(List.of(Set.of(1)));
        faults.partition(List.of(Set.of(2)));
        assertTrue(isCut(1, 3, 0));
        assertFalse(isCut(1, 3, 1));
        assertTrue(isCut(2, 3, 1));
        assertEquals("partitioned into [2] and the rest, link 0 of node 1 is cut", faults.toString());
    }

    @Test
    void restoresCutLink() {
        faults.cutLink(1, 0);
        faults.cutLink(2, 1);
        faults.restoreLink(1, 0);
        assertFalse(isCut(1, 2, 0));
        assertTrue(isCut(1, 2, 1));
        faults.heal();
        assertFalse(isCut(1, 2, 1));
        assertEquals("no network faults", faults.toString());
    }

    @Test
    void rejectsNodeOnTwoSidesAndKeepsPartition() {
        faults.partition(List.of(Set.of(1)));
        IllegalArgumentException rejection =
                assertThrows(IllegalArgumentException.class, () -> faults.partition(List.of(Set.of(2, 3), Set.of(3))));
        assertTrue(String.valueOf(rejection.getMessage()).startsWith("Node 3 is on two sides"), rejection::getMessage);
        assertTrue(isCut(1, 2, 0));
        assertFalse(isCut(2, 3, 0));
    }
}
