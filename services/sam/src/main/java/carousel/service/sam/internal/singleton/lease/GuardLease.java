package carousel.service.sam.internal.singleton.lease;

import carousel.api.os.SuspendClock;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the lease of a singleton's instances to their guard. The holders that {@link #begin} returns may be used on any
 * thread. Use the other methods only on the supervisor's event loop.
 *
 * <p>The guard gets absolute times on the clock of {@code /proc/uptime}, so a delay in writing or reading them extends
 * nothing. A shell can read that clock without a fork, and setting the wall clock does not affect it.
 */
public final class GuardLease {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private static final long TICK_NANOS = SuspendClock.UPTIME_TICK_NANOS;

    /** The guard begins to kill this long before the stop time ends, because it must search for the processes. */
    private static final long KILL_MILLIS = 100;

    /** A guard with more unread input has not run for many leases. The limit is far below the capacity of a pipe. */
    private static final int MAX_UNREAD_BYTES = 2048;

    private final Process guard;

    /**
     * The guard's standard input, opened a second time. The stream of {@link Process} would not do: another thread can
     * hold its lock, and it cannot tell whether a write would block.
     */
    private final RandomAccessFile pipe;

    /** Only counts the unread bytes of the pipe. */
    private final InputStream unread;

    /** Opens the pipe of a guard that has not received a command yet, and so has not redirected its input. */
    public GuardLease(Process guard) throws IOException {
        this.guard = guard;
        pipe = new RandomAccessFile("/proc/" + guard.pid() + "/fd/0", "rw");
        unread = new FileInputStream(pipe.getFD());
    }

    /** Makes the guard forget the lease of the previous instance, and returns the holder for that of the next one. */
    public InstanceLease.Holder begin(long token, String warningSignal) throws IOException {
        long offsetNanos = SuspendClock.uptimeOffsetNanos(); // a later suspend ends the lease early
        readOutput();
        if (!write("permit " + token + " " + warningSignal)) {
            throw new IOException("its guard process " + guard.pid() + " does not read its commands");
        }
        return endNanos -> write(command(endNanos, offsetNanos));
    }

    private static String command(OptionalLong endNanos, long offsetNanos) {
        if (endNanos.isEmpty()) {
            return "lease";
        }
        long uptimeNanos = endNanos.getAsLong() + offsetNanos;
        long killNanos = uptimeNanos + TimeUnit.MILLISECONDS.toNanos(InstanceLease.STOP_MILLIS - KILL_MILLIS);
        return "lease " + uptimeNanos / TICK_NANOS + " " + killNanos / TICK_NANOS;
    }

    private synchronized boolean write(String line) {
        try {
            if (unread.available() > MAX_UNREAD_BYTES) {
                return false;
            }
            pipe.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            return true;
        } catch (IOException e) {
            return false; // closed, because the guard has exited
        }
    }

    /** Returns whether the guard has stopped this instance because its lease ended. Call it once, after the exit. */
    public boolean hasStopped(long token) {
        return readOutput().lines().anyMatch(Long.toString(token)::equals);
    }

    private String readOutput() {
        try {
            InputStream output = guard.getInputStream();
            return new String(output.readNBytes(output.available()), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            LOG.debug("The guard has exited", e);
            return "";
        }
    }

    public synchronized void close() {
        try {
            unread.close();
            pipe.close();
        } catch (IOException e) {
            LOG.debug("The guard's pipe cannot be closed", e);
        }
    }
}
