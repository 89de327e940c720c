package carousel.embedded.internal.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.blocks.internal.replication.NodeAddresses;
import carousel.framework.ConfigurationText.Member;
import carousel.text.net.AddressLiteral;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One version of the list of a ring's nodes.
 *
 * @param cluster the cluster name
 * @param version 0 for the list that was given to the builder. Each change takes the next even number
 * @param addresses each node's addresses in link order, by node id
 */
public record MemberList(String cluster, long version, NavigableMap<Integer, List<String>> addresses) {
    /** The limit on an encoded list, which bounds what a node reads from a peer. */
    static final int MAX_BYTES = 256 << 10;

    private static final int MAX_NODE_ID = 65_535;
    private static final int MAX_LINKS = 8;
    private static final String HEADER = "carousel members 1";
    private static final String END = "end";
    private static final Pattern ADDRESS = Pattern.compile("[\\w.:%-]{1,253}");

    public MemberList {
        addresses = Collections.unmodifiableNavigableMap(new TreeMap<>(addresses));
    }

    /** Returns a list without members. */
    public static MemberList empty(String cluster) {
        return new MemberList(cluster, 0, Collections.emptyNavigableMap());
    }

    /**
     * Returns the list that Raft has committed.
     *
     * @throws IllegalArgumentException if it is invalid, so that its text never reaches the configuration file
     */
    static MemberList of(String cluster, NodeAddresses committed) {
        MemberList list = new MemberList(cluster, committed.version(), Collections.emptyNavigableMap());
        for (var node : committed.byNode().entrySet()) {
            list = list.with(node.getKey(), node.getValue());
        }
        return list;
    }

    /** Returns the newest of the lists that were changed at run time. */
    static Optional<MemberList> newestChanged(Collection<MemberList> lists) {
        return lists.stream().filter(MemberList::isChanged).reduce((one, other) -> other.supersedes(one) ? other : one);
    }

    /**
     * Checks a member that is about to be committed. Every node must be able to load its addresses, or none could
     * restart.
     *
     * @throws IllegalArgumentException as for {@link #with}, or if an address cannot belong to a machine
     */
    static void checkReachable(int id, List<String> links) {
        for (String address : empty("").with(id, links).members().get(0).addresses()) {
            InetAddress literal = AddressLiteral.parse(address);
            if (literal == null
                    ? !LocalMember.isHostName(address)
                    : literal.isAnyLocalAddress() || literal.isMulticastAddress()) {
                throw new IllegalArgumentException(
                        "The address \"" + address + "\" is neither a machine's IP address nor a host name.");
            }
        }
    }

    static boolean isAddress(String text) {
        return ADDRESS.matcher(text).matches();
    }

    /** Returns whether a member's id and addresses are unused, and it has as many links as the others. */
    boolean hasPlaceFor(int id, List<String> links) {
        return !addresses.containsKey(id)
                && addresses.values().stream()
                        .allMatch(other -> other.size() == links.size() && Collections.disjoint(other, links));
    }

    NodeAddresses toAddresses() {
        return new NodeAddresses(version, addresses);
    }

    /**
     * Returns a list of the same version with one more member.
     *
     * @throws IllegalArgumentException if the id or an address is invalid or belongs to another member
     */
    public MemberList with(int id, List<String> added) {
        if (id < 1 || id > MAX_NODE_ID || addresses.containsKey(id)) {
            throw new IllegalArgumentException(
                    "The node id " + id + " is invalid. Ids must be unique and between 1 and " + MAX_NODE_ID + ".");
        }
        if (added.isEmpty() || added.size() > MAX_LINKS) {
            throw new IllegalArgumentException("Member " + id + " has " + added.size()
                    + " addresses, expected one for each of 1 to " + MAX_LINKS + " links.");
        }
        for (String address : added) {
            if (!isAddress(address)) {
                throw new IllegalArgumentException(
                        "The address \"" + address + "\" is neither an IP address nor a host name.");
            }
            if (addresses.values().stream().anyMatch(other -> other.contains(address))) {
                throw new IllegalArgumentException("Two members have the address " + address + ".");
            }
        }
        NavigableMap<Integer, List<String>> more = new TreeMap<>(addresses);
        more.put(id, List.copyOf(added));
        return new MemberList(cluster, version, more);
    }

    /**
     * Returns the next version, with one more member, or this list if it already has that member.
     *
     * @throws IllegalArgumentException as for {@link #with}, or if the addresses do not fit the other members' links
     */
    MemberList add(int id, List<String> added) {
        if (added.equals(addresses.get(id))) {
            return this;
        }
        if (addresses.containsKey(id)) {
            throw new IllegalArgumentException("The node id " + id + " is in use: the members are " + this
                    + ". Choose another id, or call changeAddress if that node has moved.");
        }
        return nextWith(id, added);
    }

    /**
     * Returns the next version, in which a member has other addresses, or this list if it already has them.
     *
     * @throws IllegalArgumentException as for {@link #add}, or if there is no such member
     */
    MemberList move(int id, List<String> links) {
        if (!addresses.containsKey(id)) {
            throw new IllegalArgumentException("Node " + id + " is not among the members " + this + ".");
        }
        return links.equals(addresses.get(id)) ? this : without(List.of(id)).nextWith(id, links);
    }

