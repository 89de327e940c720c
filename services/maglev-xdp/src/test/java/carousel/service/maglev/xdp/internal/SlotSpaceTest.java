package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import carousel.api.internal.maglev.LookupTable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlotSpaceTest {
    private static final List<Integer> ROWS = List.of(7, 9);

    private final ByteBuffer memory = ByteBuffer.allocate(20).order(ByteOrder.LITTLE_ENDIAN);
    private final SlotSpace space = new SlotSpace(memory, 10);

    @Test
    void doesNotOverwriteTableInUse() {
        LookupTable table = new LookupTable(0, 1, 1);
        SlotSpace.Change change = space.new Change();
        int first = change.place("a", table, ROWS);
        change.commit();
        assertEquals(9, memory.getShort((first + 1) * 2));

        change = space.new Change();
        assertEquals(first, change.place("a", table, ROWS));
        int second = space.new Change().place("a", new LookupTable(1, 1, 1), ROWS);
        assertNotEquals(first, second);
        assertEquals(7, memory.getShort(first * 2));
        assertNotEquals(first, space.new Change().place("a", table, List.of(7, 8)), "of other backends");
    }

    @Test
    void reusesSpaceOfRetiredTables() {
        for (int i = 0; i < 10; i++) {
            SlotSpace.Change change = space.new Change();
            assertNotEquals(SlotSpace.NO_SPACE, change.place("a", new LookupTable(0, 0, 1), ROWS));
            assertNotEquals(SlotSpace.NO_SPACE, change.place("b", new LookupTable(1, 0), ROWS));
            change.commit();
        }
        assertEquals(SlotSpace.NO_SPACE, space.new Change().place("a", new LookupTable(0, 0, 0, 0, 0, 0), ROWS));
    }
}
