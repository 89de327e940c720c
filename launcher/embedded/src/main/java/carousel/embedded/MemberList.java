package carousel.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.framework.ConfigurationText.Member;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * One version of the list of a ring's nodes.
 *
 * @param cluster the cluster name
 * @param version 0 for the list that was given to the builder. A change makes it odd, and the commit of that change
 *     makes it even again
 * @param addresses each node's addresses in link order, by node id
 */
record MemberList(String cluster, long version, NavigableMap<Integer, List<String>> addresses) {
    /** The limit on an encoded list, which bounds what a node reads from a peer. */
    static final int MAX_BYTES = 256 << 10;

    private static final int MAX_NODE_ID = 65_535;
    private static final int MAX_LINKS = 8;
    private static final String HEADER = "carousel members 1";
    private static final String END = "end";

    MemberList {
        addresses = Collections.unmodifiableNavigableMap(new TreeMap<>(addresses));
    }

    /** Returns a list without members. */
    static MemberList empty(String cluster) {
        return new MemberList(cluster, 0, Collections.emptyNavigableMap());
    }

    /**
     * Returns a list of the same version with one more member.
     *
     * @throws IllegalArgumentException if the id or an address is invalid or belongs to another member
     */
    MemberList with(int id, List<String> added) {
        if (id < 1 || id > MAX_NODE_ID || addresses.containsKey(id)) {
            throw new IllegalArgumentException(
                    "The node id " + id + " is invalid. Ids must be unique and between 1 and " + MAX_NODE_ID + ".");
        }
        if (added.isEmpty() || added.size() > MAX_LINKS) {
            throw new IllegalArgumentException("Member " + id + " has " + added.size()
                    + " addresses, expected one for each of 1 to " + MAX_LINKS + " links.");
        }
        for (String address : added) {
            if (!address.matches("[\\w.:%-]{1,253}")) {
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
     * @throws IllegalArgumentException as for {@link #with}, or if the member has another number of links
     */
    MemberList add(int id, List<String> added) {
        if (added.equals(addresses.get(id))) {
            return this;
        }
        MemberList more = with(id, added);
        if (addresses.values().stream().anyMatch(other -> other.size() != added.size())) {
            throw new IllegalArgumentException("Member " + id + " has " + added.size()
                    + " addresses, expected as many as the other members have: " + this + ".");
        }
        return new MemberList(cluster, version + 1, more.addresses);
    }

    /**
     * Returns the next version, without a member, or this list if it has no such member.
     *
     * @throws IllegalArgumentException if it is the last member
     */
    MemberList remove(int id) {
        NavigableMap<Integer, List<String>> fewer = new TreeMap<>(addresses);
        if (fewer.remove(id) == null) {
            return this;
        }
        if (fewer.isEmpty()) {
            throw new IllegalArgumentException("Node " + id + " is the last member and cannot be removed.");
        }
        return new MemberList(cluster, version + 1, fewer);
    }

    boolean isCommitted() {
        return version % 2 == 0;
    }

    /** Returns the next version, with the same members. */
    MemberList commit() {
        return new MemberList(cluster, version + 1, addresses);
    }

    boolean contains(Member member) {
        return member.addresses().equals(addresses.get(member.id()));
    }

    List<Member> members() {
        return addresses.entrySet().stream()
                .map(entry -> new Member(entry.getKey(), entry.getValue().get(0), entry.getValue()))
                .toList();
    }

    /**
     * Returns whether a node with the other list should adopt this one. Two interrupted changes can leave different lists
     * with one version; all nodes then choose the same of them. A builder's list never replaces another list.
     */
    boolean supersedes(MemberList other) {
        return version > other.version
                || (version == other.version && version > 0 && text().compareTo(other.text()) > 0);
    }

    /** Returns the list in the format of the file and of all messages. */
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
            if (version < 0 || version == Long.MAX_VALUE) {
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
