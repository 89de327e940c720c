package carousel.cluster.internal.store;

import carousel.text.Printable;
import carousel.text.value.Booleans;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An entry of the nodelist.
 *
 * @param addresses the addresses or host names, by link number
 */
public record ListedNode(
        int id, String name, SortedMap<Integer, String> addresses, long votes, ConfigText.Section section) {
    public static final String PATH = "nodelist.node";
    public static final int MAX_LINKS = 8;
    public static final int MAX_ID = 0xffff;

    public static List<ListedNode> all(ConfigText text) {
        return text.nodes();
    }

    public static Optional<ListedNode> find(ConfigText text, int id) {
        return all(text).stream().filter(node -> node.id() == id).findFirst();
    }

    /** Finds a node by its name or, failing that, by its id. */
    public static ListedNode named(ConfigText text, String name) throws ClusterException {
        List<ListedNode> nodes = all(text);
        return nodes.stream()
                .filter(node -> node.name().equalsIgnoreCase(name))
                .findFirst()
                .or(() -> find(text, name.matches("[0-9]{1,5}") ? Integer.parseInt(name) : -1))
                .orElseThrow(() -> new ClusterException("There is no node \"" + name + "\". The nodes are "
                        + nodes.stream().map(ListedNode::name).collect(Collectors.joining(", ")) + "."));
    }

    static ListedNode of(ConfigText.Section section) {
        SortedMap<Integer, String> addresses = new TreeMap<>();
        IntStream.range(0, MAX_LINKS)
                .forEach(link -> section.value(addressKey(link)).ifPresent(address -> addresses.put(link, address)));
        return new ListedNode(
                (int) ConfigText.number(section.value("nodeid"), 0),
                section.value("name").orElseGet(() -> addresses.getOrDefault(0, "")),
                Collections.unmodifiableSortedMap(addresses),
                ConfigText.number(section.value("quorum_votes"), 1),
                section);
    }

    public static String addressKey(int link) {
        return "ring" + link + "_addr";
    }

    /** Returns whether the node only votes and relays. */
    public boolean isWitness() {
        return section.value("witness").flatMap(Booleans::parse).orElse(false);
    }

    /** Returns the address of the link with the lowest number. */
    public String firstAddress() {
        return addresses.values().iterator().next();
    }

    /** Rejects a name that could be mistaken for other syntax of corosync.conf or of a command. */
    public static String checkName(String name) throws ClusterException {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,252}")) {
            throw new ClusterException("\"" + Printable.of(name)
                    + "\" is not a valid name. Use ASCII letters, digits, dots, hyphens and underscores.");
        }
        return name;
    }

    public static String checkAddress(String address) throws ClusterException {
        if (!address.matches("[A-Za-z0-9:][A-Za-z0-9.:%_-]{0,252}")) {
            throw new ClusterException("\"" + Printable.of(address) + "\" is not an IP address or a host name.");
        }
        return address;
    }
}
