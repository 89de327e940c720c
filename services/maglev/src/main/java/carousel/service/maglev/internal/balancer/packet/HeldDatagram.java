package carousel.service.maglev.internal.balancer.packet;

import carousel.service.maglev.internal.balancer.packet.selection.Target;
import carousel.service.maglev.internal.balancer.packet.selection.VirtualService;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a fragmented datagram. Its fragments are queued here until the first fragment arrives and determines the
 * backend.
 */
final class HeldDatagram {
    final long untilNanos;
    final VirtualService service;

    /** Null until the first fragment has arrived. */
    final @Nullable Target target;

    /**
     * The flow hash of the first fragment. Later fragments lack the ports to compute it, but need it for the source
     * port and flow label of their tunnel header.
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
