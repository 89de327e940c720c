package carousel.config.internal.check;

import carousel.api.internal.config.AddressText;
import carousel.config.internal.host.HostSystem;
import carousel.text.net.AddressLiteral;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the local node in the nodelist by applying Corosync's matching rules in order (config reference 6). */
final class LocalNodeFinder {
    private final List<NodeEntry> nodes;
    private final HostSystem host;
    private final NameTable names;

    LocalNodeFinder(List<NodeEntry> nodes, HostSystem host, NameTable names) {
        // Corosync walks its keys in byte order: node 10 comes before node 2.
        this.nodes = nodes.stream()
                .sorted(Comparator.comparing(node -> Integer.toString(node.position())))
                .toList();
        this.host = host;
        this.names = names;
    }

    /** Returns the nodelist entry that matches this machine by name or address, or null if there is none. */
    @Nullable
    NodeEntry find(String hostName) {
        NodeEntry found = byNameAndItsDomains(hostName);
        if (found == null) {
            String shortName = shorten(hostName);
            found = first(node -> node.name() != null
                    && !shortName.isEmpty()
                    && shorten(node.name()).equals(shortName));
        }
        if (found == null) {
            found = byInterfaceNames();
        }
        return found == null ? byResolvedAddresses() : found;
    }

    /**
     * Finds the node that has this machine's host name, trying {@code a.b.c}, then {@code a.b}, then {@code a} (config
     * reference 6, rules 1 and 2).
     */
    private @Nullable NodeEntry byNameAndItsDomains(String hostName) {
        String name = hostName;
        while (true) {
            NodeEntry found = byText(name);
            int lastDot = name.lastIndexOf('.');
            if (found != null || lastDot < 0) {
                return found;
            }
            name = name.substring(0, lastDot);
        }
    }

    /**
     * Finds the node that has the name or address of a local interface (config reference 6, rule 4). Skips the reverse
     * lookups if the nodelist has no host names.
     */
    private @Nullable NodeEntry byInterfaceNames() {
        boolean listHasNames =
                nodes.stream().flatMap(node -> identifiers(node).stream()).anyMatch(AddressLiteral::isHostName);
        for (InetAddress address : host.localAddresses()) {
            Optional<String> name = listHasNames ? names.name(address) : Optional.empty();
            NodeEntry found = name.map(this::byText).orElse(null);
            if (found == null) {
                found = name.map(LocalNodeFinder::shorten).map(this::byText).orElse(null);
            }
            if (found == null) {
                found = byText(AddressText.of(address));
            }
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Finds the node whose name or address resolves to a local address (config reference 6, rule 5). */
    private @Nullable NodeEntry byResolvedAddresses() {
        Set<InetAddress> local = new HashSet<>(host.localAddresses());
        return first(node -> identifiers(node).stream()
                .flatMap(text -> names.addresses(text).stream())
                .anyMatch(local::contains));
    }

    private @Nullable NodeEntry byText(String text) {
        return text.isEmpty() ? null : first(node -> identifiers(node).contains(text));
    }

    private @Nullable NodeEntry first(Predicate<NodeEntry> predicate) {
        return nodes.stream().filter(predicate).findFirst().orElse(null);
    }

    /** Returns the strings that identify a node: its name and the address of link 0. Other links are not compared. */
    private static List<String> identifiers(NodeEntry node) {
        return Stream.of(node.name(), node.addresses().get(0))
                .filter(Objects::nonNull)
                .toList();
    }

    private static String shorten(String name) {
        int dot = name.indexOf('.');
        return dot < 0 ? name : name.substring(0, dot);
    }
}