    private MemberList nextWith(int id, List<String> added) {
        MemberList next = with(id, added).nextVersion();
        for (List<String> other : addresses.values()) {
            if (other.size() != added.size()) {
                throw new IllegalArgumentException("Member " + id + " has " + added.size()
                        + " addresses, expected as many as the other members have: " + this + ".");
            }
            for (int link = 0; link < added.size(); link++) {
                checkSameLink(added.get(link), other.get(link));
            }
        }
        if (next.encode().length > MAX_BYTES) {
            throw new IllegalArgumentException("The member list would exceed " + MAX_BYTES + " bytes.");
        }
        return next;
    }

    private static void checkSameLink(String added, String existing) {
        InetAddress one = AddressLiteral.parse(added);
        InetAddress other = AddressLiteral.parse(existing);
        if (one != null && one.equals(other)) {
            throw new IllegalArgumentException("Two members have the address " + existing + ".");
        }
        if (one != null && other != null && one.getAddress().length != other.getAddress().length) {
            throw new IllegalArgumentException(
                    "The addresses " + added + " and " + existing + " of one link have different IP versions.");
        }
    }

    /**
     * Returns the next version, without a member, or this list if it has no such member.
     *
     * @throws IllegalArgumentException if it is the last member
     */
    MemberList remove(int id) {
        if (!addresses.containsKey(id)) {
            return this;
        }
        if (addresses.size() == 1) {
            throw new IllegalArgumentException("Node " + id + " is the last member and cannot be removed.");
        }
        return without(List.of(id)).nextVersion();
    }

    MemberList nextVersion() {
        return new MemberList(cluster, version + 2 - version % 2, addresses);
    }

    /** Returns a list of the same version without these members. */
    MemberList without(Collection<Integer> ids) {
        NavigableMap<Integer, List<String>> fewer = new TreeMap<>(addresses);
        fewer.keySet().removeAll(ids);
        return new MemberList(cluster, version, fewer);
    }

    /**
     * Returns the nodelist with which a node runs. A node that this list lacks is added, so that it can run while it waits
     * to become a member. The members drop its packets.
     */
    MemberList including(Member self) {
        NavigableMap<Integer, List<String>> all = new TreeMap<>(addresses);
        all.values().removeIf(other -> !Collections.disjoint(other, self.addresses()));
        all.put(self.id(), self.addresses());
        return new MemberList(cluster, version, all);
    }

    /** Returns whether the list is the result of a change at run time, and not a builder's. */
    boolean isChanged() {
        return version > 0;
    }

    public SortedSet<Integer> ids() {
        return addresses.navigableKeySet();
    }

    /** Returns each member's first address. */
    List<String> names() {
        return addresses.values().stream().map(links -> links.get(0)).toList();
    }

    /** Returns the id of the member with this first address, or 0 if there is none. */
    int idOf(String address) {
        return members().stream()
                .filter(member -> member.name().equals(address))
                .mapToInt(Member::id)
                .findFirst()
                .orElse(0);
    }

    boolean contains(Member member) {
        return member.addresses().equals(addresses.get(member.id()));
    }

    public List<Member> members() {
        return addresses.entrySet().stream()
                .map(entry -> new Member(entry.getKey(), entry.getValue().get(0), entry.getValue()))
                .toList();
    }

    /**
     * Returns whether a node with the other list should adopt this one. A recovery can leave different lists
     * with one version; all nodes then choose the same of them. A builder's list never replaces another list.
     */
    boolean supersedes(MemberList other) {
        return version > other.version
                || (version == other.version && version > 0 && text().compareTo(other.text()) > 0);
    }

    /** Returns the list in the format of the file and of {@link ListExchange}. */
    byte[] encode() {
        return text().getBytes(UTF_8);
    }

    private String text() {
        StringBuilder text = new StringBuilder(HEADER + "\n" + cluster + "\n" + version + "\n");
        addresses.forEach((id, links) -> text.append(id + " " + String.join(" ", links) + "\n"));
        return text.append(END + "\n").toString();
    }

    /**
     * Reads the format of {@link #encode}.
     *
     * @throws IOException if the bytes are not a complete, valid list
     */
    static MemberList decode(byte[] bytes) throws IOException {
        List<String> lines = new String(bytes, UTF_8).lines().toList();
        if (bytes.length > MAX_BYTES
                || lines.size() < 5
                || !lines.get(0).equals(HEADER)
                || !lines.get(lines.size() - 1).equals(END)) {
            throw new IOException("the member list is incomplete or has an unknown format");
        }
        try {
            long version = Long.parseLong(lines.get(2));
            if (version < 0 || version >= Long.MAX_VALUE - 1) {
                throw new IOException("the member list has the invalid version " + version);
            }
            MemberList list = new MemberList(lines.get(1), version, Collections.emptyNavigableMap());
            for (String line : lines.subList(3, lines.size() - 1)) {
                List<String> fields = List.of(line.split(" ", -1));
                list = list.with(Integer.parseInt(fields.get(0)), fields.subList(1, fields.size()));
            }
            return list;
        } catch (IllegalArgumentException e) {
            throw new IOException("the member list is invalid: " + e.getMessage(), e);
        }
    }

    /** Returns the members for a message, for example {@code [1=10.0.0.1, 2=10.0.0.2]}. */
    @Override
    public String toString() {
        return addresses.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + String.join("/", entry.getValue()))
                .collect(Collectors.joining(", ", "[", "]"));
    }
}
