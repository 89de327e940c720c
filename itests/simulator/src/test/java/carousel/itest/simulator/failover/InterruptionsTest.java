package carousel.itest.simulator.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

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
}
