package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Origin;
import carousel.cluster.internal.store.Revision;
import carousel.text.Printable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Computes the result of each command from the current revision. The coordinator numbers and validates it. */
public final class Edits {
    private Edits() {}

    /**
     * Adds a node without a vote, so that quorum does not depend on it before it runs. An unfinished join with the same
     * name and addresses is taken over.
     */
    public static Revision join(
            Revision base, String name, List<String> addresses, String fingerprint, Set<Integer> ring)
            throws ClusterException {
        return join(base, name, addresses, fingerprint, ring, 0);
    }

    /** Adds a node with this id, or with the next one if that is 0. */
    public static Revision join(
            Revision base, String name, List<String> addresses, String fingerprint, Set<Integer> ring, int nodeId)
            throws ClusterException {
        ListedNode.checkName(name);
        List<ListedNode> nodes = ListedNode.all(base.text());
        for (ListedNode node : nodes) {
            boolean isUnfinished = !ring.contains(node.id())
                    && base.member(node.id())
                            .filter(member -> member.role() == ClusterMember.Role.JOINING)
                            .isPresent();
            if (isUnfinished
                    && node.name().equals(name)
                    && (nodeId == 0 || nodeId == node.id())
                    && List.copyOf(node.addresses().values()).equals(addresses)) {
                return base.with(new ClusterMember(node.id(), fingerprint, ClusterMember.Role.JOINING));
            }
            if (node.name().equalsIgnoreCase(name)) {
                throw new ClusterException(
                        "The cluster already has a node named " + node.name()
                                + ". If this machine takes its place, add --replace. Otherwise choose another name with --name.");
            }
        }
        ListedNode last = nodes.get(nodes.size() - 1);
        if (addresses.size() != last.addresses().size()) {
            throw new ClusterException("The node needs one address for each link of the cluster, but has "
                    + addresses.size() + ". For comparison, " + last.name() + " has --address "
                    + String.join(",", last.addresses().values()) + ".");
        }
        int id = nodeId == 0 ? freeNodeId(base) : unusedNodeId(base, nodeId);
        List<String> content = new ArrayList<>(List.of("name: " + name, "nodeid: " + id));
        Iterator<String> address = addresses.iterator();
        for (int link : last.addresses().keySet()) {
            content.add(ListedNode.addressKey(link) + ": " + unused(base.text(), address.next()));
        }
        content.add("quorum_votes: 0");
        return base.with(base.text().withSibling(last.section(), content))
                .with(new ClusterMember(id, fingerprint, ClusterMember.Role.JOINING));
    }

    /**
     * Gives a node's place to a new installation. The file does not change, so the node keeps its name, id and votes.
     *
     * @param addresses the machine's addresses, or none to accept those of the nodelist
     */
    public static Revision replace(
            Revision base, String name, List<String> addresses, String fingerprint, Set<Integer> ring)
            throws ClusterException {
        ListedNode node = ListedNode.named(base.text(), name);
        if (ring.contains(node.id()) || base.voterIds().equals(List.of(node.id()))) {
            throw new ClusterException(stillRunning(node.name()));
        }
        String listed = String.join(",", node.addresses().values());
        if (!addresses.isEmpty() && !listed.equalsIgnoreCase(String.join(",", addresses))) {
            throw new ClusterException(otherAddress(node));
        }
        return base.with(new ClusterMember(node.id(), fingerprint, roleWithoutVote(base, node.id())));
    }

    /** Makes a witness of a node that has just been {@link #join added}, or a server if {@code isWitness} is false. */
    public static Revision withRole(Revision joined, String name, boolean isWitness) throws ClusterException {
        ListedNode node = ListedNode.named(joined.text(), name);
        if (node.isWitness() == isWitness) {
            return joined;
        }
        return joined.with(
                isWitness
                        ? joined.text().with(node.section(), "witness", "yes")
                        : joined.text().without(List.of(node.section()), "witness"));
    }

    static String stillRunning(String name) {
        return "Cannot replace " + name + ", because it is still running or in the ring. Power off the old machine, and"
                + " wait until \"carousel status\" no longer lists it.";
    }

    /** Returns the error for a machine that would replace a node, but has other addresses. */
    public static String otherAddress(ListedNode node) {
        return "A replacement of " + node.name() + " needs its address "
                + String.join(",", node.addresses().values())
                + ", because running nodes cannot change that. For another address, run \"carousel cluster remove "
                + node.name() + "\" on a member, and join without --replace.";
    }

    private static ClusterMember.Role roleWithoutVote(Revision base, int nodeId) {
        return base.member(nodeId)
                .filter(member -> !member.isVoter())
                .map(ClusterMember::role)
                .orElse(ClusterMember.Role.ADOPTING);
    }

