package carousel.config.internal.check;

import carousel.api.config.NodeConfiguration;
import carousel.api.internal.config.AddressText;
import carousel.config.internal.grammar.Problems;
import carousel.text.net.AddressLiteral;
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

/** Resolves and validates the nodelist (config reference 4.1, 4.3, 5). */
final class NodeList {
    private static final long MAX_NODE_ID = 65_535;

    private final List<NodeEntry> entries;
    private final @Nullable NodeEntry local;

    /** The resolved addresses, by node position and link number. Unresolved addresses are omitted. */
    private final Map<Integer, SortedMap<Integer, InetAddress>> resolved = new HashMap<>();

    /** The bits of an IPv4 address that form a generated node id ({@code totem.clear_node_high_bit}). */
    private final long idMask;

    private final NameTracking tracking;

    /** Whether a tracked name has no address yet. It could be the name of this machine. */
    private boolean hasPendingName;

    /** Ignores nodes that have no address, as Corosync does. */
    NodeList(
            List<NodeEntry> entries,
            @Nullable NodeEntry local,
            boolean clearsHighBit,
            NameTracking tracking,
            List<String> warnings) {
        this.tracking = tracking;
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

    /** Returns the link numbers that at least one node uses. */
    SortedSet<Integer> linkNumbers() {
        SortedSet<Integer> numbers = new TreeSet<>();
        entries.forEach(entry -> numbers.addAll(entry.addresses().keySet()));
        return numbers;
    }

    private boolean isLocal(NodeEntry entry) {
        return local != null && local.position() == entry.position();
    }

    /** Resolves all addresses. The local node comes first, so that errors appear in Corosync's order. */
    void resolve(AddressResolver resolver, Problems problems) {
        if (local != null) {
            resolve(local, resolver, "bindnet", problems);
        }
        for (NodeEntry entry : entries) {
            if (!isLocal(entry)) {
                resolve(entry, resolver, "node", problems);
            }
        }
        if (tracking == NameTracking.ON && local != null) {
            entries.stream()
                    .filter(entry -> !isLocal(entry))
                    .forEach(entry -> dropSharedAddresses(entry, resolver, problems));
        }
    }

    /**
     * Treats a name as unresolved if another node has the same address. This happens when an address has been reassigned
     * and a name server still has the old record.
     */
    private void dropSharedAddresses(NodeEntry entry, AddressResolver resolver, Problems problems) {
        tracking.names(entry).forEach((link, name) -> {
            InetAddress address = addressesOf(entry).get(link);
            if (address != null
                    && !resolver.isKept(name)
                    && entries.stream()
                            .anyMatch(other -> other.position() != entry.position()
                                    && address.equals(addressesOf(other).get(link)))) {
                addressesOf(entry).remove(link);
                problems.note(pendingNote(entry, link, "has another node's address " + AddressText.of(address)));
            }
        });
    }

    private static String pendingNote(NodeEntry entry, int link, String problem) {
        return "ring" + link + "_addr of node " + entry.nodeId() + ", "
                + entry.addresses().get(link) + ", " + problem
                + "; the link stays down, and the name is resolved again every second";
    }

    private void resolve(NodeEntry entry, AddressResolver resolver, String kind, Problems problems) {
        SortedMap<Integer, InetAddress> addresses = new TreeMap<>();
        entry.addresses().forEach((link, text) -> {
            InetAddress address = resolver.resolve(text);
            if (address != null) {
                addresses.put(link, address);
                return;
            }
            String error = "failed to parse " + kind + " address '" + text + "'";
            if (!tracking.names(entry).containsKey(link)) {
                problems.plain(error);
            } else if (tracking == NameTracking.STRICT) {
                problems.plain(error);
                problems.note("Corosync rejects this file, but a Carousel node would wait until '" + text
                        + "' has an address");
            } else if (isLocal(entry)) {
                problems.awaitingHostName(() -> problems.plain(error));
            } else {
                hasPendingName = true;
                problems.note(pendingNote(entry, link, "has no address yet"));
            }
            if (resolver.isUnanswered(text)) {
                problems.note("'" + text + "' is not in /etc/hosts, and no name server responds");
            }
        });
        resolved.put(entry.position(), addresses);
    }

    /** Checks that the node ids are present, in range and unique. */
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

    /** Checks the ids for udp and udpu, where only IPv6 nodes need an explicit id. */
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

    /** Returns the node's IPv4 address as a number (10.55.0.1 is 171376641), or 0 if it has none. */
    private long generatedId(NodeEntry entry) {
        return addressesOf(entry).values().stream().findFirst().orElse(null) instanceof Inet4Address address
                ? ByteBuffer.wrap(address.getAddress()).getInt() & idMask
                : 0;
    }

    /** Returns the nodes, with missing ids generated from their addresses. Call this after validation. */
    List<NodeEntry> withGeneratedIds() {
        return entries.stream()
                .map(entry -> entry.nodeId() == 0 ? entry.withNodeId(generatedId(entry)) : entry)
                .toList();
    }

    /** Checks that there is a link, and that the local node is listed and has an address on every link. */
    void validateLocal(LocalName name, Problems problems) {
        if (entries.isEmpty()) {
            problems.invalid("No interfaces defined");
            problems.note("the file needs at least one node with an address: nodelist { node { ring0_addr: ... } }");
        } else if (local == null) {
            Runnable report = () -> problems.invalid("No valid name found for local host");
            if (hasPendingName) {
                problems.awaitingHostName(report);
            } else {
                report.run();
            }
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
     * Checks that all nodes have the same links, and that each link uses one address family.
     *
     * @param configured the links that have an interface section, even if no node has an address on them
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
     * Warns about a loopback address on a link that also has network addresses. The usual cause is that {@code
     * /etc/hosts} maps the machine's own name to 127.0.1.1. A link with only loopback addresses is a valid
     * single-machine cluster.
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
                ? key + ", " + text + ", is " + address + " on this machine, which other nodes cannot reach: map "
                        + text + " to its network address in /etc/hosts"
                : key + " is " + text + ", which other nodes cannot reach: use the node's network address";
    }

    /** Returns the validated nodes in file order. */
    List<NodeConfiguration> configurations() {
        return entries.stream()
                .map(entry -> new NodeConfiguration(
                        (int) (entry.nodeId() == 0 ? generatedId(entry) : entry.nodeId()),
                        entry.displayName(),
                        Collections.unmodifiableSortedMap(addressesOf(entry)),
                        tracking.names(entry)))
                .toList();
    }

    /** Returns the local node. Call this only after {@link #validateLocal} has succeeded. */
    NodeEntry local() {
        return Objects.requireNonNull(local);
    }

    /** Returns the local node's resolved addresses by link number; empty if there is no local node. */
    SortedMap<Integer, InetAddress> localAddresses() {
        return local == null ? new TreeMap<>() : addressesOf(local);
    }

    /** Returns the index of the local node in {@link #configurations}. */
    int localIndex() {
        return entries.indexOf(local);
    }

    private SortedMap<Integer, InetAddress> addressesOf(NodeEntry entry) {
        return resolved.getOrDefault(entry.position(), new TreeMap<>());
    }
}
