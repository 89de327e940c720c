package carousel.service.maglev.internal.balancer.plane;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.ForwardingState.Port;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.balancer.nat.Netfilter;
import carousel.service.maglev.internal.balancer.nat.Nft;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * An nftables table that drops the marked packets that no balancer would have sent. {@link DivertRules} deliver every
 * marked packet to the host, and a client can set the mark too. Routing rules cannot do this job, because they see no
 * port in a fragment. Like those rules, the table outlives the node. Not thread-safe.
 */
final class MarkFilter {
    /** What differs between the IP versions. {@code mark} applies to the first 16 bits of the header. */
    private enum Family {
        // The kernel reassembles IPv4 before the input hook.
        V4("ip", Backend.DIRECT_MARK, """
                icmp type { echo-request, destination-unreachable, time-exceeded, parameter-problem } accept
                """),
        // It reassembles IPv6 after the hook. The first fragment has the port, and the others are useless without it.
        V6("ip6", Backend.DIRECT_MARK << 4, """
                icmpv6 type { echo-request, destination-unreachable, packet-too-big, time-exceeded, parameter-problem } accept
                frag frag-off != 0 accept
                """);

        final String keyword;
        final int mark;

        /** The rules for packets without a port. Health checks send pings, whatever the key {@code echo} is. */
        final String portless;

        Family(String keyword, int mark, String portless) {
            this.keyword = keyword;
            this.mark = mark;
            this.portless = portless;
        }

        boolean has(InetAddress address) {
            return (address instanceof Inet4Address) == (this == V4);
        }
    }

    private String written = "";
    private String digest = "";

    /** Filters exactly those of the held addresses that do not accept all ports anyway. */
    void ensure(ForwardingState state, Set<InetAddress> held, Consumer<String> changes) throws IOException {
        Set<InetAddress> filtered = new HashSet<>(held);
        state.addresses().stream()
                .filter(service -> service.otherPortsLocal() || (service.protocol() == 0 && service.port() == 0))
                .map(VirtualAddress::address)
                .forEach(filtered::remove);
        String device = state.settings().device();
        if (filtered.isEmpty()) {
            remove(device);
            return;
        }
        List<Port> open = Stream.concat(
                        state.addresses().stream()
                                .map(service -> new Port(service.address(), service.protocol(), service.port())),
                        state.checkedPorts().stream())
                .filter(port -> filtered.contains(port.address()))
                .toList();
        String table = table(device);
        String script = deleteScript(table) + "table inet " + table + " {\n" + chain(Family.V4, open)
                + chain(Family.V6, open) + "}\n";
        if (!script.equals(written) || !Netfilter.digest(table).equals(digest)) {
            Nft.run(script);
            digest = Netfilter.digest(table);
            written = script;
            changes.accept("the nftables table " + table);
        }
    }

    /** Deletes the table if it exists. */
    static void remove(String device) throws IOException {
        String table = table(device);
        try {
            if (!Netfilter.hasTable(table)) {
                return;
            }
        } catch (IOException withoutNftables) {
            return;
        }
        Nft.run(deleteScript(table));
    }

    private static String table(String device) {
        return "carousel_" + device.replaceAll("\\W", "_") + "_marked";
    }

    private static String deleteScript(String table) {
        return "add table inet " + table + "\ndelete table inet " + table + "\n";
    }

    private static String chain(Family family, List<Port> open) {
        // Sorted, so that an unchanged state gives the same script.
        Set<String> addresses = new TreeSet<>();
        Set<String> protocols = new TreeSet<>();
        Set<String> ports = new TreeSet<>();
        for (Port port : open) {
            if (family.has(port.address())) {
                String address = AddressText.of(port.address());
                addresses.add(address);
                if (port.number() == 0) {
                    protocols.add(address + " . " + port.protocol());
                } else {
                    ports.add(address + " . " + port.protocol() + " . " + port.number());
                }
            }
        }
        if (addresses.isEmpty()) {
            return "";
        }
        String destination = family.keyword + " daddr";
        // Only Ethernet interfaces are diverted, so the mark gains a packet from another interface nothing.
        return """
                chain marked_%1$s {
                %2$s%3$s%4$sdrop
                }
                chain input_%1$s {
                type filter hook input priority filter;
                %5$s}
                """.formatted(
                        family.keyword,
                        rule(destination + " . meta l4proto . th dport", ports, "accept"),
                        rule(destination + " . meta l4proto", protocols, "accept"),
                        family.portless,
                        rule(
                                "meta iiftype ether " + destination,
                                addresses,
                                "@nh,0,16 & %1$d == %1$d goto marked_%2$s".formatted(family.mark, family.keyword)));
    }

    private static String rule(String key, Collection<String> values, String rest) {
        return values.isEmpty() ? "" : key + " { " + String.join(", ", values) + " } " + rest + "\n";
    }
}
