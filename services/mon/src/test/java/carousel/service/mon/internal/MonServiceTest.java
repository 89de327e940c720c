package carousel.service.mon.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.itest.doubles.FakeIcmap;
import carousel.itest.doubles.FakeNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests memory and load monitoring against the types, states and values of Corosync 3.1.7 (services reference 8). */
class MonServiceTest {
    private static final String MEMORY = "resources.system.memory_used.";
    private static final String LOAD = "resources.system.load_15min.";

    @TempDir
    Path proc;

    private final FakeNode node = new FakeNode(1, null);
    private final FakeIcmap map = new FakeIcmap();
    private MonService service;

    @BeforeEach
    void attach() throws IOException {
        memory(25);
        Files.writeString(proc.resolve("loadavg"), "0.50 1.25 9.985352 7/204 10027\n");
        service = new MonService(new MachineReadings(proc));
        service.bind(map);
        assertEquals(0, map.keys.size(), "there is no node yet");
        service.attach(node);
    }

    /** An invalid period is replaced only in the map. */
    @AfterEach
    void theNodeAndTheRingAreLeftAlone() {
        assertEquals(List.of(), node.log);
        assertEquals(0, node.sent.size());
    }

    private void memory(int usedPercent) throws IOException {
        memory(9500 - usedPercent * 100 - 5, 100, 500, 0, 0);
    }

    private void memory(int free, int buffers, int cached, int swap, int swapFree) throws IOException {
        Files.writeString(proc.resolve("meminfo"), """
                MemTotal:       10000 kB
                MemFree:        %d kB
                MemAvailable:   9000 kB
                Buffers:        %d kB
                Cached:         %d kB
                SwapCached:     500 kB
                SwapTotal:      %d kB
                SwapFree:       %d kB
                SReclaimable:   500 kB
                HugePages_Total:       0
                """.formatted(free, buffers, cached, swap, swapFree));
    }

    private String state(String prefix) {
        return String.valueOf(map.keys.get(prefix + "state"));
    }

    @Test
    void readsNothingWithoutLimit() {
        node.loop.advanceMillis(10_000);
        assertEquals(CmapValue.signed32(0), map.keys.get(MEMORY + "current"));
        assertEquals(new CmapValue.DecimalValue(CmapType.DOUBLE, 0), map.keys.get(LOAD + "current"));
        for (String prefix : new String[] {MEMORY, LOAD}) {
            assertEquals(CmapValue.unsigned64(0), map.keys.get(prefix + "last_updated"));
            assertEquals(CmapValue.unsigned64(3000), map.keys.get(prefix + "poll_period"));
            assertEquals("stopped", state(prefix));
            assertNull(map.keys.get(prefix + "max"));
        }
        assertEquals(0, node.loop.runningTimers());
    }

    @Test
    void staysFailedUntilLimitChanges() throws IOException {
        map.set(MEMORY + "max", CmapValue.of("50"));
        assertEquals("running", state(MEMORY));
        assertEquals(CmapValue.unsigned32(25), map.keys.get(MEMORY + "current"));
        memory(51);
        node.loop.advanceMillis(2999);
        assertEquals("running", state(MEMORY));
        node.loop.advanceMillis(1);
        assertEquals("failed", state(MEMORY));
        assertEquals(CmapValue.unsigned32(51), map.keys.get(MEMORY + "current"));
        assertEquals(CmapValue.unsigned64(node.loop.nanoTime()), map.keys.get(MEMORY + "last_updated"));
        memory(10);
        node.loop.advanceMillis(3000);
        assertEquals(CmapValue.unsigned32(10), map.keys.get(MEMORY + "current"));
        assertEquals("failed", state(MEMORY));
        map.set(MEMORY + "max", CmapValue.of("20"));
        assertEquals("running", state(MEMORY));
        map.delete(MEMORY + "max");
        assertEquals("stopped", state(MEMORY));
        assertEquals(0, node.loop.runningTimers());
    }

    @Test
    void failsImmediatelyWhenLoadExceedsLimit() {
        map.set(LOAD + "max", CmapValue.of("9.9"));
        assertEquals(new CmapValue.DecimalValue(CmapType.DOUBLE, 9.985352), map.keys.get(LOAD + "current"));
        assertEquals("failed", state(LOAD));
        assertEquals("stopped", state(MEMORY));
    }

    @Test
    void ignoresLimitsThatAreNotNumericStrings() {
        map.set(MEMORY + "max", CmapValue.signed32(1));
        assertEquals("stopped", state(MEMORY));
        map.set(MEMORY + "max", CmapValue.of("abc"));
        assertEquals("stopped", state(MEMORY));
    }

    @Test
    void acceptsPeriodsFrom500To120000Millis() throws IOException {
        map.set(MEMORY + "poll_period", CmapValue.of("1000"));
        assertEquals(CmapValue.unsigned64(3000), map.keys.get(MEMORY + "poll_period"));
        map.set(MEMORY + "poll_period", CmapValue.unsigned64(500));
        map.set(MEMORY + "max", CmapValue.of("50"));
        memory(26);
        node.loop.advanceMillis(500);
        assertEquals(CmapValue.unsigned32(26), map.keys.get(MEMORY + "current"));
        map.set(MEMORY + "poll_period", CmapValue.unsigned64(499));
        node.loop.advanceMillis(500);
        memory(27);
        node.loop.advanceMillis(2999);
        assertEquals(CmapValue.unsigned32(26), map.keys.get(MEMORY + "current"));
        node.loop.advanceMillis(1);
        assertEquals(CmapValue.unsigned32(27), map.keys.get(MEMORY + "current"));
    }

    @Test
    void handlesMapReplacementAndNodeStop() {
        map.set(MEMORY + "max", CmapValue.of("50"));
        FakeIcmap other = new FakeIcmap();
        other.keys.put(MEMORY + "max", CmapValue.of("1"));
        service.bind(other);
        service.unbind(map);
        assertEquals(0, map.listenerCount());
        assertEquals(1, other.listenerCount());
        assertEquals("failed", String.valueOf(other.keys.get(MEMORY + "state")));
        service.unbind(other);
        assertEquals(0, other.listenerCount());
        service.bind(map);
        service.detach();
        assertEquals(0, map.listenerCount());
        assertEquals(0, node.loop.runningTimers());
    }

    /** Corosync 3.1.7 and 3.1.10 calculate the same value from these numbers. */
    @ParameterizedTest
    @CsvSource({"1000, 1000, 2000, 10000, 4000, 65", "1000, 1000, 2000, 0, 0, 70", "1000, 9000, 0, 0, 0, 90"})
    void memoryUseIncludesSwapAndExcludesPageCache(
            int free, int buffers, int cached, int swap, int swapFree, int percent) throws IOException {
        memory(free, buffers, cached, swap, swapFree);
        assertEquals(percent, new MachineReadings(proc).memoryUsedPercent());
    }

    @Test
    void keepsLastValueWhenReadFails() throws IOException {
        Files.writeString(proc.resolve("meminfo"), "MemTotal: 10 kB\n");
        Files.writeString(proc.resolve("loadavg"), "none\n");
        map.set(MEMORY + "max", CmapValue.of("50"));
        map.set(LOAD + "max", CmapValue.of("50"));
        assertEquals(CmapValue.signed32(0), map.keys.get(MEMORY + "current"));
        assertEquals("running", state(MEMORY));
        assertEquals(2, node.loop.runningTimers());
        assertThrows(IOException.class, new MachineReadings(proc)::memoryUsedPercent);
        assertThrows(IOException.class, new MachineReadings(proc)::load15Minutes);
    }
}
