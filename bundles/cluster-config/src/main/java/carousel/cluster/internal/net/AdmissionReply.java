package carousel.cluster.internal.net;

import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterCodec;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.JoinSecrets;
import carousel.cluster.internal.store.Revision;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The response of the join listener.
 *
 * @param revision the configuration with the new member, or null after an error
 * @param isAdopted whether the member has the marker of an adoption, which the new node then needs too
 * @param secrets the member's files, if the new node is admitted as a server
 */
public record AdmissionReply(@Nullable Revision revision, boolean isAdopted, String error, JoinSecrets secrets)
        implements ClusterCodec.Writer {
    public AdmissionReply(@Nullable Revision revision, boolean isAdopted, String error) {
        this(revision, isAdopted, error, JoinSecrets.NONE);
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        ClusterCodec.writeOptional(out, revision);
        out.writeBoolean(true); // Makes a node of release 0.8.0 hide its corosync.conf from other users.
        ClusterCodec.writeBytes(out, Bytes.of(error));
        Revision.writeOrigin(out, revision);
        out.writeBoolean(isAdopted);
        secrets.write(out);
    }

    public static AdmissionReply read(DataInputStream in) throws IOException {
        Revision revision = ClusterCodec.readOptional(in, Revision::read);
        in.readBoolean();
        String error = ClusterCodec.readText(in);
        revision = Revision.readOrigin(in, revision);
        boolean isAdopted = ClusterCodec.hasExtension(in) && in.readBoolean();
        return new AdmissionReply(revision, isAdopted, error, JoinSecrets.read(in));
    }

    /** Returns the revision, or throws the member's error. */
    public Revision granted() throws ClusterException {
        if (revision == null) {
            throw new ClusterException(error);
        }
        return revision;
    }
}
