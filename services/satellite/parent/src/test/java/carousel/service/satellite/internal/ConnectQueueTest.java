package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectQueueTest {
    private final ConnectQueue queue = new ConnectQueue();

    @Test
    void slowAttemptsAreLastAndTakeTurns() {
        queue.failed(1, false);
        queue.failed(2, false);
        queue.failed(2, false);
        IntStream.range(0, 100).forEach(attempt -> queue.failed(4, true));
        List.of(2, 1, 3, 4).forEach(queue::add);
        assertEquals(List.of(4, 3, 2, 1), List.of(queue.poll(), queue.poll(), queue.poll(), queue.poll()));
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
