package carousel.service.maglev.internal.packet;

import carousel.service.maglev.internal.packet.selection.Target;
import carousel.service.maglev.internal.packet.selection.VirtualService;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A fragmented datagram: either its backend, or the fragments that are waiting for the first fragment. */
final class HeldDatagram {
    final long untilNanos;
    final VirtualService service;

    /** Null until the first fragment has arrived. */
    final @Nullable Target target;

    /**
     * The first fragment's flow hash, which later fragments cannot supply. Outer ports and flow labels derive from it.
     */
    long hash;

    final List<byte[]> packets = new ArrayList<>();
    int bytes;

    HeldDatagram(long untilNanos, VirtualService service, @Nullable Target target) {
        this.untilNanos = untilNanos;
        this.service = service;
        this.target = target;
    }
}
