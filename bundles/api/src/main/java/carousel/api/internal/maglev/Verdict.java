package carousel.api.internal.maglev;

import java.nio.ByteBuffer;

/** A data plane's decision about a packet. All packet buffers start at the IP header. */
public sealed interface Verdict {
    /**
     * The packet is forwarded to a backend.
     *
     * @param address the name of the virtual address
     * @param pool the name of the pool, or that of {@link ForwardingState#balancers} if another node has to decide
     * @param backend the name of the backend
     * @param flowHash the hash of the packet's flow
     * @param known true if the flow is in the connection table, false if the lookup table selected the backend
     * @param packet the outgoing packet, before any fragmentation
     */
    record Forwarded(String address, String pool, String backend, long flowHash, boolean known, ByteBuffer packet)
            implements Verdict {}

    /**
     * The load balancer responds on behalf of the virtual address, with an echo reply or a "packet too big" error.
     *
     * @param packet the response
     */
    record Answered(ByteBuffer packet) implements Verdict {}

    /** The packet is a fragment, and is queued until the first fragment of its datagram arrives. */
    record Held() implements Verdict {}

    /**
     * The packet is an error report about the path to a backend. The data plane processes it and does not forward it.
     */
    record Noted() implements Verdict {}

    /** The packet is passed to the next data plane. */
    record Passed() implements Verdict {}

    /**
     * The packet is dropped.
     *
     * @param reason the reason for the drop
     */
    record Dropped(DropReason reason) implements Verdict {}
}
