package carousel.config.internal.check;

import carousel.api.config.AddressText;
import carousel.api.config.NodeConfiguration;
import carousel.config.internal.grammar.Problems;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The nodelist with resolved addresses and its rules (config reference 4.1, 4.3, 5). */
final class NodeList {
    private static final long MAX_NODE_ID = 65_535;

    private final List<NodeEntry> entries;
    private final @Nullable NodeEntry local;

    /** Addresses by position of the node and number of the link; one that did not resolve is missing. */
    private final Map<Integer, SortedMap<Integer, InetAddress>> resolved = new HashMap<>();

    /** What of an address makes an id ({@code totem.clear_node_high_bit}). */
    private final long idMask;

    /** Nodes without any address are no members of the ring and are left out, as Corosync does. */
    NodeList(List<NodeEntry> entries, @Nullable NodeEntry local, boolean clearsHighBit, List<String> warnings) {
        idMask = clearsHighBit ? 0x7fff_ffffL : 0xffff_ffffL;
        List<NodeEntry> addressed = new ArrayList<>();
        for (NodeEntry entry : entries) {
            if (!entry.addresses().isEmpty()) {
                addressed.add(entry);
            } else {
                warnings.add("nodelist.node." + entry.position() + " has no address and is not used.");
            }
        }
        this.entries = addressed;
        this.local = local;
    }

    /** Every link number that some node has. */
    SortedSet<Integer> linkNumbers() {
        SortedSet<Integer> numbers = new TreeSet<>();
        entries.forEach(entry -> numbers.addAll(entry.addresses().keySet()));
        return numbers;
    }

    private boolean isLocal(NodeEntry entry) {
        return local != null && local.position() == entry.position();
    }

    /** Resolves all addresses; the local ones first, as Corosync binds before it looks at the others. */
    void resolve(AddressResolver resolver, Problems problems) {
        if (local != null) {
            resolve(local, resolver, "bindnet", problems);
        }
        for (NodeEntry entry : entries) {
            if (!isLocal(entry)) {
                resolve(entry, resolver, "node", problems);
            }
        }
    }

    private void resolve(NodeEntry entry, AddressResolver resolver, String kind, Problems problems) {
        SortedMap<Integer, InetAddress> addresses = new TreeMap<>();
        entry.addresses().forEach((link, text) -> {
            InetAddress address = resolver.resolve(text);
            if (address == null) {
                problems.plain("failed to parse " + kind + " address '" + text + "'");
                if (resolver.isUnanswered(text)) {
                    problems.note("/etc/hosts does not have '" + text + "', and no name server answers");
                }
            } else {
                addresses.put(link, address);
            }
        });
        resolved.put(entry.position(), addresses);
    }

    /** Node ids: there, small enough, each once. */
    void validateIds(TotemTransport transport, Problems problems) {
        if (transport.isKnet()) {
            validateExplicitIds(problems);
        } else {
            validateGivenIds(problems);
        }
        Set<Long> seen = new HashSet<>();
        for (NodeEntry entry : entries) {
            long id = transport.isKnet() || entry.nodeId() != 0 ? entry.nodeId() : generatedId(entry);
            if (id != 0 && !seen.add(id)) {
                problems.plain("Nodeid " + id + " appears twice in corosync.conf");
            }
        }
    }

    private void validateExplicitIds(Problems problems) {
        if (local != null && local.nodeId() == 0 && !local.nodeIdInvalid()) {
            problems.plain("Knet requires an explicit nodeid for the local node");
        }
        for (NodeEntry entry : entries) {
            String address = entry.addresses().get(entry.addresses().firstKey());
            if (entry.nodeId() == 0 && !entry.nodeIdInvalid() && !isLocal(entry)) {
                problems.plain("Knet requires an explicit nodeid to be specified for address '" + address + "'.");
            } else if (entry.nodeId() > MAX_NODE_ID) {
                problems.plain("Knet requires nodeid to be less than 65536 for address '" + address + "'.");
            }
        }
    }

    /** Without knet an address of IPv4 is an id, too. */
    private void validateGivenIds(Problems problems) {
        if (local != null && hasNoId(local)) {
            problems.plain("An IPV6 network requires that a node ID be specified");
        }
        for (NodeEntry entry : entries) {
            if (!isLocal(entry) && hasNoId(entry)) {
                problems.plain("An IPV6 network requires that a node ID be specified for address '"
                        + entry.addresses().get(entry.addresses().firstKey()) + "'.");
            }
        }
    }

    private boolean hasNoId(NodeEntry entry) {
        return entry.nodeId() == 0
                && !entry.nodeIdInvalid()
                && addressesOf(entry).values().stream().findFirst().orElse(null) instanceof Inet6Address;
    }