    private static String unused(ConfigText text, String address) throws ClusterException {
        for (ListedNode node : ListedNode.all(text)) {
            if (node.addresses().values().stream().anyMatch(address::equalsIgnoreCase)) {
                throw new ClusterException("The address " + address + " already belongs to node " + node.name() + ".");
            }
        }
        return ListedNode.checkAddress(address);
    }

    private static int freeNodeId(Revision base) throws ClusterException {
        List<ConfigText.Section> satellites = satellites(base.text());
        return IntStream.rangeClosed(base.highestNodeId() + 1, ListedNode.MAX_ID)
                .filter(id -> !isSatellite(id, satellites))
                .findFirst()
                .orElseThrow(() -> new ClusterException("No node id above " + base.highestNodeId() + " is free."));
    }

    private static int unusedNodeId(Revision base, int id) throws ClusterException {
        if (id < 1 || id > ListedNode.MAX_ID) {
            throw new ClusterException("The node id is " + id + ", expected 1 to " + ListedNode.MAX_ID + ".");
        }
        boolean isListed = base.nodeIds().contains(id);
        if (isListed || isSatellite(id, satellites(base.text()))) {
            throw new ClusterException("The node id " + id + " already belongs to "
                    + (isListed ? base.name(id) : "a satellite") + ". Choose another one with --nodeid.");
        }
        return id;
    }

    private static boolean isSatellite(int id, List<ConfigText.Section> satellites) {
        return satellites.stream().anyMatch(range -> {
            long offset = id - ConfigText.number(range.value("nodeid"), 0);
            return offset >= 0 && offset < ConfigText.number(range.value("count"), 1);
        });
    }

    private static List<ConfigText.Section> satellites(ConfigText text) {
        return text.sections().stream()
                .filter(section -> section.path().startsWith("satellites."))
                .toList();
    }

    static boolean hasSatellites(ConfigText text) {
        return !satellites(text).isEmpty();
    }

    /** Makes a member of a node that is already in the nodelist. */
    public static Revision adopt(Revision base, String name, String filesDigest, String fingerprint)
            throws ClusterException {
        int id = ListedNode.named(base.text(), name).id();
        if (!filesDigest.equals(filesDigest(base.text(), base.key()))) {
            throw new ClusterException("The settings in corosync.conf or the cluster key of " + name
                    + " differ from those of the node that created the token. Copy both files from there, and reload.");
        }
        if (base.voterIds().equals(List.of(id))) {
            throw new ClusterException("Node " + name + " is already managed.");
        }
        return base.with(new ClusterMember(id, fingerprint, roleWithoutVote(base, id)));
    }

    /** Returns a hash that is equal on nodes with the same settings and key. */
    public static String filesDigest(ConfigText text, Bytes key) {
        return Bytes.of(new TreeSet<>(text.without("totem", "keyfile").settings()) + key.digest())
                .digest();
    }

    /** Gives a new member its vote. */
    public static Revision promote(Revision base, int nodeId) {
        ClusterMember member = base.member(nodeId).orElseThrow();
        Revision next = base.with(new ClusterMember(nodeId, member.fingerprint(), ClusterMember.Role.VOTER));
        if (member.role() != ClusterMember.Role.JOINING || base.node(nodeId).votes() != 0) {
            return next;
        }
        return next.with(adjustQuorum(
                base.text().without(List.of(base.node(nodeId).section()), "quorum_votes"), 1));
    }

    public static Revision remove(Revision base, List<String> names, int localId) throws ClusterException {
        Revision next = base;
        for (String name : names) {
            ListedNode node = ListedNode.named(next.text(), name);
            if (node.id() == localId) {
                throw new ClusterException("A node cannot remove itself. Run the command on a node that stays.");
            }
            next = next.withoutMember(node.id()).with(adjustQuorum(next.text().without(node.section()), -node.votes()));
        }
        if (next.voterIds().isEmpty()) {
            throw new ClusterException("At least one node that has finished joining must stay.");
        }
        return next;
    }

    /** Updates the quorum settings that depend on the nodelist. */
    private static ConfigText adjustQuorum(ConfigText text, long addedVotes) {
        long expected = ConfigText.number(text.value("quorum", "expected_votes"), 0);
        ConfigText next = expected == 0
                ? text
                : text.with("quorum", "expected_votes", Long.toString(Math.max(1, expected + addedVotes)));
        return ConfiguredVotes.votingNodes(next) == 2 ? next : next.without("quorum", "two_node");
    }

    /** Adds a link with the lowest free number. Each assignment has the form {@code NODE=ADDRESS}. */
    public static Revision addLink(Revision base, List<String> assignments) throws ClusterException {
        return addLink(base, assignments, null);
    }

