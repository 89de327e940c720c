package carousel.administration.internal;

import carousel.api.cpg.GroupMember;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/** The fields of the administration's messages and files that {@link Encoder} and {@link Decoder} do not have. */
final class PeerFields {
    private PeerFields() {}

    static ByteBuffer encodeMembers(Collection<GroupMember> members) {
        Encoder out = new Encoder();
        members.forEach(member -> out.putInt(member.nodeId()).putInt(member.processId()));
        return out.toBuffer();
    }

    static List<GroupMember> decodeMembers(ByteBuffer bytes) {
        return decodeAll(bytes, in -> new GroupMember(in.getInt(), in.getInt()));
    }

    /** Reads elements up to the end of the bytes. These lists have no count. */
    static <T> List<T> decodeAll(ByteBuffer bytes, Function<Decoder, T> element) {
        Decoder in = new Decoder(bytes);
        List<T> list = new ArrayList<>();
        while (in.hasRemaining()) {
            list.add(element.apply(in));
        }
        return list;
    }

    /** Copies the remaining bytes without consuming them. */
    static byte[] array(ByteBuffer bytes) {
        return new Decoder(bytes).getRaw(bytes.remaining());
    }
}
