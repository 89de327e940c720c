package carousel.blocks.internal.raft.log;

import carousel.api.cpg.GroupMember;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;

/** Encodes a member of a process group as its node id and its process id, each an i32. */
public final class Addresses {
    private Addresses() {}

    public static Encoder write(Encoder out, GroupMember address) {
        return out.putInt(address.nodeId()).putInt(address.processId());
    }

    public static GroupMember read(Decoder in) {
        return new GroupMember(in.getInt(), in.getInt());
    }
}
