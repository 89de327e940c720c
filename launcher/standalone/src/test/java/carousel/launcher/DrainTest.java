package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DrainTest {
    private final AtomicInteger reports = new AtomicInteger();
    private final List<Long> announced = new ArrayList<>();

    @Test
    void reportsProgressUntilAllWorkIsOverAndAnnouncesOnce() throws InterruptedException {
        AtomicLong left = new AtomicLong(Drain.ANNOUNCING_POLL + 2);
        Drain.run(List.of(() -> 0, left::getAndDecrement), reports::incrementAndGet, () -> true, announced::add);
        assertEquals(Drain.ANNOUNCING_POLL + 2, reports.get());
        assertEquals(List.of(3L), announced);
    }

    @Test
    void endsWhenTheNodeFails() throws InterruptedException {
        Drain.run(List.of(() -> 3_600_000), reports::incrementAndGet, () -> reports.get() < 2, announced::add);
        assertEquals(2, reports.get());
        assertEquals(List.of(), announced);
    }
}
