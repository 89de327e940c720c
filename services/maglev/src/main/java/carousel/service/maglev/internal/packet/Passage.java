package carousel.service.maglev.internal.packet;

import carousel.api.maglev.DropReason;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The context of one packet during processing: its buffer, parsed headers and routing decision. Reused for each packet.
 */
final class Passage {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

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
    enum Fate {
        FORWARDED,
        ANSWERED,
        HELD,
        /** Consumed by the balancer itself. */
        NOTED,
        DROPPED
    }

    /** Holds the packet between start and end, with {@link Encapsulation#HEADROOM} free bytes before it. */
    ByteBuffer bytes = NOTHING;

    int start;
    int end;
    long nowNanos;

    /** The length on arrival, before any decapsulation or encapsulation. */
    int arrivedBytes;

    /** Whether this is a dry run, in which nothing is sent, counted or stored. */
    boolean isTrace;

    // Parsed from the headers.

    Kind kind = Kind.REFUSED;

    final Flow flow = new Flow();

    /** The offset of the transport header. */
    int transport;

    int tcpFlags;
    int trafficClass;
    boolean dontFragment;
    boolean isFragment;
    boolean isFirstFragment;

    /** The protocol that all fragments of the datagram share. For IPv6 it is the one in the fragment header. */
    int fragmentProtocol;

    int identification;

    /** The GRE recursion control value on arrival; nonzero if another balancer sent the packet here. */
    int recursion;

    // The routing decision.

    @Nullable
    Service service;

    @Nullable
    Target target;

    long hash;
    boolean isKnown;

    /** The selection's {@code moment} when {@link Selection#prepare} looked up the flow. */
    long moment;

    @Nullable
    DropReason reason;

    void begin(ByteBuffer packet, int from, int to, long now) {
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

    Fate drop(DropReason why) {
        reason = why;
        return Fate.DROPPED;
    }
}
