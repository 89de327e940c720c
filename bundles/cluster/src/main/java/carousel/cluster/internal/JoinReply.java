package carousel.cluster.internal;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The response of the join listener.
 *
 * @param revision the configuration with the new member, or null after an error
 * @param isPrivate whether the member's corosync.conf is hidden from other users, so that the copy must be too
 */
record JoinReply(@Nullable Revision revision, boolean isPrivate, String error) implements Codec.Writer {
    @Override
    public void write(DataOutputStream out) throws IOException {
        Codec.writeOptional(out, revision);
        out.writeBoolean(isPrivate);
        Codec.writeBytes(out, Bytes.of(error));
    }

    static JoinReply read(DataInputStream in) throws IOException {
        return new JoinReply(Codec.readOptional(in, Revision::read), in.readBoolean(), Codec.readText(in));
    }

    /** Returns the revision, or throws the member's error. */
    Revision granted() throws ClusterException {
        if (revision == null) {
            throw new ClusterException(error);
        }
        return revision;
    }
}
