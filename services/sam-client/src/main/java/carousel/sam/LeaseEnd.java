package carousel.sam;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * The end of the node's lease. {@link System#nanoTime} stands still while the host is suspended, and the wall clock can
 * be set. If the two disagree, {@code /proc/uptime} decides. The node has a similar class, but this jar has no dependencies.
 */
record LeaseEnd(long monotonicNanos, long wallMillis, long uptimeMillis) {
    /** The clocks of the host. */
    interface Clocks {
        Clocks SYSTEM = new SystemClocks();

        long monotonicNanos();

        long wallMillis();

        long uptimeMillis() throws IOException;
    }

    /** Converts an end on the monotonic clock. Call it as soon as the end has been received. */
    static LeaseEnd at(long monotonicNanos, Clocks clocks) {
        long wallMillis = clocks.wallMillis();
        long uptimeMillis;
        try {
            uptimeMillis = clocks.uptimeMillis();
        } catch (IOException e) {
            uptimeMillis = Long.MIN_VALUE / 2; // the wall clock decides then
        }
        long remainingMillis = TimeUnit.NANOSECONDS.toMillis(monotonicNanos - clocks.monotonicNanos());
        return new LeaseEnd(monotonicNanos, wallMillis + remainingMillis, uptimeMillis + remainingMillis);
    }

    boolean hasPassed(Clocks clocks) {
        try {
            return clocks.monotonicNanos() - monotonicNanos >= 0
                    || (clocks.wallMillis() >= wallMillis && clocks.uptimeMillis() >= uptimeMillis);
        } catch (IOException e) {
            return true;
        }
    }

    private static final class SystemClocks implements Clocks {
        @Override
        public long monotonicNanos() {
            return System.nanoTime();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public long uptimeMillis() throws IOException {
            String seconds = Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0];
            try {
                return Long.parseLong(seconds.replace(".", "")) * 10;
            } catch (NumberFormatException e) {
                throw new IOException("/proc/uptime does not begin with a number", e);
            }
        }
    }
}
