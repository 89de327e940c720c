package carousel.service.maglev.internal.balancer.packet.selection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.BackendId;
import carousel.api.internal.maglev.ConnectionHash;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.HashKey;
import carousel.api.internal.maglev.SharedFlows;
import carousel.api.internal.maglev.SharedFlows.Phase;
import carousel.service.maglev.internal.balancer.packet.counter.CounterRegistry;
import carousel.service.maglev.internal.balancer.packet.selection.FlowDirectory.Lookup;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests plane changes with flows that all belong to the table's last bucket, so that overflow wraps around. */
class FlowDirectoryTest {
    private final TargetRegistry targets = new TargetRegistry(new CounterRegistry());
    private final FlowDirectory directory = new FlowDirectory(targets, ConnectionHash.FLOW_BITS);
    private Target target;

    /** Another plane's table, which these tests only fill or list. */
    private static final class OtherTable implements SharedFlows.Table {
        private final List<SharedFlows.Entry> entries = new ArrayList<>();
        private final int capacity;

        OtherTable(int capacity) {
            this.capacity = capacity;
        }

        @Override
        public boolean find(long key, SharedFlows.Entry result) {
            return false;
        }

        @Override
        public boolean put(long key, BackendId backend, Phase phase, int remainingSeconds) {
            SharedFlows.Entry entry = new SharedFlows.Entry();
            entry.key = key;
            entry.backend = backend;
            entry.phase = phase;
            entry.remainingSeconds = remainingSeconds;
            return entries.size() < capacity && entries.add(entry);
        }

        @Override
        public void forEach(Consumer<SharedFlows.Entry> action) {
            entries.forEach(action);
        }
    }

    @BeforeEach
    void addBackend() {
        TargetRegistry.Update update = targets.update(new ForwardingSettings(
                HashKey.parse("01".repeat(16)), null, null, 6080, 1500, 1000, 1024, "test", List.of(), false, null));
        target = update.get(
                "web",
                new Backend("first", InetAddress.getLoopbackAddress(), Backend.Encapsulation.DIRECT, Backend.State.UP));
        update.commit();
        update.publish();
        directory.resize(1024, 0);
    }

    private static long key(int flow) {
        return (-1L << 40) | ((long) flow << 25);
    }

    /** Returns the number of established flows that did not fit. The other table lists the half-open flows first. */
    private int takeOver(int established, int halfOpen) {
        OtherTable other = new OtherTable(established + halfOpen);
        for (int flow = established + halfOpen - 1; flow >= 0; flow--) {
            other.put(key(flow), target.backendId, flow < established ? Phase.OPEN : Phase.SYN, 60);
        }
        directory.share(other, 0);
        return directory.release(0);
    }

    private long known(int flows, int nowSeconds) {
        return IntStream.range(0, flows)
                .filter(flow -> directory.find(key(flow), nowSeconds) == Lookup.FOUND)
                .count();
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 3 * 86_400, (1 << 24) - 100})
    void expiredFlowDoesNotReturnWhenItsTimeWrapsAround(int stepSeconds) {
        FlowTable table = new FlowTable(1024, ConnectionHash.FLOW_BITS);
        table.put(-1L, target, Phase.DATAGRAM, 60, 0);
        for (int now = stepSeconds; now < 2 << 24; now += stepSeconds) {
            table.sweep(stepSeconds, now);
            assertEquals(FlowTable.NONE, table.next(FlowTable.NONE, now), "at second " + now);
        }
    }

    @Test
    void sweepKeepsLiveFlows() {
        FlowTable table = new FlowTable(4, ConnectionHash.FLOW_BITS);
        table.put(-1L, target, Phase.DATAGRAM, 86_400, 0);
        IntStream.range(1, 86_400).forEach(now -> table.sweep(1, now));
        assertEquals(-1L, table.key(table.next(FlowTable.NONE, 86_399)));
    }

    @Test
    void keepsEstablishedFlowsBeforeHalfOpenOnes() {
        assertEquals(0, takeOver(64, 100));
        assertEquals(64, known(64, 0));
    }

    @Test
    void keepsHalfOpenFlowsThatFit() {
        takeOver(2, 2);
        assertEquals(4, known(4, 0));
    }

    @Test
    void countsFlowsBeyondSixteenBuckets() {
        assertEquals(6, takeOver(70, 0));
        assertEquals(64, known(70, 0));
    }

    @Test
    void refreshesOverflowedFlowsButLetsNoNewFlowOverflow() {
        takeOver(10, 0);
        assertTrue(directory.put(key(0), target, Phase.OPEN, 900, 1));
        assertFalse(directory.put(key(10), target, Phase.OPEN, 900, 1));
        assertEquals(1, known(11, 100));
    }

    @Test
    void smallerTableKeepsEstablishedFlowsFirstAndCountsTheRest() {
        assertTrue(directory.put(0, target, Phase.SYN, 60, 0)); // in the first bucket, so it is listed first
        takeOver(10, 0);
        assertEquals(2, directory.resize(8, 0));
        assertEquals(8, known(10, 0));
    }

    @Test
    void countsAndKeepsFlowsThatTheOtherPlaneRejects() {
        takeOver(30, 0);
        assertEquals(22, directory.share(new OtherTable(8), 0));
        assertEquals(22, known(30, 0));
    }
}