    /** The address as a number: 10.55.0.1 is 171376641; 0 when there is none of IPv4. */
    private long generatedId(NodeEntry entry) {
        return addressesOf(entry).values().stream().findFirst().orElse(null) instanceof Inet4Address address
                ? ByteBuffer.wrap(address.getAddress()).getInt() & idMask
                : 0;
    }

    /** Once nothing is wrong: the nodes, those without an id with the one that their address is. */
    List<NodeEntry> withGeneratedIds() {
        return entries.stream()
                .map(entry -> entry.nodeId() == 0 ? entry.withNodeId(generatedId(entry)) : entry)
                .toList();
    }

    /** What must hold before anything else: some link, a local node, and its address on every link. */
    void validateLocal(LocalName name, Problems problems) {
        if (entries.isEmpty()) {
            problems.invalid("No interfaces defined");
            problems.note("a node with an address is missing: nodelist { node { ring0_addr: ... } }");
        } else if (local == null) {
            problems.invalid("No valid name found for local host");
            problems.note(name.explanation());
        } else {
            for (int link : linkNumbers()) {
                if (link <= LinkSections.MAX_LINK_NUMBER && !local.addresses().containsKey(link)) {
                    problems.invalid("No multicast port specified for interface " + link);
                }
            }
        }
    }

    /**
     * What must hold among all nodes.
     *
     * @param configured links with a setting of their own; one without an address counts as a link that no node has
     */
    void validateLinks(SortedSet<Integer> configured, Problems problems) {
        SortedSet<Integer> links = linkNumbers();
        links.addAll(configured);
        if (links.size() > 1 && entries.stream().anyMatch(entry -> entry.name() == null)) {
            problems.invalid("for a multi-link configuration, all nodes must have a 'name' attribute");
        }
        if (links.stream().map(this::memberCount).distinct().count() > 1) {
            problems.invalid("Not all nodes have the same number of links");
        }
        for (int link : links) {
            validateFamily(link, problems);
        }
    }

    private long memberCount(int link) {
        return entries.stream()
                .filter(entry -> entry.addresses().containsKey(link))
                .count();
    }

    private void validateFamily(int link, Problems problems) {
        InetAddress first = null;
        for (NodeEntry entry : entries) {
            InetAddress address = addressesOf(entry).get(link);
            if (address == null) {
                continue;
            }
            if (first == null) {
                first = address;
            } else if (first.getClass() != address.getClass()) {
                problems.invalid("Nodes for link " + link + " have different IP families (compared "
                        + AddressText.of(address) + " with " + AddressText.of(first) + ")");
                return;
            }
        }
    }

    /**
     * Names a loopback address among others, which leads nowhere but to this machine: mostly that of the machine's own name, for which
     * some systems write 127.0.1.1 into {@code /etc/hosts}. A cluster on one machine has no others.
     */
    void noteLoopbackAddresses(Problems problems) {
        for (int link : linkNumbers()) {
            boolean isOnOneMachine = entries.stream()
                    .map(entry -> addressesOf(entry).get(link))
                    .allMatch(address -> address == null || address.isLoopbackAddress());
            for (NodeEntry entry : entries) {
                InetAddress address = addressesOf(entry).get(link);
                if (address != null && address.isLoopbackAddress() && !isOnOneMachine) {
                    problems.note(loopbackNote(entry, link, AddressText.of(address)));
                }
            }
        }
    }

    private static String loopbackNote(NodeEntry entry, int link, String address) {
        String text = String.valueOf(entry.addresses().get(link));
        String key = "ring" + link + "_addr of node " + entry.nodeId();
        return AddressLiteral.isHostName(text)
                ? key + ", " + text + ", is " + address + " on this machine, where no other node gets to: give " + text
                        + " its network address in /etc/hosts"
                : key + " is " + text + ", where no other node gets to: write its network address";
    }

    /** The checked nodes in the order of the file. */
    List<NodeConfiguration> configurations() {
        return withGeneratedIds().stream()
                .map(entry -> new NodeConfiguration(
                        (int) entry.nodeId(),
                        entry.displayName(),
                        Collections.unmodifiableSortedMap(addressesOf(entry))))
                .toList();
    }

    /** The local node, once {@link #validateLocal} has found nothing wrong. */
    NodeEntry local() {
        return Objects.requireNonNull(local);
    }

    /** Returns the local node's resolved addresses by link number; empty if there is no local node. */
    SortedMap<Integer, InetAddress> localAddresses() {
        return local == null ? new TreeMap<>() : addressesOf(local);
    }

    /** Index of the local node in {@link #configurations}. */
    int localIndex() {
        return entries.indexOf(local);
    }

    private SortedMap<Integer, InetAddress> addressesOf(NodeEntry entry) {
        SortedMap<Integer, InetAddress> addresses = resolved.get(entry.position());
        return addresses == null ? new TreeMap<>() : addresses;
    }
}
