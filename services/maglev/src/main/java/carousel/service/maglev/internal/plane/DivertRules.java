package carousel.service.maglev.internal.plane;

import carousel.api.maglev.Backend;
import carousel.service.maglev.internal.host.Netlink;
import carousel.service.maglev.internal.host.Netlink.Kind;
import carousel.service.maglev.internal.host.NetlinkMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The routing rules that balance the packets for a virtual address although the host has that address. They come before
 * the kernel's rule for local addresses. The first ones deliver the packets that a balancer has marked. The others send
 * packets from Ethernet interfaces to the plane's routing table, and so leave out those that a tunnel has delivered.
 */
record DivertRules(Netlink netlink, int table) {
    // struct fib_rule_hdr and its attributes
    private static final int DESTINATION_LENGTH = 1;
    private static final int SOURCE_LENGTH = 2;
    private static final int TOS = 3;
    private static final int ACTION = 7;
    private static final int INPUT_INTERFACE = 3;
    private static final int PRIORITY = 6;
    private static final int FIREWALL_MARK = 10;
    private static final int TABLE = 15;
    private static final int PROTOCOL = 21;

    private static final int LOOK_UP = 1;
    private static final int LOCAL_TABLE = 255;
    private static final int PROTOCOL_KERNEL = 2;

    /** An unassigned number that identifies these rules. */
    private static final int PROTOCOL_OWN = 77;

    /** The lowest of the three bits of the DSCP that are not part of the mark. */
    private static final int CLASS_STEP = 0x20;

    /** A rule of priority 0. {@code link} is empty for any interface. */
    private record Rule(int tos, String link, int table, int protocol) {}

    /**
     * Makes the rules of one address family divert exactly these interfaces. Returns whether anything had to change.
     *
     * <p>No priority is higher than that of the kernel's rule, and a new rule comes last within its priority. This
     * method therefore appends all rules and a copy of the kernel's, and then deletes the old ones. The host's own
     * addresses work at each step, even if the node is killed.
     */
    boolean ensure(int family, List<String> links) throws IOException {
        List<Rule> current = read(family);
        List<Rule> kernel = current.stream().filter(DivertRules::isKernels).toList();
        boolean isShared = current.stream()
                .anyMatch(
                        rule -> rule.protocol() == PROTOCOL_OWN && !rule.link().isEmpty() && rule.table() != table);
        List<Rule> marks = current.stream()
                .filter(rule -> rule.protocol() == PROTOCOL_OWN && rule.link().isEmpty())
                .toList();
        List<Rule> diverting =
                current.stream().filter(rule -> rule.table() == table).toList();
        if (links.isEmpty()) {
            delete(family, diverting);
            delete(family, isShared ? List.of() : marks); // another node on this host may need them
            return !diverting.isEmpty();
        }
        List<Rule> wanted = marks(family);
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
        // A request for the kernel's rule also matches a rule for marked packets, so those go first.
        delete(family, marks);
        delete(family, kernel);
        delete(family, diverting);
        return true;
    }

    private static boolean isKernels(Rule rule) {
        return rule.table() == LOCAL_TABLE && rule.tos() == 0 && rule.link().isEmpty();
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
                        && rule.byteAt(DESTINATION_LENGTH) == 0
                        && rule.byteAt(SOURCE_LENGTH) == 0
                        && rule.attribute(FIREWALL_MARK) == null)
                .map(rule -> new Rule(
                        rule.byteAt(TOS), rule.text(INPUT_INTERFACE), rule.number(TABLE), rule.number(PROTOCOL)))
                .toList();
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
        return rule.link().isEmpty() ? message : message.with(INPUT_INTERFACE, rule.link());
    }
}
