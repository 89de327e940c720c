package carousel.ipc.internal.server;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The limits on events that clients have not read yet.
 *
 * @param clientBytes the payload that may be queued for one client
 * @param totalBytes the memory that the queues of all clients may use
 */
record BacklogLimits(long clientBytes, long totalBytes) {
    static final String CLIENT_PROPERTY = "carousel.ipc.client-backlog-mib";
    static final String TOTAL_PROPERTY = "carousel.ipc.total-backlog-mib";

    /**
     * The default limits. They are large enough for Proxmox's pmxcfs, which sends up to 128 MiB before it reads any
     * events.
     */
    static final BacklogLimits DEFAULTS = new BacklogLimits(256L << 20, 512L << 20);

    private static final int MIN_MIB = 16;
    private static final int MAX_MIB = 1 << 16;

    /**
     * Reads the limits from framework properties.
     *
     * @throws IllegalArgumentException when a value is invalid
     */
    static BacklogLimits read(Function<String, @Nullable String> properties) {
        return new BacklogLimits(
                bytes(CLIENT_PROPERTY, properties.apply(CLIENT_PROPERTY), DEFAULTS.clientBytes),
                bytes(TOTAL_PROPERTY, properties.apply(TOTAL_PROPERTY), DEFAULTS.totalBytes));
    }

    private static long bytes(String property, @Nullable String value, long defaultBytes) {
        if (value == null) {
            return defaultBytes;
        }
        long mebibytes = value.strip().matches("[0-9]{1,9}") ? Long.parseLong(value.strip()) : -1;
        if (mebibytes < MIN_MIB || mebibytes > MAX_MIB) {
            throw new IllegalArgumentException("The framework property " + property + " is \"" + value
                    + "\". Set it to a number of MiB from " + MIN_MIB + " to " + MAX_MIB + ".");
        }
        return mebibytes << 20;
    }
}
