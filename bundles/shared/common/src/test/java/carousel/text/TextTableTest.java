package carousel.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class TextTableTest {
    @Test
    void alignsNumbersToTheRightAndTextToTheLeft() {
        TextTable table = new TextTable("NAME", "COUNT", "NOTE", "RATE")
                .row("a", 1, "12", "-")
                .row("longer", -20, "x", "0.5");
        assertEquals(
                "NAME    COUNT  NOTE  RATE\na           1  12       -\nlonger    -20  x      0.5", table.toString());
    }

    @Test
    void allocatesInProportionToTheRows() {
        long usual = allocatedBytes(200);
        long large = allocatedBytes(2000);
        assertTrue(large < 15 * usual, () -> usual + " and " + large + " bytes");
    }

    /** Formats a table like that of process groups, one of which has as many members as there are rows. */
    private static long allocatedBytes(int rows) {
        TextTable table = new TextTable("GROUP", "MEMBERS", "NODE:PROCESS").row("all", rows, "1:4711 ".repeat(rows));
        for (int i = 0; i < rows; i++) {
            table.row("group" + i, 1, "1:4711");
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        String text = table.toString();
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertEquals(rows + 2, text.lines().count());
        return bytes;
    }
}
