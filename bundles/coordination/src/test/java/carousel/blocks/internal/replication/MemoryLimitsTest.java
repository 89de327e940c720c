package carousel.blocks.internal.replication;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class MemoryLimitsTest {
    @Test
    void heapHoldsAQuarterOfItsSize() {
        assertTrue(new MemoryLimits(259_522_560).holdsState(64 << 20), "-Xmx256m with the serial collector");
        assertTrue(new MemoryLimits(239_075_328).holdsState(64 << 20), "-Xmx256m with the parallel collector");
        assertFalse(new MemoryLimits(220 << 20).holdsState(64 << 20));
        assertFalse(new MemoryLimits(1L << 40).holdsState(Long.MAX_VALUE));
        assertTrue(new MemoryLimits(Long.MAX_VALUE).holdsState(64 << 20), "a heap without a limit");
    }
}
