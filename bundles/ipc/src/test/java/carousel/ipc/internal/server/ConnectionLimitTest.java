package carousel.ipc.internal.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
    private static int connectAll(ConnectionLimit limit, int processId) {
        int count = 0;
        for (; count < 10_000 && limit.admits(processId); count++) {
            limit.connected(processId);
        }
        return count;
    }

    @Test
    void leakingProcessLeavesAQuarterToOthers() {
        ConnectionLimit limit = new ConnectionLimit(64 << 20, 65_530);
        assertEquals(768, connectAll(limit, 1));
        assertEquals(256, connectAll(limit, 2));
        limit.disconnected(1);
        assertEquals(1, connectAll(limit, 1));
    }

    @Test
    void largeHeapStaysWithinTheKernelsMappings() {
        ConnectionLimit limit = new ConnectionLimit(8L << 30, 65_530);
        assertEquals(4095, connectAll(limit, 1) + connectAll(limit, 2));
    }
}
