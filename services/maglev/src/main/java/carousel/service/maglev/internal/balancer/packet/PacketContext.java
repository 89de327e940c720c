package carousel.service.maglev.internal.balancer.packet;

import carousel.api.internal.maglev.DropReason;
import carousel.service.maglev.internal.balancer.packet.selection.BackendSelector;
import carousel.service.maglev.internal.balancer.packet.selection.Target;
import carousel.service.maglev.internal.balancer.packet.selection.VirtualService;
import carousel.service.maglev.internal.common.ip.Flow;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The context of one packet during processing: its buffer, parsed headers and routing decision. Reused for each packet.
 */
public final class PacketContext {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** The classification of a packet by its headers. */
    enum Kind {
        /** An unfragmented packet other than ICMP. */
        FLOW,
        FRAGMENT,
        ICMP_TO_SERVICE,
        ICMP_TO_SELF,
        /** An invalid packet; {@code reason} holds the cause. */
        REFUSED
    }

    /** The outcome for a packet. */
    enum Disposition {
        FORWARDED,
        ANSWERED,
        HELD,
        /** The packet was meant for the balancer itself, such as a router's ICMP error. */
        NOTED,
        DROPPED
    }

    /** Holds the packet between start and end, with {@link Encapsulator#HEADROOM} free bytes before it. */
    public ByteBuffer bytes = EMPTY;

    public int start;
    public int end;
    public long nowNanos;

    /** The length on arrival, before any decapsulation or encapsulation. */
    int arrivedBytes;

    /** Whether this is a dry run, in which nothing is sent, counted or stored. */
    public boolean isTrace;

    // Parsed from the headers.

    Kind kind = Kind.REFUSED;

    public final Flow flow = new Flow();

    /** The offset of the transport header. */
    public int transport;

    public int tcpFlags;
    int trafficClass;
    boolean dontFragment;
    public boolean isFragment;
    boolean isFirstFragment;

    /** The protocol that all fragments of the datagram share. For IPv6 it is the one in the fragment header. */
    int fragmentProtocol;

    int identification;

    /** The offset of the fragment header of an IPv6 fragment. */
    int fragmentHeader;

    /** The GRE recursion control value on arrival; nonzero if another balancer sent the packet here. */
    public int recursion;

    // The routing decision.

    public @Nullable VirtualService service;

    public @Nullable Target target;

    public long hash;

    /** The flow's key in the connection table. */
    public long flowKey;

    /** The client's key in the affinity table, if the service has affinity. */
    public long clientKey;

    public boolean isKnown;

    /** The version of the recent-flow cache when {@link BackendSelector#prepare} looked up the flow. */
    public long cacheVersion;

    @Nullable
    DropReason reason;

    public void reset(ByteBuffer packet, int from, int to, long now) {
        bytes = packet;
        start = from;
        end = to;
        arrivedBytes = to - from;
        nowNanos = now;
        recursion = 0;
        service = null;
        target = null;
        isKnown = false;
        reason = null;
    }

    int length() {
        return end - start;
    }

    Disposition drop(DropReason cause) {
        reason = cause;
        return Disposition.DROPPED;
    }
}
