package carousel.service.maglev.internal.balancer.plane;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.common.host.Netlink;
import carousel.service.maglev.internal.common.host.Netlink.Kind;
import carousel.service.maglev.internal.common.host.NetlinkMessage;
import carousel.service.maglev.internal.common.host.Routes;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The routing rules that balance the packets for a virtual address although the host has that address. They come before
 * the kernel's rule for local addresses. The first ones deliver the packets that a balancer has marked. The others send
 * packets from Ethernet interfaces to the plane's routing table, and so leave out those that a tunnel has delivered.
 * For an address whose other ports belong to the host, rules in between divert only the balanced ports, and ICMP.
 */
record DivertRules(Netlink netlink, int table) {
    // struct fib_rule_hdr and its attributes
    private static final int DESTINATION_LENGTH = 1;
    private static final int SOURCE_LENGTH = 2;
    private static final int TOS = 3;
    private static final int ACTION = 7;
    private static final int DESTINATION = 1;
    private static final int INPUT_INTERFACE = 3;
    private static final int PRIORITY = 6;
    private static final int FIREWALL_MARK = 10;
    private static final int TABLE = 15;
    private static final int PROTOCOL = 21;
    private static final int IP_PROTOCOL = 22;
    private static final int DESTINATION_PORTS = 24;

    private static final int LOOK_UP = 1;
    private static final int LOCAL_TABLE = 255;
    private static final int PROTOCOL_KERNEL = 2;

    /** An unassigned number that identifies these rules. */
    private static final int PROTOCOL_OWN = 77;

    /** The lowest of the three bits of the DSCP that are not part of the mark. */
    private static final int CLASS_STEP = 0x20;

    /** A rule of priority 0. {@code link} is empty for any interface, and {@code target} null for any destination. */
    private record Rule(int tos, String link, @Nullable Target target, int table, int protocol) {
        Rule(int tos, String link, int table, int protocol) {
            this(tos, link, null, table, protocol);
        }
    }

    /** A destination. The IP protocol and the port are 0 for any. */
    private record Target(InetAddress address, int protocol, int port) {}

    /**
     * Makes the rules of one address family divert exactly these interfaces. Returns whether anything had to change.
     *
     * <p>No priority is higher than that of the kernel's rule, and a new rule comes last within its priority. This
     * method therefore appends all rules and a copy of the kernel's, and then deletes the old ones. The host's own
     * addresses work at each step, even if the node is killed.
     *
     * @param shared the balanced ports of the addresses whose other ports belong to the host
     */
    boolean ensure(int family, List<String> links, List<VirtualAddress> shared) throws IOException {
        List<Rule> current = read(family);
        List<Rule> kernel = current.stream().filter(DivertRules::isKernels).toList();
        boolean isShared = current.stream()
                .anyMatch(
                        rule -> rule.protocol() == PROTOCOL_OWN && !rule.link().isEmpty() && rule.table() != table);
        List<Rule> marks = current.stream()
                .filter(rule -> rule.protocol() == PROTOCOL_OWN && rule.link().isEmpty() && rule.target() == null)
                .toList();
        List<Rule> diverting = current.stream()
                .filter(rule -> rule.table() == table || isLocalRest(rule, current))
                .toList();
        if (links.isEmpty()) {
            delete(family, diverting);
            delete(family, isShared ? List.of() : marks); // another node on this host may need them
            return !diverting.isEmpty();
        }
        List<Rule> wanted = marks(family);
        wanted.addAll(portRules(family, links, shared));
        links.forEach(link -> wanted.add(new Rule(0, link, table, PROTOCOL_OWN)));
        List<Rule> beforeKernel =
                new ArrayList<>(kernel.isEmpty() ? current : current.subList(0, current.indexOf(kernel.get(0))));
        beforeKernel.removeIf(rule -> !marks.contains(rule) && !diverting.contains(rule));
        if (beforeKernel.equals(wanted)) {
            return false;
        }
        if (!kernel.isEmpty()) {
            // Network managers delete the rules that they do not know, except those of the kernel.
            wanted.add(new Rule(0, "", LOCAL_TABLE, PROTOCOL_KERNEL));
        }
        for (Rule rule : wanted) {
            netlink.add(message(family, rule));
        }
        // A request for the kernel's rule also matches the other rules for the local table, so those go first.
        delete(family, marks);
        delete(
                family,
                diverting.stream().filter(rule -> rule.table() == LOCAL_TABLE).toList());
        delete(family, kernel);
        delete(family, diverting.stream().filter(rule -> rule.table() == table).toList());
        return true;
    }

