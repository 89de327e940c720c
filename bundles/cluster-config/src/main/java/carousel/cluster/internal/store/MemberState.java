package carousel.cluster.internal.store;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of one member.
 *
 * @param committed the newest revision that this node knows to be decided
 */
public record MemberState(Local local, Revision committed, Vote vote, Installed installed)
        implements ClusterCodec.Writer {
    /**
     * The properties that differ between members and never change.
     *
     * @param keyFile this node's {@code totem.keyfile}, or an empty string for Corosync's default
     * @param identity the private TLS key and its certificate
     */
    public record Local(int nodeId, String keyFile, Bytes identity) {}

    /** The state of the Paxos acceptor for the revision after the committed one. */
    public record Vote(
            long promised, long acceptedBallot, @Nullable Revision accepted) {
        public static final Vote NONE = new Vote(0, 0, null);
    }

    /** The revision that was last written to corosync.conf and the key file. The hashes reveal edits by others. */
    record Installed(long sequence, String textDigest, String keyDigest) {
        static final Installed NOTHING = new Installed(0, "", "");
    }

    public static MemberState initial(Local local, Revision revision) {
        return new MemberState(local, revision, Vote.NONE, Installed.NOTHING);
    }

    public MemberState with(Vote newVote) {
        return new MemberState(local, committed, newVote, installed);
    }

    public boolean isInstalled() {
        return installed.sequence() == committed.sequence();
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        out.writeInt(local.nodeId());
        out.writeUTF(local.keyFile());
        ClusterCodec.writeBytes(out, local.identity());
        committed.write(out);
        out.writeLong(vote.promised());
        out.writeLong(vote.acceptedBallot());
        ClusterCodec.writeOptional(out, vote.accepted());
        out.writeLong(installed.sequence());
        out.writeUTF(installed.textDigest());
        out.writeUTF(installed.keyDigest());
        Revision.writeOrigin(out, committed);
        Revision.writeOrigin(out, vote.accepted());
        Revision.writeSignature(out, committed);
        Revision.writeSignature(out, vote.accepted());
    }

    public static MemberState read(DataInputStream in) throws IOException {
        Local local = new Local(in.readInt(), in.readUTF(), ClusterCodec.readBytes(in, ClusterCodec.MAX_BYTES));
        Revision committed = Revision.read(in);
        Vote vote = new Vote(in.readLong(), in.readLong(), ClusterCodec.readOptional(in, Revision::read));
        Installed installed = new Installed(in.readLong(), in.readUTF(), in.readUTF());
        committed = committed.readOrigin(in);
        Revision accepted = Revision.readOrigin(in, vote.accepted());
        return new MemberState(
                local,
                committed.withSignature(Revision.readSignature(in)),
                new Vote(vote.promised(), vote.acceptedBallot(), Revision.readSignature(in, accepted)),
                installed);
    }
}
