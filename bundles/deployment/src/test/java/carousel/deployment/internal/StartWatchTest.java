package carousel.deployment.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.Version;

/** Starts fake bundles on the test's thread, with a manual clock. */
class StartWatchTest {
    private final AtomicLong nowNanos = new AtomicLong();
    private final StartWatch watch = new StartWatch(fake(BundleContext.class, ""), nowNanos::get);

    private static <T> T fake(Class<T> type, String location) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answer(method.getName(), location)));
    }

    private static @Nullable Object answer(String method, String location) {
        return switch (method) {
            case "getBundleId" -> 7L;
            case "getLocation" -> location;
            case "getSymbolicName" -> "slow";
            case "getVersion" -> Version.emptyVersion;
            case "hashCode" -> 7;
            default -> null;
        };
    }

    private void fireEvent(int event, String location) {
        watch.bundleChanged(new BundleEvent(event, fake(Bundle.class, location)));
    }

    @AfterEach
    void close() {
        watch.close();
    }

    @Test
    void interruptsTimedOutStartOnce() {
        fireEvent(BundleEvent.STARTING, "file:deploy/slow.jar");
        nowNanos.addAndGet(StartWatch.TIMEOUT_NANOS - 1);
        watch.interruptTimedOutStarts();
        assertFalse(Thread.interrupted(), "the process had less time than that");
        nowNanos.addAndGet(1);
        watch.interruptTimedOutStarts();
        assertTrue(Thread.interrupted());
        watch.interruptTimedOutStarts();
        assertFalse(Thread.interrupted());
    }

    @ParameterizedTest
    @ValueSource(ints = {BundleEvent.STARTING, BundleEvent.STOPPING})
    void bundleThatIgnoresTheInterruptIsAProblemUntilItReturns(int event) {
        fireEvent(event, "file:deploy/slow.jar");
        nowNanos.addAndGet(StartWatch.STOP_TIMEOUT_NANOS);
        watch.interruptTimedOutStarts();
        assertTrue(Thread.currentThread().isInterrupted());
        assertEquals(
                "bundle_stuck",
                watch.problems().toCompletableFuture().join().get(0).kind());
        fireEvent(BundleEvent.STOPPED, "file:deploy/slow.jar");
        assertFalse(Thread.interrupted());
        assertEquals(List.of(), watch.problems().toCompletableFuture().join());
    }

    @Test
    void doesNotInterruptOtherStarts() {
        fireEvent(BundleEvent.STARTING, "reference:file:bundles/slow.jar");
        fireEvent(BundleEvent.STARTING, "file:deploy/slow.jar");
        fireEvent(BundleEvent.STARTED, "file:deploy/slow.jar");
        nowNanos.addAndGet(2 * StartWatch.TIMEOUT_NANOS);
        watch.interruptTimedOutStarts();
        assertFalse(Thread.interrupted());
    }
}
