package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.Affinity;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.ConnectionHash;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.HashKey;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import java.io.IOException;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/** Serializes one version of the configuration for the XDP program ({@code struct epoch}): settings and services. */
final class EpochImage {
    static final int SERVICE_ROWS = 16_384;
    static final int FAMILY_V4 = 4;
    static final int FAMILY_V6 = 6;

    private static final int SETTINGS_BYTES = 128;
    private static final int SERVICE_BYTES = 64;
    private static final int MACS = SETTINGS_BYTES + SERVICE_ROWS * SERVICE_BYTES;
    private static final int MAC_ROWS = 256;
    static final int BYTES = MACS + MAC_ROWS * Long.BYTES;

    /** The maximum number of rows that the XDP program probes in the service hash table. */
    private static final int PROBES = 64;

    // Fields of struct settings.
    private static final int HASH_KEY = 0;
    private static final int SPREAD = 16;
    private static final int NEW_FLOW_LIMIT = 56;
    private static final int BUCKET_MASK = 60;
    private static final int SETTLED = 64;
    private static final int GUE_PORT = 68;
    private static final int INTERFACES = 72;
    private static final int TRACER = 112;

    // Fields of struct service.
    private static final int TO = 16;
    private static final int FLAGS = 20;
    private static final int COUNTERS = 24;
    private static final int POOL = 28;
    private static final int FIRST_SLOT = 32;
    private static final int SLOTS = 36;
    private static final int AFFINITY = 40;
    private static final int AFFINITY_MASK = 44;
    private static final int PREFIX_MASK = 48;

    private static final int MAX_INTERFACES = 10;
    private static final int SECOND_SHIFT = 30;

    /** The maximum lifetime of a connection that never gets past its SYN: 15 units of 2^32 ns. */
    private static final long SETTLING_NANOS = 15L << 32;

    // Flags of a service.
    private static final int MARK = 1;
    private static final int NO_CONNECTIONS = 2;
    private static final int OTHER_KEY = 4;
    private static final int KEY_SOURCE_PORT = 8;
    private static final int KEY_DESTINATION = 16;
    private static final int FALLBACK = 32;
    private static final int DIRECT = 64;
    private static final int FOREIGN = 128;

    private final ByteBuffer image;
    private final ConnectionHash hash;
    private final int buckets;

    /**
     * Writes the settings.
     *
     * @param image must be zeroed and little endian
     * @param buckets the number of buckets in the connection table
     * @param nanoTime the time on the XDP program's clock
     */
    EpochImage(ByteBuffer image, ForwardingSettings settings, int buckets, long nanoTime) {
        this.image = image;
        this.buckets = buckets;
        HashKey key = settings.hashKey();
        hash = new ConnectionHash(key);
        image.putLong(HASH_KEY, key.first()).putLong(HASH_KEY + Long.BYTES, key.second());
        for (int i = 0; i < ConnectionHash.SECRETS; i++) {
            image.putInt(SPREAD + i * Integer.BYTES, hash.secret(i));
        }
        image.putInt(NEW_FLOW_LIMIT, settings.newFlowsPerSecond());
        image.putInt(BUCKET_MASK, buckets - 1);
        image.putInt(SETTLED, (int) ((nanoTime + SETTLING_NANOS) >>> SECOND_SHIFT) + 1);
        image.putShort(GUE_PORT, Short.reverseBytes((short) settings.guePort()));
        if (settings.tracer() != null) {
            image.put(TRACER, settings.tracer().getAddress().getAddress());
        }
    }

    /**
     * Sets the network interfaces through which packets may leave, and their MAC addresses. Packets for interfaces
     * beyond {@code MAX_INTERFACES} are left to the user-space data plane.
     */
    void interfaces(List<NetworkPort> ports) {
        // The kernel silently drops a packet that native XDP redirects to an interface without it, such as a VLAN.
        List<NetworkPort> nativePorts =
                ports.stream().filter(NetworkPort::hasNativeXdp).toList();
        List<NetworkPort> exits = nativePorts.isEmpty() ? ports : nativePorts;
        for (int i = 0; i < Math.min(exits.size(), MAX_INTERFACES); i++) {
            image.putInt(INTERFACES + i * Integer.BYTES, exits.get(i).index());
        }
        for (NetworkPort port : ports) {
            int row = port.index() % MAC_ROWS;
            // Interfaces that share a row accept every destination.
            if (ports.stream().filter(other -> other.index() % MAC_ROWS == row).count() == 1) {
                image.putLong(MACS + row * Long.BYTES, port.mac() << Short.SIZE);
            }
        }
    }