    /** Adds a link with this transport. With null, the link has the transport that the file gives it. */
    public static Revision addLink(Revision base, List<String> assignments, @Nullable String transport)
            throws ClusterException {
        Set<Integer> used = links(base);
        int link = IntStream.range(0, ListedNode.MAX_LINKS)
                .filter(number -> !used.contains(number))
                .findFirst()
                .orElseThrow(() -> new ClusterException(
                        "The cluster already has the maximum of " + ListedNode.MAX_LINKS + " links."));
        ConfigText text = base.text();
        Set<Integer> missing = new TreeSet<>(base.nodeIds());
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            if (parts.length != 2) {
                throw new ClusterException("Expected NODE=ADDRESS, not \"" + assignment + "\".");
            }
            ListedNode node = ListedNode.named(text, parts[0]);
            if (!missing.remove(node.id())) {
                throw new ClusterException("Node " + node.name() + " is given twice.");
            }
            text = text.with(node.section(), ListedNode.addressKey(link), unused(text, parts[1]));
        }
        if (!missing.isEmpty()) {
            throw new ClusterException(
                    "Every node needs an address on the new link. Add NODE=ADDRESS for " + base.names(missing) + ".");
        }
        return base.with(transport == null ? text : withTransport(text, link, transport.strip()));
    }

    private static ConfigText withTransport(ConfigText text, int link, String transport) throws ClusterException {
        // Other characters could add lines to the file. Every node checks whether it has the transport.
        if (!transport.matches("[A-Za-z0-9._-]+")) {
            throw new ClusterException("\"" + Printable.of(transport) + "\" is not the name of a transport.");
        }
        for (ConfigText.Section section : text.sections("totem.interface")) {
            if (linkNumber(section) == link) {
                return text.with(section, "knet_transport", transport);
            }
        }
        return text.withChild(
                text.sections("totem").get(0),
                "interface",
                List.of("linknumber: " + link, "knet_transport: " + transport));
    }

    private static long linkNumber(ConfigText.Section section) {
        return ConfigText.number(section.value("linknumber").or(() -> section.value("ringnumber")), 0);
    }

    public static Revision removeLink(Revision base, int link) throws ClusterException {
        Set<Integer> links = links(base);
        if (!links.contains(link)) {
            throw new ClusterException("There is no link " + link + ". The links are " + links + ".");
        }
        if (links.size() == 1) {
            throw new ClusterException("Link " + link + " is the only link. Add another one first.");
        }
        return base.with(withoutLink(base.text(), link));
    }

    static ConfigText withoutLink(ConfigText original, int link) {
        ConfigText text = original.without(ListedNode.PATH, ListedNode.addressKey(link));
        List<ConfigText.Section> interfaces = new ArrayList<>(text.sections("totem.interface"));
        Collections.reverse(interfaces); // Removing a section moves the lines after it.
        for (ConfigText.Section section : interfaces) {
            if (linkNumber(section) == link) {
                text = text.without(section);
            }
        }
        return text;
    }

    static Set<Integer> links(Revision revision) {
        return ListedNode.all(revision.text()).get(0).addresses().keySet();
    }

    /**
     * Adds {@code crypto_cipher: none} to a file that certainly has no cipher. Without that line, a node that a failed
     * change has made encrypt would reject the return to this file.
     */
    static Revision withExplicitCipher(Revision revision) {
        ConfigText text = revision.text();
        return text.mayHaveCipher() ? revision : revision.with(text.with("totem", "crypto_cipher", "none"));
    }

    /**
     * Replaces the configuration.
     *
     * @param keyFile the local node's {@code totem.keyfile}, or an empty string
     */
    public static Revision apply(Revision base, ConfigText text, String keyFile) throws ClusterException {
        if (text.sections("totem").isEmpty()) {
            throw new ClusterException("The file has no section totem. It must be a complete corosync.conf.");
        }
        checkSupported(text);
        if (!text.value("totem", "keyfile").orElse(keyFile).equals(keyFile)) {
            throw new ClusterException(
                    "The file changes totem.keyfile. To replace the key, use \"carousel cluster rotate-key\".");
        }
        Revision next = base.with(text);
        if (!Set.copyOf(next.nodeIds()).equals(Set.copyOf(base.nodeIds()))) {
            throw new ClusterException("The file has the node ids " + next.nodeIds() + " (" + next.names(next.nodeIds())
                    + "), but the cluster has " + base.nodeIds() + " (" + base.names(base.nodeIds()) + ")"
                    + ". Start from the current corosync.conf, and use \"carousel cluster join\" or "
                    + "\"remove\" to change the nodes.");
        }
        if (ConfiguredVotes.isTwoNode(text) && ConfiguredVotes.votingNodes(text) > 2) {
            throw new ClusterException("The file sets quorum.two_node for more than two nodes, so both sides of a "
                    + "partition would be quorate. Remove that key.");
        }
        boolean isSame = text.version() <= base.text().version() && NodeStore.isSameFile(text, base.text());
        return isSame ? base : next;
    }

    /** Adds the nodelist and the cluster_uuid if a file omits them, because a template cannot know them. */
    public static ConfigText completed(Revision base, ConfigText file) {
        ConfigText text = file.sections("nodelist").isEmpty() ? file.withAppended(base.text(), "nodelist") : file;
        return base.text()
                .value("totem", "cluster_uuid")
                .filter(uuid -> file.value("totem", "cluster_uuid").isEmpty())
                .map(uuid -> text.with("totem", "cluster_uuid", uuid))
                .orElse(text);
    }

    /**
     * Creates the first revision of a rebuilt cluster. The other nodes stay in the nodelist, so the first one has no
     * quorum before a majority of them has been {@link #replace replaced}.
     *
     * @param assignments new addresses, each in the form {@code NODE=ADDRESS[,ADDRESS]}
     */
    public static Revision restore(Revision saved, List<String> assignments, String name, String fingerprint, int port)
            throws ClusterException {
        Revision promoted = saved;
        for (int id : saved.memberIds()) {
            promoted = promote(promoted, id);
        }
        ConfigText text = promoted.text();
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            if (parts.length != 2) {
                throw new ClusterException("Expected NODE=ADDRESS, not \"" + assignment + "\".");
            }
            ListedNode node = ListedNode.named(text, parts[0]);
            List<String> addresses = List.of(parts[1].split(",", -1));
            if (addresses.size() != node.addresses().size()) {
                throw new ClusterException(node.name() + " needs one address for each link, as in " + node.name() + "="
                        + String.join(",", node.addresses().values()) + ".");
            }
            Iterator<String> address = addresses.iterator();
            for (int link : node.addresses().keySet()) {
                text = text.with(
                        ListedNode.find(text, node.id()).orElseThrow().section(),
                        ListedNode.addressKey(link),
                        ListedNode.checkAddress(address.next().strip()));
            }
        }
        Set<String> used = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (ListedNode node : ListedNode.all(text)) {
            for (String address : Set.copyOf(node.addresses().values())) {
                if (!used.add(address)) {
                    throw new ClusterException("Two nodes would have the address " + address + ".");
                }
            }
        }
        ClusterMember founder =
                new ClusterMember(ListedNode.named(text, name).id(), fingerprint, ClusterMember.Role.VOTER);
        WitnessRules.requireServer(saved, founder.id());
        return new Revision(
                saved.sequence() + 1,
                0,
                text.withVersion(text.version() + 1),
                saved.key(),
                List.of(founder),
                port,
                saved.highestNodeId(),
                Origin.UNKNOWN);
    }

    /** Returns the edit that repeats a previewed change, unless another change came first. */
    public static ChangeCoordinator.Edit confirmed(ChangeResult preview) {
        return base -> {
            unchangedSince(preview.base(), base);
            // The coordinator raises the version again.
            Revision next = preview.next();
            return next.with(next.text().withVersion(next.text().version() - 1));
        };
    }

    /** Returns the base of a change, if it is still the revision from which the user has chosen that change. */
    public static Revision unchangedSince(Revision seen, Revision base) throws ClusterException {
        if (!base.equals(seen)) {
            throw new ClusterException("Another change came first (config_version "
                    + base.text().version() + ": " + base.origin().describe()
                    + "). Nothing was changed. Check it with \"carousel cluster diff\", and repeat the command.");
        }
        return base;
    }

    static void checkVersion(ConfigText text) throws ClusterException {
        if (!text.value("totem", "config_version").orElse("0").matches("[0-9]{1,17}")) {
            throw new ClusterException("totem.config_version must be a number of at most 17 digits.");
        }
    }

    /** Rejects the valid forms of corosync.conf that the commands cannot maintain. */
    public static void checkSupported(ConfigText text) throws ClusterException {
        if (text.value("totem", "key").isPresent()) {
            throw new ClusterException("The file contains totem.key. Keep the cluster key in a key file instead.");
        }
        checkVersion(text);
        List<ListedNode> nodes = ListedNode.all(text);
        if (nodes.isEmpty()
                || nodes.stream()
                        .anyMatch(node -> node.id() <= 0
                                || node.id() > ListedNode.MAX_ID
                                || node.addresses().isEmpty())) {
            throw new ClusterException(
                    "The file needs a nodelist in which each node has a nodeid from 1 to 65535 and an address.");
        }
    }
}
