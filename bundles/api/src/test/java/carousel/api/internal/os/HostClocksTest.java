package carousel.api.internal.os;

import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.os.SuspendClock;
import java.io.IOException;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Checks that {@link SuspendClock#system} reads the two clocks that continue during a suspend. */
class HostClocksTest {
    private static long uptimeNanos() throws IOException {
        return new BigDecimal(Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0])
                .movePointRight(9)
                .longValueExact();
    }

    private static Object source(String name) throws ReflectiveOperationException {
        Field field = SuspendClock.class.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(SuspendClock.system());
    }

    @Test
    void comparesTheUptimeWithTheMonotonicClock() throws Exception {
        Supplier<?> offset = (Supplier<?>) source("uptimeOffset");
        long startNanos = System.nanoTime();
        long beforeNanos = uptimeNanos();

        long offsetNanos = ((OptionalLong) offset.get()).orElseThrow();

        assertTrue(offsetNanos >= beforeNanos - System.nanoTime());
        assertTrue(offsetNanos <= uptimeNanos() - startNanos);
    }

    @Test
    void comparesTheWallClockWithTheMonotonicClock() throws Exception {
        LongSupplier offset = (LongSupplier) source("wallOffset");
        long startNanos = System.nanoTime();
        long beforeMillis = System.currentTimeMillis();

        long offsetNanos = offset.getAsLong();

        assertTrue(offsetNanos >= beforeMillis * 1_000_000 - System.nanoTime());
        assertTrue(offsetNanos <= System.currentTimeMillis() * 1_000_000 - startNanos);
    }
}
