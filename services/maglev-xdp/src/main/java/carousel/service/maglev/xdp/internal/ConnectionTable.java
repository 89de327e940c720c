package carousel.service.maglev.xdp.internal;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.IntPredicate;

/** Sweeps and counts the entries of the BPF map {@code connections}, which the XDP program writes. */
final class ConnectionTable {
    static final int BUCKET_BYTES = 64;
    static final int CONNECTIONS_PER_BUCKET = 8;

    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int BACKEND_MASK = 0x3fff;
    private static final int STATE_SHIFT = 14;
    private static final int STATE_MASK = 3;
    private static final int SEEN_SHIFT = 16;
    private static final int SEEN_MASK = 0x1ff;

    /** The lifetime of an entry, indexed by its connection state, in units of 2^32 ns (about 4.3 s). */
    private static final int[] LIFETIMES = {14, 210, 3, 14};

    private static final int UNIT_SHIFT = 32;

    /**
     * How much newer than the start of a sweep an entry's timestamp may be, in units of 2^32 ns. The XDP program keeps
     * updating entries during the sweep.
     */
    private static final int MAX_CLOCK_LEAD = 8;

    private final ByteBuffer connections;

    ConnectionTable(ByteBuffer connections) {
        this.connections = connections;
    }

    /**
     * Removes the connections that have expired or whose backend is no longer in use. Must run at least every 37
     * minutes, after which the entries' timestamps wrap around. Forwarding continues during the sweep.
     *
     * @param nanoTime the time on the XDP program's clock
     * @return the number of remaining flows
     */
    int sweep(IntPredicate isUsed, long nanoTime) {
        int left = 0;
        int now = (int) (nanoTime >>> UNIT_SHIFT);
        for (int at = 0; at < connections.capacity(); at += Long.BYTES) {
            long connection = (long) LONGS.getVolatile(connections, at);
            if (connection == 0) {
                continue;
            }
            boolean isLive = isLive(connection, now) && isUsed.test((int) connection & BACKEND_MASK);
            if (isLive || !LONGS.compareAndSet(connections, at, connection, 0L)) {
                left++;
            }
        }
        return left;
    }

    private static boolean isLive(long connection, int now) {
        int age = (now + MAX_CLOCK_LEAD - (int) (connection >>> SEEN_SHIFT)) & SEEN_MASK;
        return age <= MAX_CLOCK_LEAD + LIFETIMES[(int) (connection >>> STATE_SHIFT) & STATE_MASK];
    }

    /**
     * Returns the number of live flows of each backend, indexed by the backend's row in the BPF map {@code backends}.
     */
    int[] count(long nanoTime) {
        int[] counts = new int[BackendRows.ROWS];
        int now = (int) (nanoTime >>> UNIT_SHIFT);
        for (int at = 0; at < connections.capacity(); at += Long.BYTES) {
            long connection = (long) LONGS.getVolatile(connections, at);
            if (connection != 0 && isLive(connection, now)) {
                counts[(int) connection & BACKEND_MASK]++;
            }
        }
        return counts;
    }
}
