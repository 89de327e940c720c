package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterCodec;
import carousel.cluster.internal.store.JoinSecrets;
import carousel.cluster.internal.store.Revision;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member's response to a {@link MemberRequest}.
 *
 * @param text the reason for a failure; otherwise warnings, one per line
 * @param secrets the receiver's files for its committed revision, if a server has requested another server's status
 */
public record MemberReply(
        Result result,
        String text,
        Progress progress,
        @Nullable Revision revision,
        Findings findings,
        JoinSecrets secrets)
        implements ClusterCodec.Writer {
    public enum Result {
        OK,
        REJECTED,
        /** The sender is not a member of the receiver's committed revision. */
        UNKNOWN_SENDER,
        /** No response arrived. The receiver may still have executed the request. */
        UNREACHABLE
    }

    /**
     * The receiver's state after the request.
     *
     * @param acceptedBallot 0 unless the receiver holds a proposal that it does not know to be decided
     * @param isActive whether the receiver has installed and reloaded its committed revision
     * @param settledSequence see {@link ChangeParticipant#settledSequence}
     */
    public record Progress(
            long sequence,
            long revisionId,
            long version,
            long promised,
            long acceptedBallot,
            boolean isActive,
            long settledSequence) {
        public Progress(
                long sequence, long revisionId, long version, long promised, long acceptedBallot, boolean isActive) {
            this(sequence, revisionId, version, promised, acceptedBallot, isActive, 0);
        }

        Progress withSettled(long settled) {
            return new Progress(sequence, revisionId, version, promised, acceptedBallot, isActive, settled);
        }
    }

    public MemberReply(Result result, String text, Progress progress, @Nullable Revision revision) {
        this(result, text, progress, revision, Findings.NONE);
    }

    public MemberReply(Result result, String text, Progress progress, @Nullable Revision revision, Findings findings) {
        this(result, text, progress, revision, findings, JoinSecrets.NONE);
    }

    public static MemberReply unreachable(String reason) {
        return new MemberReply(Result.UNREACHABLE, reason, new Progress(0, 0, 0, 0, 0, false), null);
    }

    /** Creates the response to an unauthenticated peer. It reveals only the sequence number. */
    public static MemberReply unknownSender(long sequence) {
        return new MemberReply(
                Result.UNKNOWN_SENDER, "It does not know this node.", new Progress(sequence, 0, 0, 0, 0, false), null);
    }

    public boolean isOk() {
        return result == Result.OK;
    }

    /**
     * Returns whether the receiver decided a different revision with this number. Only a forced removal allows that.
     */
    public boolean conflictsWith(Revision own) {
        return isOk() && progress.sequence() == own.sequence() && progress.revisionId() != own.id();
    }

    public boolean isUpToDate(Revision own) {
        return isOk() && progress.sequence() == own.sequence() && progress.isActive() && !conflictsWith(own);
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        out.writeUTF(result.name());
        ClusterCodec.writeBytes(out, Bytes.of(text));
        out.writeLong(progress.sequence());
        out.writeLong(progress.revisionId());
        out.writeLong(progress.version());
        out.writeLong(progress.promised());
        out.writeLong(progress.acceptedBallot());
        out.writeBoolean(progress.isActive());
        ClusterCodec.writeOptional(out, revision);
        findings.write(out);
        Revision.writeOrigin(out, revision);
        Revision.writeSignature(out, revision);
        out.writeShort(0); // release 0.8.0 expects a list of the file systems that only one node may mount
        out.writeLong(progress.settledSequence());
        secrets.write(out);
    }

    public static MemberReply read(DataInputStream in) throws IOException {
        Result result = ClusterCodec.readEnum(in, Result.class);
        String text = ClusterCodec.readText(in);
        Progress progress = new Progress(
                in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readBoolean());
        Revision revision = ClusterCodec.readOptional(in, Revision::read);
        try {
            Findings findings = Findings.read(in);
            revision = Revision.readOrigin(in, revision);
            revision = Revision.readSignature(in, revision);
            ClusterCodec.readList(in, data -> List.of(ClusterCodec.readText(data), ClusterCodec.readText(data)));
            return new MemberReply(
                    result, text, progress.withSettled(in.readLong()), revision, findings, JoinSecrets.read(in));
        } catch (EOFException e) {
            throw new IOException(
                    "Its response is incomplete, so its release is too old. Upgrade one release at a time.", e);
        }
    }
}
