package carousel.deployment.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits for conditions in the tests of directory scans. */
final class Conditions {
    private Conditions() {}

    static void await(String description, BooleanSupplier condition) throws InterruptedException {
        long beginNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - beginNanos < TimeUnit.SECONDS.toNanos(30), "Timed out: " + description);
            Thread.sleep(2);
        }
    }
}
