package carousel.service.maglev.internal.balancer.nat;

import carousel.service.maglev.internal.common.host.LibC;
import carousel.service.maglev.internal.common.host.Netlink;
import carousel.service.maglev.internal.common.host.Netlink.Subsystem;
import carousel.service.maglev.internal.common.host.NetlinkMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The netlink requests to netfilter that are too frequent for a child process, or that {@code nft} does not offer. The
 * numbers are those of the kernel's headers {@code nf_tables.h} and {@code nfnetlink_conntrack.h}.
 */
public final class Netfilter {
    private static final int FAMILY_HEADER_BYTES = 4;
    private static final int ATTRIBUTE_HEADER_BYTES = 4;
    private static final int NESTED = 0x8000;
    private static final int INET = 1;
    private static final int MAX_DUMP_ATTEMPTS = 5;

    private static final int GET_CONNECTION = 0x101;
    private static final int DELETE_CONNECTION = 0x102;
    private static final int GET_TABLE = 0xa01;
    private static final int GET_CHAIN = 0xa04;
    private static final int GET_RULE = 0xa07;
    private static final int GET_GENERATION = 0xa10;
    private static final int GET_OBJECT = 0xa13;

    private static final int GENERATION_ID = 1;
    private static final int CHAIN_TABLE = 1;

    /** The attribute of a table, a chain and a rule that has the table's name. */
    private static final int TABLE_NAME = 1;

    private static final int CHAIN_HOOK = 4;
    private static final int HOOK_NUMBER = 1;
    private static final int FORWARD = 2;
    private static final int OBJECT_TABLE = 1;
    private static final int OBJECT_NAME = 2;
    private static final int OBJECT_DATA = 4;
    private static final int COUNTER_BYTES = 1;
    private static final int COUNTER_PACKETS = 2;
    private static final int ORIGINAL_TUPLE = 1;
    private static final int REPLY_TUPLE = 2;
    private static final int TUPLE_ADDRESSES = 1;
    private static final int TUPLE_PROTOCOL = 2;
    private static final int SOURCE_V4 = 1;
    private static final int DESTINATION_V4 = 2;
    private static final int SOURCE_V6 = 3;
    private static final int DESTINATION_V6 = 4;
    private static final int PROTOCOL_NUMBER = 1;
    private static final int SOURCE_PORT = 2;
    private static final int DESTINATION_PORT = 3;

    public record Counter(long packets, long bytes) {}

    /**
     * An entry of the kernel's connection tracking. Ports are 0 if the protocol has none.
     *
     * @param address the client's destination
     * @param target the destination after NAT
     */
    record Connection(int protocol, InetAddress address, int port, InetAddress target, int targetPort) {}

    private interface Reader {
        void read(int family, ByteBuffer attributes) throws IOException;
    }

    private Netfilter() {}

    /** Returns a number that changes whenever any program changes any table. */
    public static int generation() throws IOException {
        int[] generation = new int[1];
        try (Netlink socket = Netlink.open(Subsystem.NETFILTER)) {
            exchange(socket, GET_GENERATION, Netlink.ACKNOWLEDGE, body(0, new byte[0]), (family, attributes) -> {
                generation[0] = attribute(attributes, GENERATION_ID).getInt();
            });
        }
        return generation[0];
    }

    /** Returns whether a table of the family inet exists. */
    public static boolean hasTable(String table) throws IOException {
        Set<String> tables = new HashSet<>();
        try (Netlink socket = Netlink.open(Subsystem.NETFILTER)) {
            exchange(socket, GET_TABLE, Netlink.DUMP, body(INET, new byte[0]), (family, attributes) -> {
                tables.add(text(attribute(attributes, TABLE_NAME)));
            });
        }
        return tables.contains(table);
    }

    /** Returns the names of the tables that have a chain on the forward hook. */
    public static Set<String> forwardingTables() throws IOException {
        Set<String> tables = new HashSet<>();
        try (Netlink socket = Netlink.open(Subsystem.NETFILTER)) {
            exchange(socket, GET_CHAIN, Netlink.DUMP, body(0, new byte[0]), (family, attributes) -> {
                ByteBuffer hook = attribute(attribute(attributes, CHAIN_HOOK), HOOK_NUMBER);
                if (hook.remaining() == Integer.BYTES && hook.getInt() == FORWARD) {
                    tables.add(text(attribute(attributes, CHAIN_TABLE)));
                }
            });
        }
        return tables;
    }

    /**
     * Returns a digest of a table with its chains and rules, which changes if any program changes them. It takes far less
     * time than a listing by nft, because it skips the elements of maps. Those of a rule's own map cannot change.
     */
    public static String digest(String table) throws IOException {
        for (int attempt = 1; ; attempt++) {
            int before = generation();
            String digest = readDigest(table);
            // A change of any table can make a dump skip or repeat objects.
            if (generation() == before || attempt == MAX_DUMP_ATTEMPTS) {
                return digest;
            }
        }
    }

