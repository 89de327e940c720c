package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Backend.State;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.Pool;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Manages the BPF map {@code backends}, which has a row for each backend of each pool. Connections refer to rows, so a
 * backend keeps its row, even across restarts. A row is not reused until {@link ConnectionTable#sweep} has removed the
 * connections that refer to it.
 */
final class BackendRows {
    static final int ROWS = 16_384;
    static final int ROW_BYTES = 64;

    // Fields of struct backend.
    private static final int STATE = 0;
    private static final int ENCAPSULATION = 1;
    private static final int FAMILY = 2;
    private static final int OVERHEAD = 3;
    private static final int POOL = 4;
    private static final int SOURCE = 8;
    private static final int DESTINATION = 24;
    private static final int OWNER = 40;
    private static final int MTU = 48;
    private static final int PATH_MTU = 52;
    private static final int IS_LOCAL = 54;
    private static final int PATH_MTU_EXPIRY = 56;

    private static final int MAX_PATH_MTU_BYTES = 0xffff;

    private static final byte FREE = 0;

    private final ByteBuffer rows;
    private final Map<Long, Integer> byOwner = new HashMap<>();

    /** The rows that connections may refer to: those in use now or earlier. */
    private final BitSet referenced = new BitSet(ROWS);

    /** The value of {@code maglev.mtu}. Guarded by this, like the MTU fields, which the next plane's thread also sets. */
    private int mtuBytes;

    /** Wraps the BPF map and recovers the backend rows that an earlier process left in it. */
    BackendRows(ByteBuffer rows) {
        this.rows = rows;
        for (int row = 0; row < ROWS; row++) {
            long owner = rows.getLong(row * ROW_BYTES + OWNER);
            if (owner != 0) {
                referenced.set(row);
                if (state(row) != FREE) {
                    byOwner.put(owner, row);
                }
            }
        }
    }

    private byte state(int row) {
        return rows.get(row * ROW_BYTES + STATE);
    }

    /** Returns whether the row belongs to a backend of the installed state. */
    boolean isUsed(int row) {
        return state(row) != FREE;
    }

    /** The row updates for a new forwarding state. None takes effect before {@link #applyBeforeSwitch}. */
    final class Change {
        private final Map<Long, Integer> next = new HashMap<>();
        private final List<Runnable> beforeSwitch = new ArrayList<>();
        private final List<Runnable> afterSwitch = new ArrayList<>();

        /**
         * Returns the rows of a pool's backends, in backend order.
         *
         * @throws PlaneFullException if no row is free; {@link #releaseUnusedRows} may release some
         * @throws IOException if there is no tunnel address of a backend's family
         */
        List<Integer> of(Pool pool, ForwardingSettings settings) throws IOException {
            List<Integer> found = new ArrayList<>();
            for (Backend backend : pool.backends()) {
                found.add(of(pool, backend, settings));
            }
            return found;
        }

        private int of(Pool pool, Backend backend, ForwardingSettings settings) throws IOException {
            InetAddress source = backend.encapsulation().isTunnel() ? source(backend, settings) : null;
            String address = backend.address().getHostAddress();
            long owner = Digest.number(
                    pool.name(),
                    backend.name(),
                    address,
                    backend.encapsulation().name());
            Integer known = next.containsKey(owner) ? next.get(owner) : byOwner.get(owner);
            int row = known == null ? referenced.nextClearBit(0) : known;
            if (row >= ROWS) {
                throw new PlaneFullException(next.size() + 1, "backends in all pools", ROWS);
            }
            next.put(owner, row);
            referenced.set(row);
            byte state = code(backend.state());
            Runnable write = () -> {
                if (known == null) {
                    write(row, owner, pool, backend);
                }
                if (source != null) {
                    put(row, SOURCE, source);
                }
                setMtu(row, settings.mtuBytes());
            };
            beforeSwitch.add(write);
            Runnable setState = () -> rows.put(row * ROW_BYTES + STATE, state);
            (known == null || backend.state() == State.UP ? beforeSwitch : afterSwitch).add(setState);
            return row;
        }

        /** Writes the rows of new and active backends. Call it before packet forwarding switches to the new tables. */
        void applyBeforeSwitch() {
            beforeSwitch.forEach(Runnable::run);
        }

        /**
         * Writes the new state into the rows of draining, down and removed backends. Call it after packet forwarding
         * has switched to the new lookup tables.
         */
        void applyAfterSwitch() {
            afterSwitch.forEach(Runnable::run);
            byOwner.forEach((owner, row) -> {
                if (!next.containsKey(owner)) {
                    rows.put(row * ROW_BYTES + STATE, FREE);
                }
            });
            byOwner.clear();
            byOwner.putAll(next);
        }
    }

    private static byte code(State state) {
        return switch (state) {
            case UP -> 1;
            case DRAINING -> 2;
            case DOWN -> 3;
        };
    }

    private static byte code(Encapsulation encapsulation) {
        return switch (encapsulation) {
            case GRE -> 0;
            case IPIP -> 1;
            case GUE -> 2;
            case GUE_HEADER -> 3;
            case DIRECT -> 4;
            case NAT -> throw new IllegalArgumentException("A pool must use NAT for all its backends or for none.");
        };
    }

    private static InetAddress source(Backend backend, ForwardingSettings settings) throws IOException {
        boolean isV4 = backend.address() instanceof Inet4Address;
        InetAddress source = isV4 ? settings.tunnel4() : settings.tunnel6();
        if (source == null) {
            throw new IOException(
                    "Backend " + backend.name() + " uses IPv" + (isV4 ? 4 : 6)
                            + ", but this node has no tunnel address of that family. Set maglev.tunnel.ID or maglev.tunnel6.ID.");
        }
        return source;
    }

    private void write(int row, long owner, Pool pool, Backend backend) {
        int at = row * ROW_BYTES;
        boolean isV4 = backend.address() instanceof Inet4Address;
        int tunnelHeaderBytes = switch (backend.encapsulation()) {
            case GRE -> 4;
            case IPIP, DIRECT, NAT -> 0;
            case GUE -> 8;
            case GUE_HEADER -> 12;
        };
        int outerBytes = (isV4 ? 20 : 40) + tunnelHeaderBytes;
        rows.put(at, new byte[ROW_BYTES]);
        rows.put(at + ENCAPSULATION, code(backend.encapsulation()));
        rows.put(at + FAMILY, (byte) (isV4 ? EpochImage.FAMILY_V4 : EpochImage.FAMILY_V6));
        rows.put(at + OVERHEAD, (byte) (backend.encapsulation().isTunnel() ? outerBytes : 0));
        rows.putInt(at + POOL, poolNumber(pool.name()));
        put(row, DESTINATION, backend.address());
        rows.putLong(at + OWNER, owner);
    }

    private void put(int row, int field, InetAddress address) {
        rows.put(row * ROW_BYTES + field, address.getAddress());
    }

    private synchronized void setMtu(int row, int configuredBytes) {
        mtuBytes = configuredBytes;
        int pathBytes = Short.toUnsignedInt(rows.getShort(row * ROW_BYTES + PATH_MTU));
        int bytes = pathBytes == 0 ? configuredBytes : Math.min(pathBytes, configuredBytes);
        // The MTU 0 keeps a local backend's packets off the program's shortcut, which only sends.
        rows.putInt(row * ROW_BYTES + MTU, rows.get(row * ROW_BYTES + IS_LOCAL) == 0 ? bytes : 0);
    }

    /** Limits the packets to a backend until the expiry time. 0 bytes removes the limit. */
    synchronized void setPathMtu(int row, int bytes, long expiryNanos) {
        rows.putShort(row * ROW_BYTES + PATH_MTU, (short) Math.min(bytes, MAX_PATH_MTU_BYTES));
        rows.putLong(row * ROW_BYTES + PATH_MTU_EXPIRY, expiryNanos);
        setMtu(row, mtuBytes);
    }

    /** Returns a backend's path MTU, or 0 for none. Removes it if it has expired. */
    synchronized int pathMtuBytes(int row, long nanoTime) {
        int bytes = Short.toUnsignedInt(rows.getShort(row * ROW_BYTES + PATH_MTU));
        if (bytes != 0 && nanoTime - rows.getLong(row * ROW_BYTES + PATH_MTU_EXPIRY) >= 0) {
            setPathMtu(row, 0, 0);
            return 0;
        }
        return bytes;
    }

    /** Sets whether the XDP program passes a backend's packets to this host instead of sending them. */
    synchronized void setLocal(int row, boolean isLocal) {
        byte value = (byte) (isLocal ? 1 : 0);
        if (rows.get(row * ROW_BYTES + IS_LOCAL) != value) { // a write would evict the row from all CPUs' caches
            rows.put(row * ROW_BYTES + IS_LOCAL, value);
            setMtu(row, mtuBytes);
        }
    }

    /** Returns the nonzero number that identifies a backend pool in the BPF maps. */
    static int poolNumber(String name) {
        return (int) Digest.number(name) | 1;
    }

    /** Makes unused rows available for reuse. Call only when no connection entry refers to them any more. */
    void releaseUnusedRows() {
        for (int row = referenced.nextSetBit(0); row >= 0; row = referenced.nextSetBit(row + 1)) {
            if (!isUsed(row)) {
                rows.putLong(row * ROW_BYTES + OWNER, 0);
                referenced.clear(row);
            }
        }
    }
}
