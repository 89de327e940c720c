package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectQueueTest {
    private final ConnectQueue queue = new ConnectQueue();

    @Test
    void satellitesWithFewerFailuresAreFirst() {
        queue.failed(1);
        queue.add(1);
        queue.add(2);
        assertEquals(2, queue.poll());
        assertEquals(1, queue.poll());
        assertNull(queue.poll());
    }

    @Test
    void manyUnreachableSatellitesAreRetriedInRotation() {
        IntStream.range(0, ConnectQueue.MAX_RETRIES_PER_POLL + 1).forEach(queue::backOff);
        List<Integer> first = queue.endBackoffs();
        assertEquals(ConnectQueue.MAX_RETRIES_PER_POLL, first.size());
        first.forEach(queue::backOff);
        assertEquals(ConnectQueue.MAX_RETRIES_PER_POLL, queue.endBackoffs().get(0));
    }
}
