package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ClusterCodec;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.JoinSecrets;
import carousel.cluster.internal.store.Revision;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A request from one member to another.
 *
 * @param sequence the number of the sender's committed revision, or of the one that {@code HISTORY} requests
 * @param ballot the Paxos ballot of {@code PREPARE} and {@code ACCEPT}
 * @param secrets the sender's files for {@code revision}; none in a request to a witness
 */
public record MemberRequest(
        Kind kind, long sequence, long ballot, @Nullable Revision revision, ChangeOptions options, JoinSecrets secrets)
        implements ClusterCodec.Writer {
    /** The steps of a change, in their order, and the request for an earlier revision. */
    public enum Kind {
        /** Returns the receiver's state, and its committed revision if that is newer than the sender's. */
        STATUS,
        /** Checks a proposed revision without storing it. */
        VALIDATE,
        /** Promises to reject lower ballots, and returns the proposal that the receiver has accepted, if any. */
        PREPARE,
        /** Stores a proposal. It is decided when a majority has stored it with the same ballot. */
        ACCEPT,
        /** Stores a decided revision and writes its files. */
        COMMIT,
        /** Stops a node that has been removed. */
        RETIRE,
        /** Reloads the files. */
        ACTIVATE,
        /** Returns the newest revision of the history up to a sequence number. */
        HISTORY
    }

    public MemberRequest(Kind kind, long sequence, long ballot, @Nullable Revision revision, ChangeOptions options) {
        this(kind, sequence, ballot, revision, options, JoinSecrets.NONE);
    }

    MemberRequest with(JoinSecrets newSecrets) {
        return new MemberRequest(kind, sequence, ballot, revision, options, newSecrets);
    }

    public static MemberRequest of(Kind kind, Revision committed) {
        return new MemberRequest(
                kind, committed.sequence(), 0, kind == Kind.COMMIT ? committed : null, ChangeOptions.NONE);
    }

    Revision requiredRevision() throws ClusterException {
        if (revision == null) {
            throw new ClusterException("The request " + kind + " contains no configuration.");
        }
        return revision;
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        out.writeUTF(kind.name());
        out.writeLong(sequence);
        out.writeLong(ballot);
        ClusterCodec.writeOptional(out, revision);
        out.writeBoolean(options.isForced());
        out.writeBoolean(options.overwrites());
        Revision.writeOrigin(out, revision);
        Revision.writeSignature(out, revision);
        secrets.write(out);
    }

    public static MemberRequest read(DataInputStream in) throws IOException {
        Kind kind = ClusterCodec.readEnum(in, Kind.class);
        long sequence = in.readLong();
        long ballot = in.readLong();
        Revision revision = ClusterCodec.readOptional(in, Revision::read);
        ChangeOptions options = new ChangeOptions(false, in.readBoolean(), in.readBoolean());
        revision = Revision.readSignature(in, Revision.readOrigin(in, revision));
        return new MemberRequest(kind, sequence, ballot, revision, options, JoinSecrets.read(in));
    }
}
