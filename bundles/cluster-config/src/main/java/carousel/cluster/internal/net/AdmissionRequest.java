package carousel.cluster.internal.net;

import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterCodec;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * A request to the join listener.
 *
 * @param addresses the new node's address on each link, separated by commas
 * @param filesDigest for an adoption, the result of {@link Edits#filesDigest} on the node
 * @param user the user who runs the command, for the history
 * @param isForced whether the command has {@code --force}
 * @param nodeId the id that a new node requests, or 0 for the next one
 */
public record AdmissionRequest(
        Kind kind,
        Bytes secret,
        String name,
        String addresses,
        String filesDigest,
        String user,
        boolean isForced,
        int nodeId)
        implements ClusterCodec.Writer {
    public static final int MAX_BYTES = 4096;

    public enum Kind {
        /** Returns the configuration that a join would produce, without the key, so that the new node can check it. */
        PREVIEW,
        JOIN,
        ADOPT,
        /** Like {@link #PREVIEW}, for a replacement. */
        PREVIEW_REPLACE,
        REPLACE,
        /** Like {@link #PREVIEW}, for a witness. */
        PREVIEW_WITNESS,
        JOIN_WITNESS;

        public boolean isPreview() {
            return this == PREVIEW || this == PREVIEW_REPLACE || this == PREVIEW_WITNESS;
        }

        public boolean isWitness() {
            return this == PREVIEW_WITNESS || this == JOIN_WITNESS;
        }

        public boolean isReplacement() {
            return this == PREVIEW_REPLACE || this == REPLACE;
        }
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        out.writeUTF(kind.name());
        ClusterCodec.writeBytes(out, secret);
        out.writeUTF(name);
        out.writeUTF(addresses);
        out.writeUTF(filesDigest);
        out.writeUTF(user);
        out.writeBoolean(isForced);
        out.writeInt(nodeId);
    }

    public static AdmissionRequest read(DataInputStream in) throws IOException {
        return new AdmissionRequest(
                ClusterCodec.readEnum(in, Kind.class),
                ClusterCodec.readBytes(in, JoinToken.SECRET_BYTES),
                in.readUTF(),
                in.readUTF(),
                in.readUTF(),
                in.readUTF(),
                in.readBoolean(),
                in.readInt());
    }
}
