package carousel.api.os;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Measures how long the host has been suspended. {@link System#nanoTime} stands still in a suspend, whereas
 * {@code /proc/uptime} and the wall clock continue. The file is read only after the wall clock has jumped, to distinguish
 * a suspend from a step of that clock. No clock shows that a hypervisor has paused the host. This class is thread-safe.
 */
public final class SuspendClock {
    /** The unit of {@code /proc/uptime}. */
    public static final long UPTIME_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A smaller difference may come from rounding. Shorter suspends are counted once they add up to this. */
    private static final long MIN_JUMP_NANOS = 2 * UPTIME_TICK_NANOS;

    private static final int SAMPLES = 3;

    private static final SuspendClock SYSTEM = new SuspendClock(
            () -> TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()) - System.nanoTime(),
            SuspendClock::readableUptimeOffsetNanos);

    private final LongSupplier wallOffset;
    private final Supplier<OptionalLong> uptimeOffset;
    private volatile long wallOffsetNanos;
    private volatile long suspendedNanos;

    /** Guarded by this. */
    private OptionalLong uptimeOffsetNanos;

    /** Creates a clock from the differences between each of the two other clocks and the monotonic one. */
    SuspendClock(LongSupplier wallOffset, Supplier<OptionalLong> uptimeOffset) {
        this.wallOffset = wallOffset;
        this.uptimeOffset = uptimeOffset;
        wallOffsetNanos = wallOffset.getAsLong();
        uptimeOffsetNanos = uptimeOffset.get();
    }

    /** Returns the clock of this host. */
    public static SuspendClock system() {
        return SYSTEM;
    }

    /**
     * Returns the total length of the suspends since this class was loaded, to within 20 ms. Without a readable
     * {@code /proc/uptime}, a forward step of the wall clock counts as a suspend.
     */
    public long suspendedNanos() {
        if (Math.abs(wallOffset.getAsLong() - wallOffsetNanos) >= MIN_JUMP_NANOS) {
            measure();
        }
        return suspendedNanos;
    }

    private synchronized void measure() {
        long wallNanos = wallOffset.getAsLong();
        long jumpNanos = wallNanos - wallOffsetNanos;
        if (Math.abs(jumpNanos) < MIN_JUMP_NANOS) {
            return; // another thread has measured it, or this thread was preempted between the two clocks
        }
        OptionalLong uptimeNanos = uptimeOffset.get();
        if (uptimeNanos.isPresent() && uptimeOffsetNanos.isPresent()) {
            jumpNanos = uptimeNanos.getAsLong() - uptimeOffsetNanos.getAsLong();
        }
        boolean wasSuspended = jumpNanos >= MIN_JUMP_NANOS;
        if (wasSuspended) {
            suspendedNanos += jumpNanos;
        }
        if (wasSuspended || uptimeOffsetNanos.isEmpty()) {
            uptimeOffsetNanos = uptimeNanos;
        }
        wallOffsetNanos = wallNanos; // last, because other threads then stop waiting for this method
    }

    /**
     * Returns a lower bound for the time of {@code /proc/uptime} minus {@link System#nanoTime}. A pause during a sample
     * only lowers it, and a later suspend raises the true value.
     *
     * @throws IOException if the file cannot be read, or does not begin with a number
     */
    public static long uptimeOffsetNanos() throws IOException {
        long offsetNanos = Long.MIN_VALUE;
        for (int sample = 0; sample < SAMPLES; sample++) {
            try (InputStream in = new FileInputStream("/proc/uptime")) {
                String line = new String(in.readNBytes(64), StandardCharsets.US_ASCII);
                long ticks = Long.parseLong(line.split(" ", 2)[0].replace(".", ""));
                offsetNanos = Math.max(offsetNanos, ticks * UPTIME_TICK_NANOS - System.nanoTime());
            } catch (NumberFormatException e) {
                throw new IOException("/proc/uptime does not begin with a number", e);
            }
        }
        return offsetNanos;
    }

    private static OptionalLong readableUptimeOffsetNanos() {
        try {
            return OptionalLong.of(uptimeOffsetNanos());
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }
}
