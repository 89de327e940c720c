package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ClusterCodec;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.Revision;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A request from one member to another.
 *
 * @param sequence the number of the sender's committed revision
 * @param ballot the Paxos ballot of {@code PREPARE} and {@code ACCEPT}
 */
public record MemberRequest(
        Kind kind, long sequence, long ballot, @Nullable Revision revision, ChangeOptions options)
        implements ClusterCodec.Writer {
    /** The steps of a change, in their order. */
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
        ACTIVATE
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
    }

    public static MemberRequest read(DataInputStream in) throws IOException {
        return new MemberRequest(
                ClusterCodec.readEnum(in, Kind.class),
                in.readLong(),
                in.readLong(),
                ClusterCodec.readOptional(in, Revision::read),
                new ChangeOptions(false, in.readBoolean(), in.readBoolean()));
    }
}
