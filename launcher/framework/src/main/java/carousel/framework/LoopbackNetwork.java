package carousel.framework;

import carousel.api.internal.LoopbackAddresses;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The loopback addresses of one cluster: {@code 127.BLOCK.LINK.NODE}, all with the same port. To keep other clusters
 * and processes out of its block, a cluster holds a socket on an address of the block that no node uses.
 */
public final class LoopbackNetwork implements AutoCloseable {
    /** The UDP port of all links. */
    public static final int PORT = 5405;

    /** The maximum number of links per node. */
    public static final int MAX_LINKS = 8;

    /** The highest node id. */
    public static final int MAX_NODE_ID = 250;

    /** The keys of each interface section. Heartbeats are fast, so that tests detect link failures quickly. */
    public static final Map<String, String> LINK_KEYS =
            Map.of("mcastport", Integer.toString(PORT), "knet_ping_interval", "100", "knet_ping_timeout", "400");

    /** The lowest second octet that a cluster may reserve. Lower ones are left for manually chosen addresses. */
    private static final int FIRST_BLOCK = 64;

    private static final int BLOCKS = 190;
    /** The offset of the first satellite node's address in the cluster's /16 block, after the link addresses. */
    private static final int FIRST_SATELLITE = 16 * 256 + 1;

    private static final int LOOPBACK = 127;
    private static final int RESERVATION = 255;

    /** One link of one node. */
    public record Place(int node, int link) {}

    private final int block;
    private final DatagramSocket reservation;

    /** Empty unless ports of 127.0.0.1 replace the addresses. */
    private final Map<InetSocketAddress, Place> substitutes = new HashMap<>();

    private LoopbackNetwork(int block, DatagramSocket reservation) {
        this.block = block;
        this.reservation = reservation;
        if (reservation.getLocalPort() != PORT) {
            for (int link = 0; link < MAX_LINKS; link++) {
                for (int node = 1; node <= MAX_NODE_ID; node++) {
                    substitutes.put(
                            LoopbackAddresses.substitute(address(block, link, node), PORT), new Place(node, link));
                }
            }
        }
    }

    /**
     * Reserves a {@code 127.BLOCK.0.0/16} range in which all of the cluster's addresses are free.
     *
     * @param nodes the highest node id
     * @throws IOException if no block is free
     */
    public static LoopbackNetwork reserve(int nodes, int links) throws IOException {
        int first = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            int block = FIRST_BLOCK + (first + i) % BLOCKS;
            DatagramSocket reservation = bind(address(block, RESERVATION, RESERVATION - 1));
            if (reservation != null) {
                if (isFree(block, nodes, links)) {
                    return new LoopbackNetwork(block, reservation);
                }
                reservation.close();
            }
        }
        throw new IOException("UDP port " + PORT + " is in use in each block from 127." + FIRST_BLOCK + ".0.0 to 127."
                + (FIRST_BLOCK + BLOCKS - 1) + ".0.0. Stop other test clusters, or the program that listens on this"
                + " port.");
    }

    private static boolean isFree(int block, int nodes, int links) {
        for (int link = 0; link < links; link++) {
            for (int node = 1; node <= nodes; node++) {
                try (DatagramSocket probe = bind(address(block, link, node))) {
                    if (probe == null) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private static @Nullable DatagramSocket bind(InetAddress address) {
        try {
            return new DatagramSocket(LoopbackAddresses.usable(address, PORT));
        } catch (SocketException e) {
            return null; // The address is in use.
        }
    }

    /** Returns the address of a node on a link. */
    public InetAddress address(int node, int link) {
        return address(block, link, node);
    }

    /** Returns the address of a satellite. Indexes start at 0 and map to consecutive addresses. */
    public InetAddress satellite(int index) {
        int place = FIRST_SATELLITE + index;
        return address(block, place >> 8, place & 0xFF);
    }

    private static InetAddress address(int block, int link, int node) {
        try {
            return InetAddress.getByAddress(new byte[] {LOOPBACK, (byte) block, (byte) link, (byte) node});
        } catch (UnknownHostException e) {
            throw new AssertionError("The JDK rejected an IP address of 4 bytes.", e);
        }
    }

    /** Returns the node and link of a socket like {@link #place(InetAddress)}, also if the machine has only 127.0.0.1. */
    public @Nullable Place place(InetSocketAddress socket) {
        return substitutes.isEmpty() ? place(socket.getAddress()) : substitutes.get(socket);
    }

    /** Returns the node and link that an address belongs to, or null if it is not a node address of this cluster. */
    public @Nullable Place place(InetAddress address) {
        byte[] bytes = address.getAddress();
        if (bytes.length != 4 || bytes[0] != LOOPBACK || (bytes[1] & 0xFF) != block) {
            return null;
        }
        int link = bytes[2] & 0xFF;
        int node = bytes[3] & 0xFF;
        return link < MAX_LINKS && node >= 1 && node <= MAX_NODE_ID ? new Place(node, link) : null;
    }

    /** Releases the cluster's address range, so that another cluster can reserve it. */
    @Override
    public void close() {
        reservation.close();
    }
}