    private List<Rule> portRules(int family, List<String> links, List<VirtualAddress> shared) {
        List<Target> balanced = new ArrayList<>();
        List<InetAddress> addresses = shared.stream()
                .map(VirtualAddress::address)
                .filter(address -> Netlink.family(address) == family)
                .distinct()
                .toList();
        shared.stream()
                .filter(service -> addresses.contains(service.address()))
                .forEach(service -> balanced.add(new Target(service.address(), service.protocol(), service.port())));
        int icmp = family == Netlink.AF_INET ? Protocol.ICMP : Protocol.ICMPV6;
        addresses.forEach(address -> balanced.add(new Target(address, icmp, 0)));
        List<Rule> rules = new ArrayList<>();
        balanced.forEach(target -> links.forEach(link -> rules.add(new Rule(0, link, target, table, PROTOCOL_OWN))));
        addresses.forEach(address -> rules.add(new Rule(0, "", new Target(address, 0, 0), LOCAL_TABLE, PROTOCOL_OWN)));
        return rules;
    }

    /** Returns whether a rule delivers the other ports of an address, and no other node on this host has added it. */
    private boolean isLocalRest(Rule rule, List<Rule> all) {
        Target rest = rule.target();
        return rest != null
                && rule.table() == LOCAL_TABLE
                && all.stream()
                        .filter(other -> other.table() != LOCAL_TABLE && other.table() != table)
                        .map(Rule::target)
                        .noneMatch(other -> other != null && other.address().equals(rest.address()));
    }

    private static boolean isKernels(Rule rule) {
        return rule.table() == LOCAL_TABLE
                && rule.target() == null
                && rule.tos() == 0
                && rule.link().isEmpty();
    }

    /** Returns the rules for marked packets. An IPv4 rule compares only the bits of the mark, an IPv6 rule all. */
    private static List<Rule> marks(int family) {
        List<Rule> rules = new ArrayList<>();
        int last = family == Netlink.AF_INET ? Backend.DIRECT_MARK : 0xff;
        for (int tos = Backend.DIRECT_MARK; tos <= last; tos += CLASS_STEP) {
            rules.add(new Rule(tos, "", LOCAL_TABLE, PROTOCOL_OWN));
        }
        return rules;
    }

    /** Returns the rules of priority 0 that select by nothing but the fields of {@link Rule}, in order. */
    private List<Rule> read(int family) throws IOException {
        List<NetlinkMessage> all;
        try {
            all = netlink.dump(new NetlinkMessage(Kind.RULE, family));
        } catch (Netlink.RejectedException e) {
            return List.of(); // the kernel has no rules for this family, which an attempt to add one reports
        }
        return all.stream()
                .filter(rule -> rule.byteAt(0) == family
                        && rule.number(PRIORITY) == 0
                        && (rule.byteAt(DESTINATION_LENGTH) == 0 || rule.number(PROTOCOL) == PROTOCOL_OWN)
                        && rule.byteAt(SOURCE_LENGTH) == 0
                        && rule.attribute(FIREWALL_MARK) == null)
                .map(rule -> new Rule(
                        rule.byteAt(TOS),
                        rule.text(INPUT_INTERFACE),
                        target(rule),
                        rule.number(TABLE),
                        rule.number(PROTOCOL)))
                .toList();
    }

    private static @Nullable Target target(NetlinkMessage rule) {
        InetAddress address = NetlinkMessage.address(rule.attribute(DESTINATION));
        ByteBuffer ports = rule.attribute(DESTINATION_PORTS);
        int port = ports == null ? 0 : Short.toUnsignedInt(ports.getShort(0));
        return address == null ? null : new Target(address, rule.number(IP_PROTOCOL), port);
    }

    private void delete(int family, List<Rule> rules) throws IOException {
        for (Rule rule : rules) {
            netlink.delete(message(family, rule));
        }
    }

    private static NetlinkMessage message(int family, Rule rule) {
        NetlinkMessage message = new NetlinkMessage(Kind.RULE, family)
                .setByte(TOS, rule.tos())
                .setByte(ACTION, LOOK_UP)
                .with(PRIORITY, 0)
                .with(TABLE, rule.table())
                .with(PROTOCOL, new byte[] {(byte) rule.protocol()});
        Target target = rule.target();
        if (target != null) {
            message.setByte(DESTINATION_LENGTH, Routes.bits(target.address()))
                    .with(DESTINATION, target.address().getAddress());
            if (target.protocol() != 0) {
                message.with(IP_PROTOCOL, new byte[] {(byte) target.protocol()});
            }
            if (target.port() != 0) {
                message.with(DESTINATION_PORTS, target.port() << Short.SIZE | target.port()); // first and last
            }
        }
        return rule.link().isEmpty() ? message : message.with(INPUT_INTERFACE, rule.link());
    }
}
