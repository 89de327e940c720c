package carousel.cluster.internal.store;

import carousel.api.crypto.CryptoSettings;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The complete state on which the members agree. A node can therefore skip any number of revisions.
 *
 * @param sequence rises by one with each change; the voters of one revision decide the next
 * @param id a random number that distinguishes proposals with the same sequence number
 * @param key the cluster key
 * @param port the TCP port on which members accept each other's requests
 * @param highestNodeId the highest id that a node has had, so that the id of a removed node is not reused
 * @param origin not part of the agreed state or of {@link #equals}, because a stored revision may lack it
 * @param signature the proposer's signature of the agreed state, with which a witness can pass the revision on. It is
 *     empty without a witness and after any edit, and not part of {@link #equals}
 */
public record Revision(
        long sequence,
        long id,
        ConfigText text,
        Bytes key,
        List<ClusterMember> members,
        int port,
        int highestNodeId,
        Origin origin,
        Bytes signature)
        implements ClusterCodec.Writer {
    public static final int DEFAULT_PORT = 5420;

    /** The size of a new cluster key, as corosync-keygen writes it. */
    public static final int KEY_BYTES = 256;

    private static final int MAX_SIGNATURE_BYTES = 1024;

    /** Creates an unsigned revision. */
    public Revision(
            long sequence,
            long id,
            ConfigText text,
            Bytes key,
            List<ClusterMember> members,
            int port,
            int highestNodeId,
            Origin origin) {
        this(sequence, id, text, key, members, port, highestNodeId, origin, Bytes.EMPTY);
    }

    public static Revision first(ConfigText text, Bytes key, ClusterMember founder, int port) {
        return new Revision(0, 0, text, key, List.of(founder), port, 0, Origin.UNKNOWN)
                .with(text)
                .numbered(1, 0);
    }

    public Revision numbered(long newSequence, long newId) {
        return new Revision(newSequence, newId, text, key, members, port, highestNodeId, origin);
    }

    public Revision with(ConfigText newText) {
        int highest = ListedNode.all(newText).stream().mapToInt(ListedNode::id).reduce(highestNodeId, Math::max);
        return new Revision(sequence, id, newText, key, members, port, highest, origin);
    }

    /** Adds a member, or replaces the one with the same id. */
    public Revision with(ClusterMember member) {
        List<ClusterMember> all = new ArrayList<>(withoutMember(member.id()).members());
        all.add(member);
        all.sort(Comparator.comparingInt(ClusterMember::id));
        return new Revision(sequence, id, text, key, List.copyOf(all), port, highestNodeId, origin);
    }

    public Revision with(Origin newOrigin) {
        return new Revision(sequence, id, text, key, members, port, highestNodeId, newOrigin);
    }

    public Revision withKey(Bytes newKey) {
        return new Revision(sequence, id, text, newKey, members, port, highestNodeId, origin);
    }

    public Revision withSignature(Bytes newSignature) {
        return new Revision(sequence, id, text, key, members, port, highestNodeId, origin, newSignature);
    }

    public Revision withoutMember(int nodeId) {
        List<ClusterMember> others =
                members.stream().filter(member -> member.id() != nodeId).toList();
        return new Revision(sequence, id, text, key, others, port, highestNodeId, origin);
    }

    public int joinPort() {
        return port + 1;
    }

    public Optional<ClusterMember> member(int nodeId) {
        return members.stream().filter(member -> member.id() == nodeId).findFirst();
    }

    public boolean trusts(String fingerprint) {
        return members.stream().anyMatch(member -> member.fingerprint().equals(fingerprint));
    }

    /** Returns whether a fingerprint is that of a member that may propose changes, which a witness may not. */
    public boolean isServer(String fingerprint) {
        return members.stream().anyMatch(member -> member.fingerprint().equals(fingerprint) && !isWitness(member.id()));
    }

    public boolean isWitness(int nodeId) {
        return witnessIds().contains(nodeId);
    }

    public List<Integer> witnessIds() {
        return ListedNode.all(text).stream()
                .filter(ListedNode::isWitness)
                .map(ListedNode::id)
                .toList();
    }

    public List<Integer> memberIds() {
        return members.stream().map(ClusterMember::id).toList();
    }

    public List<Integer> voterIds() {
        return members.stream()
                .filter(ClusterMember::isVoter)
                .map(ClusterMember::id)
                .toList();
    }

    public List<Integer> nodeIds() {
        return ListedNode.all(text).stream().map(ListedNode::id).toList();
    }

    /** Returns the entry of a node that is known to be in the nodelist. */
    public ListedNode node(int nodeId) {
        return ListedNode.find(text, nodeId).orElseThrow();
    }

    public String name(int nodeId) {
        return ListedNode.find(text, nodeId).map(ListedNode::name).orElse("node " + nodeId);
    }

    public String names(Collection<Integer> nodeIds) {
        return nodeIds.stream().sorted().map(this::name).collect(Collectors.joining(", "));
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        out.writeLong(sequence);
        out.writeLong(id);
        ClusterCodec.writeBytes(out, text.bytes());
        ClusterCodec.writeBytes(out, key);
        ClusterCodec.writeList(out, members);
        out.writeShort(port);
        out.writeInt(highestNodeId);
    }

    public static Revision read(DataInputStream in) throws IOException {
        return new Revision(
                in.readLong(),
                in.readLong(),
                ConfigText.parse(ClusterCodec.readBytes(in, ConfigText.MAX_BYTES)),
                ClusterCodec.readBytes(in, CryptoSettings.MAX_KEY_BYTES),
                ClusterCodec.readList(in, ClusterMember::read),
                in.readUnsignedShort(),
                in.readInt(),
                Origin.UNKNOWN);
    }

    /** Writes the origin of a revision into the {@link ClusterCodec#hasExtension extension} of a message or file. */
    public static void writeOrigin(DataOutputStream out, @Nullable Revision revision) throws IOException {
        if (revision != null) {
            revision.origin().write(out);
        }
    }

    /** Completes a revision with the origin that {@link #writeOrigin} wrote, if the data has an extension. */
    public Revision readOrigin(DataInputStream in) throws IOException {
        return ClusterCodec.hasExtension(in) ? with(Origin.read(in)) : this;
    }

    public static @Nullable Revision readOrigin(DataInputStream in, @Nullable Revision revision) throws IOException {
        return revision == null ? null : revision.readOrigin(in);
    }

    /** Writes the signature of a revision. */
    public static void writeSignature(DataOutputStream out, @Nullable Revision revision) throws IOException {
        ClusterCodec.writeBytes(out, revision == null ? Bytes.EMPTY : revision.signature());
    }

    /** Reads what {@link #writeSignature} wrote, or returns no bytes if an earlier release wrote the data. */
    public static Bytes readSignature(DataInputStream in) throws IOException {
        return ClusterCodec.hasExtension(in) ? ClusterCodec.readBytes(in, MAX_SIGNATURE_BYTES) : Bytes.EMPTY;
    }

    public static @Nullable Revision readSignature(DataInputStream in, @Nullable Revision revision) throws IOException {
        Bytes signature = readSignature(in);
        return revision == null ? null : revision.withSignature(signature);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Revision that
                && sequence == that.sequence
                && id == that.id
                && text.equals(that.text)
                && key.equals(that.key)
                && members.equals(that.members)
                && port == that.port
                && highestNodeId == that.highestNodeId;
    }

    @Override
    public int hashCode() {
        return Objects.hash(sequence, id);
    }
}
