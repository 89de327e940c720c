package carousel.cluster.internal.store;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * A node that has agreed to accept changes from the other members.
 *
 * @param fingerprint identifies the node's TLS key
 */
public record ClusterMember(int id, String fingerprint, Role role) implements ClusterCodec.Writer {
    /** A new member has no say in changes until it has shown that it runs, so its failure cannot block the others. */
    public enum Role {
        /** The node is new, and has {@code quorum_votes: 0} in the nodelist. */
        JOINING,
        /** The node was in the nodelist before it became a member. */
        ADOPTING,
        /** The node counts towards the majority that decides a change. */
        VOTER
    }

    public boolean isVoter() {
        return role == Role.VOTER;
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        out.writeInt(id);
        out.writeUTF(fingerprint);
        out.writeUTF(role.name());
    }

    static ClusterMember read(DataInputStream in) throws IOException {
        return new ClusterMember(in.readInt(), in.readUTF(), ClusterCodec.readEnum(in, Role.class));
    }
}
