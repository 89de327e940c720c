package carousel.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaseEndTest {
    private record FixedClocks(long monotonicNanos, long wallMillis, long uptimeMillis) implements LeaseEnd.Clocks {}

    @ParameterizedTest
    @CsvSource({
        "running, 2999, 2999, 2999, false",
        "ended, 3000, -60000, 3000, true",
        "suspended, 10, 8000, 8000, true",
        "wall clock set, 10, 8000, 10, false"
    })
    void passesWithTheTimeInWhichTheHostRanOrWasSuspended(
            String name, long monotonicMillis, long wallMillis, long uptimeMillis, boolean hasPassed) {
        LeaseEnd end = LeaseEnd.at(TimeUnit.SECONDS.toNanos(3), new FixedClocks(0, 0, 0));

        FixedClocks later = new FixedClocks(TimeUnit.MILLISECONDS.toNanos(monotonicMillis), wallMillis, uptimeMillis);

        assertEquals(hasPassed, end.hasPassed(later), name);
    }
}
