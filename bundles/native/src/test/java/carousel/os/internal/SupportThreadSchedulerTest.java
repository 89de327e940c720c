package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SupportThreadSchedulerTest {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    private SupportThreadScheduler start(String name) {
        return SupportThreadScheduler.start(() -> {
            events.add(name + " starts");
            try {
                new CountDownLatch(1).await();
            } finally {
                events.add(name + " stops");
            }
        });
    }

    private List<String> take(int count) throws InterruptedException {
        List<String> taken = new ArrayList<>();
        while (taken.size() < count) {
            taken.add(events.take());
        }
        return taken;
    }

    @Test
    void instanceStartsAfterAllEarlierOnesHaveStopped() throws Exception {
        SupportThreadScheduler first = start("first");
        assertEquals(List.of("first starts"), take(1));
        SupportThreadScheduler second = start("second");
        SupportThreadScheduler third = start("third");
        second.close();
        first.close();
        assertEquals(List.of("first stops", "third starts"), take(2));
        third.close();
        assertEquals(List.of("third stops"), take(1));
    }
}
