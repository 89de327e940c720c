package carousel.cluster.internal.net;

import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterCodec;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.Revision;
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
public record AdmissionReply(@Nullable Revision revision, boolean isPrivate, String error)
        implements ClusterCodec.Writer {
    @Override
    public void write(DataOutputStream out) throws IOException {
        ClusterCodec.writeOptional(out, revision);
        out.writeBoolean(isPrivate);
        ClusterCodec.writeBytes(out, Bytes.of(error));
    }

    public static AdmissionReply read(DataInputStream in) throws IOException {
        return new AdmissionReply(
                ClusterCodec.readOptional(in, Revision::read), in.readBoolean(), ClusterCodec.readText(in));
    }

    /** Returns the revision, or throws the member's error. */
    public Revision granted() throws ClusterException {
        if (revision == null) {
            throw new ClusterException(error);
        }
        return revision;
    }
}
