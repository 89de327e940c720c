package carousel.itest.simulator.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InterruptionsTest {
    private static final long[] VOTES = {1, 1, 1};

    private final Interruptions interruptions = new Interruptions(VOTES);

    private void interrupt(int node, long fromMillis, long toMillis) {
        FaultGraph none = new FaultGraph(VOTES);
        FaultGraph cut = new FaultGraph(VOTES);
        cut.addNode(node);
        interruptions.update(fromMillis, 2700, 3000);
        interruptions.changed(cut, none, fromMillis);
        interruptions.update(toMillis, 2700, 3000);
        interruptions.changed(none, none, toMillis);
    }

    @Test
    void blamesOnlyALongInterruption() {
        interrupt(1, 0, 2700);
        interrupt(2, 6000, 8701);
        assertEquals("{0, 1}", interruptions.blameless().toString());
    }

    @Test
    void joinsInterruptionsWithoutDeliveriesInBetween() {
        interrupt(2, 0, 2000);
        interruptions.delivered(0, 1);
        interrupt(2, 2100, 4000);
        assertEquals("{0, 1}", interruptions.blameless().toString());
    }

    @Test
    void separatesInterruptionsOnceAllNodesHaveExchangedMessages() {
        interrupt(2, 0, 2000);
        for (int node = 0; node < VOTES.length; node++) {
            interruptions.delivered(node, (node + 1) % VOTES.length);
        }
        interrupt(2, 2100, 4000);
        assertEquals("{0, 1, 2}", interruptions.blameless().toString());
    }

    @ParameterizedTest
    @CsvSource({"3900, false", "4100, true"})
    void joinsCutsUnlessADaemonWouldHaveRecoveredInBetween(long gapMillis, boolean isBlameless) {
        FaultGraph none = new FaultGraph(VOTES);
        FaultGraph cut = new FaultGraph(VOTES);
        cut.addNode(2);
        for (long now = 0; now < 12_000 + gapMillis; now += 20) {
            FaultGraph cuts = now % (6000 + gapMillis) < 6000 ? cut : none;
            interruptions.update(now, 9000, 1000);
            interruptions.updateSeries(now, 9000, 4000, 1700);
            interruptions.cutsChanged(cuts, now);
            interruptions.changed(cuts, none, now);
        }
        assertEquals(isBlameless, interruptions.blameless().get(2));
    }
}
