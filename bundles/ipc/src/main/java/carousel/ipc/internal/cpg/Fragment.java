package carousel.ipc.internal.cpg;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.FragmentType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A fragment of a message that fits both a ring message and a client's event buffer. */
record Fragment(FragmentType type, ByteBuffer bytes) {
    /**
     * Splits a part of a message into as few fragments as possible, without copying it. A part that is the whole
     * message must be too long for one fragment.
     *
     * @param isFirst whether the part begins its message
     * @param isLast whether the part ends its message
     */
    static List<Fragment> split(ByteBuffer part, boolean isFirst, boolean isLast) {
        List<Fragment> fragments = new ArrayList<>(1);
        int at = part.position();
        do {
            int length = Math.min(part.limit() - at, Cpg.MAX_ATOMIC_MESSAGE_BYTES);
            FragmentType type = isFirst && fragments.isEmpty()
                    ? FragmentType.FIRST
                    : isLast && at + length == part.limit() ? FragmentType.LAST : FragmentType.CONTINUED;
            fragments.add(new Fragment(type, part.slice(at, length)));
            at += length;
        } while (at < part.limit());
        return fragments;
    }

    /** Splits a fragment that may be too long. Neither libcpg nor Carousel sends such a fragment. */
    static List<Fragment> split(ByteBuffer part, FragmentType type) {
        return split(part, type == FragmentType.FIRST, type == FragmentType.LAST);
    }
}
