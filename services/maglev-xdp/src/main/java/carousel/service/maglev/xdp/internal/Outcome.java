package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.DropReason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcomes for packets that the XDP program does not forward, in the order of {@code enum outcome}. */
enum Outcome {
    DROP_BAD_VERSION(DropReason.BAD_VERSION),
    DROP_TRUNCATED(DropReason.TRUNCATED),
    DROP_BAD_IHL(DropReason.BAD_IHL),
    DROP_BAD_LENGTH(DropReason.BAD_LENGTH),
    DROP_IP_CHECKSUM(DropReason.IP_CHECKSUM),
    DROP_L4_TRUNCATED(DropReason.L4_TRUNCATED),
    DROP_NO_VIP(DropReason.NO_VIP),
    DROP_NO_BACKEND(DropReason.NO_BACKEND),
    DROP_TX_ERROR(DropReason.TX_ERROR),
    UP_SHORT(null),
    UP_FRAGMENT(null),
    UP_ICMP(null),
    UP_EXTENSION(null),
    UP_TOO_LONG(null),
    UP_NO_NEIGHBOUR(null),
    UP_NO_ROUTE(null);

    /** Indexed by the numbers that the XDP program uses. */
    static final List<Outcome> ALL = List.of(values());

    private final @Nullable DropReason reason;

    Outcome(@Nullable DropReason reason) {
        this.reason = reason;
    }

    /** Returns the drop reason, or null if the XDP program leaves the packet to the user-space data plane. */
    @Nullable
    DropReason reason() {
        return reason;
    }
}
