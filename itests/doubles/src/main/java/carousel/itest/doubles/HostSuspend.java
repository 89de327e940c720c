package carousel.itest.doubles;

import carousel.api.os.SuspendClock;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Makes {@link SuspendClock#system} find a suspend, without suspending the host. It moves that clock's last readings
 * back, so the real wall clock and {@code /proc/uptime} appear to have jumped. This affects the whole JVM.
 */
public final class HostSuspend {
    private HostSuspend() {}

    /** Returns how far a clock advances across a suspend, in its own unit, and then undoes the suspend. */
    public static long advanceOf(LongSupplier clock, Duration suspend) throws ReflectiveOperationException {
        SuspendClock system = SuspendClock.system();
        long suspendedNanos = system.suspendedNanos();
        long before = clock.getAsLong();
        Field uptime = field("uptimeOffsetNanos");
        Field wall = field("wallOffsetNanos");
        uptime.set(system, OptionalLong.of(((OptionalLong) uptime.get(system)).orElseThrow() - suspend.toNanos()));
        wall.setLong(system, wall.getLong(system) - suspend.toNanos());
        try {
            return clock.getAsLong() - before;
        } finally {
            system.suspendedNanos(); // A clock that ignores suspends has left this one to be found.
            field("suspendedNanos").setLong(system, suspendedNanos);
        }
    }

    private static Field field(String name) throws NoSuchFieldException {
        Field field = SuspendClock.class.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
