package carousel.satellite.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogBackoffTest {
    private final LogBackoff backoff = new LogBackoff();

    @Test
    void intervalDoublesUpToAnHour() {
        List<Long> minutes = LongStream.rangeClosed(0, 200)
                .filter(minute -> backoff.isDue(TimeUnit.MINUTES.toNanos(minute)))
                .boxed()
                .toList();
        assertEquals(List.of(0L, 1L, 3L, 7L, 15L, 31L, 63L, 123L, 183L), minutes);
    }

    @Test
    void countsSkippedOccurrencesOnce() {
        assertEquals(1, LongStream.range(0, 4).filter(backoff::isDue).count());
        assertEquals(" (3 more since the last report)", backoff.takeSkipped());
        assertEquals("", backoff.takeSkipped());
    }
}
