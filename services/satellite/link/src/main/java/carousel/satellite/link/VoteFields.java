package carousel.satellite.link;

import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.VotequorumInfo;
import io.netty.buffer.ByteBuf;
import java.util.EnumSet;
import java.util.Set;

/** Encodes and decodes the quorum state and votes in frames. */
final class VoteFields {
    private VoteFields() {}

    static void putState(ByteBuf out, QuorumState state) {
        out.writeBoolean(state.provided()).writeBoolean(state.quorate());
        FrameFields.putRing(out, state.ring());
        FrameFields.putNumbers(out, state.members());
    }

    static QuorumState state(ByteBuf in) {
        return new QuorumState(in.readBoolean(), in.readBoolean(), FrameFields.ring(in), FrameFields.numbers(in));
    }

    static void putNode(ByteBuf out, NodeVotes node) {
        NodeVotes.DeviceFlags device = node.device();
        out.writeInt(node.nodeId())
                .writeByte(node.state().number())
                .writeLong(node.votes())
                .writeLong(node.expectedVotes())
                .writeBoolean(device.registered())
                .writeBoolean(device.alive())
                .writeBoolean(device.castsVote())
                .writeBoolean(device.masterWins());
    }

    static NodeVotes node(ByteBuf in) {
        return new NodeVotes(
                in.readInt(),
                FrameFields.constant(NodeVotes.State.values(), NodeVotes.State::number, in.readByte()),
                in.readLong(),
                in.readLong(),
                new NodeVotes.DeviceFlags(in.readBoolean(), in.readBoolean(), in.readBoolean(), in.readBoolean()));
    }

    static void putInfo(ByteBuf out, VotequorumInfo info) {
        putNode(out, info.node());
        int flags = 0;
        for (VotequorumInfo.Flag flag : info.flags()) {
            flags |= flag.number();
        }
        out.writeLong(info.highestExpected())
                .writeLong(info.totalVotes())
                .writeLong(info.quorum())
                .writeInt(flags)
                .writeLong(info.deviceVotes());
        FrameFields.putText(out, info.deviceName());
    }

    static VotequorumInfo info(ByteBuf in) {
        NodeVotes node = node(in);
        long highestExpected = in.readLong();
        long totalVotes = in.readLong();
        long quorum = in.readLong();
        int bits = in.readInt();
        Set<VotequorumInfo.Flag> flags = EnumSet.noneOf(VotequorumInfo.Flag.class);
        for (VotequorumInfo.Flag flag : VotequorumInfo.Flag.values()) {
            if ((bits & flag.number()) != 0) {
                flags.add(flag);
            }
        }
        return new VotequorumInfo(
                node, highestExpected, totalVotes, quorum, flags, in.readLong(), FrameFields.text(in));
    }
}
