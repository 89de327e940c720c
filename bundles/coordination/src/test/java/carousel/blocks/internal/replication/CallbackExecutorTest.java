package carousel.blocks.internal.replication;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 1, unit = MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CallbackExecutorTest {
    private final CallbackExecutor executor = new CallbackExecutor();

    @Test
    void startsCollectedTasksAlthoughTheirProducerBlocks() {
        CompletableFuture<Boolean> hasRun = new CompletableFuture<>();
        executor.collect(() -> {
            executor.execute(() -> hasRun.complete(true));
            assertTrue(hasRun.join());
        });
    }

    @Test
    void runsATaskAfterTheBurstAlthoughTheCallbacksWaitForIt() throws InterruptedException {
        CountDownLatch accepted = new CountDownLatch(1);
        // The executor declines if the caller is the last callback of its burst, so the test repeats the burst.
        while (accepted.getCount() > 0) {
            CountDownLatch finished = new CountDownLatch(8);
            executor.collect(() -> {
                for (int i = 0; i < 8; i++) {
                    executor.execute(() -> {
                        CompletableFuture<Boolean> hasRun = new CompletableFuture<>();
                        if (executor.tryRunAfterBurst(() -> hasRun.complete(true)) && hasRun.join()) {
                            accepted.countDown();
                        }
                        finished.countDown();
                    });
                }
            });
            assertTrue(finished.await(1, MINUTES));
        }
    }

    @Test
    void declinesATaskAfterTheBurstFromAnotherThread() {
        assertFalse(executor.tryRunAfterBurst(() -> {}));
    }
}
