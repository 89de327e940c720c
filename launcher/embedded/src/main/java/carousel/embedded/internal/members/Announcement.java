package carousel.embedded.internal.members;

import carousel.blocks.internal.raft.log.ClusterId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * What a node tells other nodes about itself through {@link ListExchange}.
 *
 * @param id the sender's node id
 * @param name the sender's first address
 * @param listOrigin the origin of the cluster id that has decided the list, or 0 if that is unknown. A node without
 *     state passes on the lists of others
 * @param voters the voters of that cluster id, as far as the sender knows them
 * @param configured the first addresses of the members in the sender's builder
 * @param clusterId the cluster id of the sender's own state
 * @param domain the DNS domain to which the sender's names are relative, or empty; see {@link Discovery#domain}
 */
@SuppressWarnings("EnumOrdinal") // The order of the flags is part of the wire format.
record Announcement(
        int id,
        String name,
        MemberList list,
        long listOrigin,
        List<Integer> voters,
        List<String> configured,
        ClusterId clusterId,
        Set<Flag> flags,
        String domain) {
    /** The constants are bits on the wire, so add new ones at the end. */
    enum Flag {
        /** A majority of the voters of the sender's state is present, even if it does not serve. */
        MAJORITY,
        SERVING,
        /** The sender is a pod that asks to be added. */
        JOINING,
        /** The sender is a pod that is closing and asks to be removed. */
        LEAVING
    }

    /**
     * A received announcement. An outdated DNS record can lead to a node of another cluster with the same names, so each
     * side checks the other's name.
     *
     * @param isVerified whether the sender's name resolves to its address on this node
     * @param knowsThisNode whether this node's name resolves to its address on the sender
     */
    record Contact(Announcement theirs, boolean isVerified, boolean knowsThisNode) {
        boolean isMutual() {
            return isVerified && knowsThisNode;
        }
    }

    boolean has(Flag flag) {
        return flags.contains(flag);
    }

    /**
     * Returns whether two nodes mean the same cluster. One common member is no proof, because another cluster may have
     * taken over its address.
     */
    boolean isSameClusterAs(Announcement other) {
        return overlap(list.names(), other.list.names())
                || overlap(configured, other.configured)
                || overlap(configured, other.list.names())
                || overlap(list.names(), other.configured);
    }

    /** Returns whether more than half of the shorter list is also in the other one. */
    private static boolean overlap(Collection<String> one, Collection<String> other) {
        return 2 * countCommon(one, other) > Math.min(one.size(), other.size());
    }

    static long countCommon(Collection<String> one, Collection<String> other) {
        return one.stream()
                .filter(name -> other.stream().anyMatch(name::equalsIgnoreCase))
                .count();
    }

    /** Encodes everything except the list, which has a frame of its own. */
    byte[] encodeDetails() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(id);
        out.writeUTF(name);
        out.writeLong(listOrigin);
        out.writeShort(voters.size());
        for (int voter : voters) {
            out.writeInt(voter);
        }
        out.writeShort(configured.size());
        for (String member : configured) {
            out.writeUTF(member);
        }
        out.writeLong(clusterId.origin());
        out.writeLong(clusterId.generation());
        out.writeInt(flags.stream().mapToInt(flag -> 1 << flag.ordinal()).sum());
        out.writeUTF(domain);
        return bytes.toByteArray();
    }

    /**
     * Reads the format of {@link #encodeDetails}, and ignores what a later release may append.
     *
     * @throws IOException if the bytes are incomplete, or the id or the name is invalid
     */
    static Announcement decode(MemberList list, byte[] details) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(details));
        int id = in.readUnsignedShort();
        String name = in.readUTF();
        if (id == 0 || !MemberList.isAddress(name)) {
            throw new IOException("the sender's id or name is invalid");
        }
        long listOrigin = in.readLong();
        List<Integer> voters = new ArrayList<>();
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            voters.add(in.readInt());
        }
        List<String> configured = new ArrayList<>();
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            configured.add(in.readUTF());
        }
        ClusterId clusterId = new ClusterId(in.readLong(), in.readLong());
        int bits = in.readInt();
        Set<Flag> flags = EnumSet.allOf(Flag.class);
        flags.removeIf(flag -> (bits & 1 << flag.ordinal()) == 0);
        return new Announcement(id, name, list, listOrigin, voters, configured, clusterId, flags, in.readUTF());
    }
}
