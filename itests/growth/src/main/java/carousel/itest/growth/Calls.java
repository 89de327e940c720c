package carousel.itest.growth;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Makes many asynchronous calls, and waits for their results. */
final class Calls {
    private static final int BATCH = 100;
    private static final long TIMEOUT_SECONDS = 120;

    private Calls() {}

    /** Makes the calls in batches of a fixed size, so that a larger job cannot gain from larger batches. */
    static <T extends @Nullable Object> List<T> all(int count, IntFunction<CompletableFuture<T>> call) {
        return IntStream.range(0, count)
                .mapToObj(call)
                .gather(Gatherers.windowFixed(BATCH))
                .flatMap(batch -> batch.stream().map(Calls::result))
                .toList();
    }

    static <T extends @Nullable Object> T result(CompletableFuture<T> future) {
        return future.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    /** Takes the expected number of events, and returns how many there were. */
    static int events(Semaphore events, int expected) throws InterruptedException {
        return (events.tryAcquire(expected, TIMEOUT_SECONDS, TimeUnit.SECONDS) ? expected : 0) + events.drainPermits();
    }
}