    /** Adds a virtual address. */
    void service(VirtualAddress address, int counters, int firstSlot, Pool pool) throws IOException {
        int row = allocateRow(address, address.protocol(), address.port());
        int flags = address.connections() ? 0 : NO_CONNECTIONS;
        Affinity affinity = address.affinity();
        flags |= switch (affinity == null ? address.flowKey() : FlowKey.SOURCE) {
            case FIVE_TUPLE -> 0;
            case SOURCE -> OTHER_KEY;
            case THREE_TUPLE -> OTHER_KEY | KEY_DESTINATION;
            case SOURCE_PORT -> OTHER_KEY | KEY_SOURCE_PORT;
        };
        if (affinity != null) {
            image.putInt(row + AFFINITY, AffinityTable.units(affinity.timeoutSeconds()));
            image.putInt(row + AFFINITY_MASK, AffinityTable.buckets(buckets) - 1);
            for (int bit = 0; bit < affinity.prefixLength(); bit++) {
                int at = row + PREFIX_MASK + bit / Byte.SIZE;
                image.put(at, (byte) (image.get(at) | (0x80 >>> (bit % Byte.SIZE))));
            }
        }
        if (pool.isTranslated()) {
            flags |= FOREIGN;
        }
        if (pool.backends().stream().anyMatch(backend -> backend.encapsulation() == Encapsulation.DIRECT)) {
            flags |= DIRECT;
        }
        if (pool.fallback() != null) {
            flags |= FALLBACK;
        }
        image.putInt(row + FLAGS, flags);
        image.putInt(row + COUNTERS, counters);
        image.putInt(row + POOL, BackendRows.poolNumber(address.pool()));
        image.putInt(row + FIRST_SLOT, firstSlot);
        image.putInt(row + SLOTS, pool.table().size());
    }

    /**
     * Adds a row that marks the IP address as virtual, so that the XDP program recognises packets to it that match no
     * service's protocol and port. Call after all services are added.
     */
    void mark(VirtualAddress address) throws IOException {
        int row = allocateRow(address, 0, 0);
        if (image.getInt(row + POOL) == 0) {
            image.putInt(row + FLAGS, image.getInt(row + FLAGS) | MARK | (address.otherPortsLocal() ? FOREIGN : 0));
        }
    }

    /** Returns the offset of a destination's row, allocating the row if necessary. */
    private int allocateRow(VirtualAddress address, int protocol, int port) throws IOException {
        ByteBuffer words = ByteBuffer.allocate(4 * Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        words.put(address.address().getAddress());
        boolean isV4 = address.address() instanceof Inet4Address;
        int to = (Short.reverseBytes((short) port) & 0xffff) | protocol << 16 | (isV4 ? FAMILY_V4 : FAMILY_V6) << 24;
        ByteBuffer halves = ByteBuffer.wrap(words.array());
        long sum = isV4
                ? hash.ofDestination(false, 0, halves.getInt(), protocol, port)
                : hash.ofDestination(true, halves.getLong(), halves.getLong(), protocol, port);
        int first = (int) (sum ^ sum >>> Integer.SIZE);
        for (int i = 0; i < PROBES; i++) {
            int row = SETTINGS_BYTES + ((first + i) & (SERVICE_ROWS - 1)) * SERVICE_BYTES;
            boolean isSame = image.getInt(row + TO) == to
                    && image.slice(row, words.capacity()).equals(words.clear());
            if (isSame || image.getInt(row + TO) == 0) {
                image.put(row, words.array());
                image.putInt(row + TO, to);
                return row;
            }
        }
        throw new IOException("The XDP program's hash table of addresses has no free slot for the virtual address "
                + address.name() + ". Remove some addresses, or change maglev.hash_key, which"
                + " redistributes the addresses in the table.");
    }
}
