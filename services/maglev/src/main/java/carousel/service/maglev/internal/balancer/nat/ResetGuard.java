package carousel.service.maglev.internal.balancer.nat;

import carousel.service.maglev.internal.common.host.Netlink;
import carousel.service.maglev.internal.common.host.Netlink.Kind;
import carousel.service.maglev.internal.common.host.NetlinkMessage;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the host from resetting masqueraded TCP connections while {@code flush ruleset} has turned NAT off. A backend's
 * packet then reaches the host's own TCP stack, which knows no such connection. These connections therefore use source
 * ports below those of the host's own, and a routing rule drops what the host itself sends from there to a backend's
 * port. Routing rules are not part of the firewall, so they are neither flushed nor saved with it.
 */
final class ResetGuard {
    static final int FIRST_PORT = 1024;

    /** With fewer ports, the guard would limit the number of connections too much. */
    private static final int MIN_PORTS = 28_000;

    private static final Path LOCAL_PORT_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

    // struct fib_rule_hdr and its attributes
    private static final int DESTINATION_LENGTH = 1;
    private static final int ACTION = 7;
    private static final int DESTINATION = 1;
    private static final int INPUT_INTERFACE = 3;
    private static final int PRIORITY = 6;
    private static final int TABLE = 15;
    private static final int IP_PROTOCOL = 22;
    private static final int SOURCE_PORTS = 23;
    private static final int DESTINATION_PORTS = 24;

    private static final int BLACKHOLE = 6;
    private static final byte TCP = 6;

    /** Directly after the rule for the host's own addresses. */
    private static final int RULE_PRIORITY = 1;

    private static final int TAG_BASE = 0x4d02_0000;

    /** Drops the host's packets from the ports up to {@code lastSourcePort} to one port of a network. */
    record Rule(InetAddress network, int prefixLength, int port, int lastSourcePort) {
        /** Returns the narrowest rule that covers these backends of one IP version. Each rule slows down routing. */
        static Rule covering(List<InetAddress> backends, int port, int lastSourcePort) {
            InetAddress first = backends.get(0);
            BigInteger bits = new BigInteger(1, first.getAddress());
            int hostBits = backends.stream()
                    .mapToInt(other ->
                            bits.xor(new BigInteger(1, other.getAddress())).bitLength())
                    .max()
                    .orElseThrow();
            return new Rule(first, first.getAddress().length * Byte.SIZE - hostBits, port, lastSourcePort);
        }
    }

    private ResetGuard() {}

    /** Returns the last port below those of the host's own connections, or 0 if that leaves too few. */
    static int lastPort() {
        // The file must be read in one call.
        try (InputStream file = Files.newInputStream(LOCAL_PORT_RANGE)) {
            String range = new String(file.readNBytes(32), StandardCharsets.US_ASCII);
            int firstLocalPort = Integer.parseInt(range.split("\\s", 2)[0]);
            return firstLocalPort - FIRST_PORT >= MIN_PORTS ? firstLocalPort - 1 : 0;
        } catch (IOException | NumberFormatException unknown) {
            return 0;
        }
    }

    /** Makes these the only rules that belong to an nftables table. */
    static void set(String table, Set<Rule> wanted) throws IOException {
        // A rule that drops packets uses no routing table, so that number can tell which node it belongs to.
        int tag = TAG_BASE | (table.hashCode() & 0xffff);
        try (Netlink netlink = Netlink.open(Netlink.Subsystem.ROUTING)) {
            Set<Rule> missing = new HashSet<>(wanted);
            for (NetlinkMessage found : netlink.dump(new NetlinkMessage(Kind.RULE, 0))) {
                if (found.number(TABLE) == tag && found.byteAt(ACTION) == BLACKHOLE) {
                    Rule rule = parse(found);
                    if (!missing.removeIf(candidate -> isSame(candidate, rule))) {
                        netlink.delete(message(rule, tag));
                    }
                }
            }
            for (Rule rule : missing) {
                netlink.add(message(rule, tag));
            }
        }
    }

    /** The kernel reports no address for the prefix length 0. */
    private static boolean isSame(Rule wanted, Rule found) {
        boolean isAny =
                wanted.prefixLength() == 0 && Netlink.family(wanted.network()) == Netlink.family(found.network());
        return found.equals(isAny ? new Rule(found.network(), 0, wanted.port(), wanted.lastSourcePort()) : wanted);
    }

    private static Rule parse(NetlinkMessage rule) throws IOException {
        InetAddress network = NetlinkMessage.address(rule.attribute(DESTINATION));
        return new Rule(
                network != null
                        ? network
                        : InetAddress.getByAddress(new byte[rule.byteAt(0) == Netlink.AF_INET ? 4 : 16]),
                rule.byteAt(DESTINATION_LENGTH),
                lastOfRange(rule, DESTINATION_PORTS),
                lastOfRange(rule, SOURCE_PORTS));
    }

    private static int lastOfRange(NetlinkMessage rule, int attribute) {
        ByteBuffer range = rule.attribute(attribute);
        return range == null
                ? 0
                : Short.toUnsignedInt(range.order(ByteOrder.nativeOrder()).getShort(Short.BYTES));
    }

    private static NetlinkMessage message(Rule rule, int tag) {
        return new NetlinkMessage(Kind.RULE, Netlink.family(rule.network()))
                .setByte(ACTION, BLACKHOLE)
                .setByte(DESTINATION_LENGTH, rule.prefixLength())
                .with(PRIORITY, RULE_PRIORITY)
                .with(TABLE, tag)
                .with(INPUT_INTERFACE, "lo")
                .with(DESTINATION, rule.network().getAddress())
                .with(IP_PROTOCOL, new byte[] {TCP})
                .with(SOURCE_PORTS, range(FIRST_PORT, rule.lastSourcePort()))
                .with(DESTINATION_PORTS, range(rule.port(), rule.port()));
    }

    private static byte[] range(int first, int last) {
        return ByteBuffer.allocate(2 * Short.BYTES)
                .order(ByteOrder.nativeOrder())
                .putShort((short) first)
                .putShort((short) last)
                .array();
    }
}