    private static String readDigest(String table) throws IOException {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("Every JVM must support SHA-256.", e);
        }
        // With the name, the kernel skips the rules of other tables, of which Kubernetes can have very many.
        byte[] filter = encode(TABLE_NAME, StandardCharsets.UTF_8.encode(table + "\0"));
        try (Netlink socket = Netlink.open(Subsystem.NETFILTER)) {
            for (int type : new int[] {GET_TABLE, GET_CHAIN, GET_RULE}) {
                exchange(socket, type, Netlink.DUMP, body(INET, filter), (family, attributes) -> {
                    if (text(attribute(attributes, TABLE_NAME)).equals(table)) {
                        digest.update(attributes);
                    }
                });
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /** Returns the named counters of a table. */
    public static Map<String, Counter> counters(String table) throws IOException {
        Map<String, Counter> counters = new HashMap<>();
        try (Netlink socket = Netlink.open(Subsystem.NETFILTER)) {
            exchange(socket, GET_OBJECT, Netlink.DUMP, body(0, new byte[0]), (family, attributes) -> {
                ByteBuffer data = attribute(attributes, OBJECT_DATA);
                ByteBuffer packets = attribute(data, COUNTER_PACKETS);
                if (text(attribute(attributes, OBJECT_TABLE)).equals(table) && packets.remaining() == Long.BYTES) {
                    counters.put(
                            text(attribute(attributes, OBJECT_NAME)),
                            new Counter(
                                    packets.getLong(),
                                    attribute(data, COUNTER_BYTES).getLong()));
                }
            });
        }
        return counters;
    }

    /** Deletes the tracked connections that match, so that their next packet selects a backend again. */
    static void deleteConnections(Predicate<Connection> isStale) throws IOException {
        // The second socket deletes during the dump, because a list of millions of connections would fill the heap.
        try (Netlink dump = Netlink.open(Subsystem.NETFILTER);
                Netlink deletions = Netlink.open(Subsystem.NETFILTER)) {
            exchange(dump, GET_CONNECTION, Netlink.DUMP, body(0, new byte[0]), (family, attributes) -> {
                ByteBuffer original = attribute(attributes, ORIGINAL_TUPLE);
                if (isStale.test(connection(original, attribute(attributes, REPLY_TUPLE)))) {
                    ByteBuffer deletion = body(family, encode(ORIGINAL_TUPLE | NESTED, original));
                    exchange(deletions, DELETE_CONNECTION, Netlink.ACKNOWLEDGE, deletion, (_, _) -> {});
                }
            });
        }
    }

    private static Connection connection(ByteBuffer original, ByteBuffer reply) throws IOException {
        ByteBuffer protocol = attribute(original, TUPLE_PROTOCOL);
        return new Connection(
                Byte.toUnsignedInt(attribute(protocol, PROTOCOL_NUMBER).get()),
                address(original, DESTINATION_V4, DESTINATION_V6),
                port(protocol, DESTINATION_PORT),
                address(reply, SOURCE_V4, SOURCE_V6),
                port(attribute(reply, TUPLE_PROTOCOL), SOURCE_PORT));
    }

    private static InetAddress address(ByteBuffer tuple, int typeV4, int typeV6) throws IOException {
        ByteBuffer addresses = attribute(tuple, TUPLE_ADDRESSES);
        ByteBuffer v4 = attribute(addresses, typeV4);
        ByteBuffer value = v4.hasRemaining() ? v4 : attribute(addresses, typeV6);
        byte[] bytes = new byte[value.remaining()];
        value.get(bytes);
        return InetAddress.getByAddress(bytes);
    }

    private static int port(ByteBuffer protocol, int type) {
        ByteBuffer value = attribute(protocol, type);
        return value.hasRemaining() ? Short.toUnsignedInt(value.getShort()) : 0;
    }

    private static String text(ByteBuffer value) {
        return StandardCharsets.UTF_8.decode(value).toString().replace("\0", "");
    }

    /** Returns an attribute's value in network byte order. It is empty if the list has no such attribute. */
    private static ByteBuffer attribute(ByteBuffer list, int type) {
        ByteBuffer value = NetlinkMessage.attribute(list, 0, type);
        return value == null ? ByteBuffer.allocate(0) : value.order(ByteOrder.BIG_ENDIAN);
    }

    private static byte[] encode(int type, ByteBuffer value) {
        int length = ATTRIBUTE_HEADER_BYTES + value.remaining();
        return ByteBuffer.allocate(NetlinkMessage.aligned(length))
                .order(ByteOrder.nativeOrder())
                .putShort((short) length)
                .putShort((short) type)
                .put(value)
                .array();
    }

    private static ByteBuffer body(int family, byte[] attributes) {
        return ByteBuffer.allocate(FAMILY_HEADER_BYTES + attributes.length)
                .put(0, (byte) family)
                .put(FAMILY_HEADER_BYTES, attributes);
    }

    private static void exchange(Netlink socket, int type, int flags, ByteBuffer request, Reader reader)
            throws IOException {
        try {
            socket.exchange(
                    type,
                    flags,
                    request,
                    body -> reader.read(
                            body.get(0), body.position(FAMILY_HEADER_BYTES).slice()));
        } catch (Netlink.RejectedException e) {
            if (e.errno != LibC.ENOENT) { // A connection can expire before it is deleted.
                throw new IOException("netfilter responded with error " + e.errno, e);
            }
        }
    }
}
