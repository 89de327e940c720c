package carousel.api.internal.os;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Opens watchdog devices, and reboots or powers off the machine. A bundle that registers this service provides the
 * capability {@code carousel.os;name=watchdogs}.
 */
@ProviderType
public interface Watchdogs {
    /**
     * Opens and arms a watchdog device. From then on, it resets the machine unless {@link Watchdog#keepAlive} is called
     * within each timeout.
     *
     * @param timeoutSeconds the requested timeout; a device that does not accept it keeps its current timeout
     * @throws SystemCallException if the device cannot be opened
     */
    Watchdog open(Path device, int timeoutSeconds) throws IOException;

    /** Reboots the machine immediately, without a clean shutdown. */
    void restart() throws IOException;

    /** Powers off the machine immediately, without a clean shutdown. */
    void powerOff() throws IOException;

    /** An open watchdog device. */
    interface Watchdog {
        /** Returns the effective timeout, or 0 if the device does not report it. */
        int timeoutSeconds();

        /**
         * Sends a keepalive, which restarts the timeout. Implementations must override this method. The default calls
         * {@link #keepAlive}, for implementations that override only that name.
         */
        void keepAlive() throws IOException;

        /**
         * Starts a process that has this open device as its descriptor 3. The device stays open, and {@link #close} does
         * not disarm it, until that process has exited. Its standard input ends when the JVM exits, and its environment
         * has only {@code PATH}. This method accesses the disk.
         *
         * @param command the program and its arguments
         * @throws IOException if the program cannot be started
         */
        Keeper share(List<String> command) throws IOException;

        /** Disarms and closes the device, using the driver's "magic close" feature. */
        void close() throws IOException;
    }

    /** A process that shares an open device. All methods are thread-safe, and only {@link #kill} blocks. */
    @ProviderType
    interface Keeper {
        /** Returns the process id. */
        long pid();

        /** Returns whether the process has neither exited nor been killed. */
        boolean isRunning();

        /** Returns up to 1024 characters from the beginning of its standard output and standard error. */
        String output();

        /** Kills the process, waits for its exit and closes its pipes. Call it also if the process has exited. */
        void kill();
    }
}
