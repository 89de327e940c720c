package carousel.service.maglev.internal.balancer.firewall;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/**
 * A kind of packet that must pass the forward hook.
 *
 * @param match the nftables expression that selects the packets, unique among the passages
 * @param addresses the virtual addresses that need the passage
 * @param probes packets of this kind for the TUN device; empty if the node cannot imitate them
 * @param invalidProbes like {@code probes}, but invalid for connection tracking. So are the clients' packets after the
 *     first, if the backend's responses bypass this host
 * @param problem the message for a firewall that drops the packets, with the rules to add
 * @param invalidProblem the message for a firewall that drops only the {@code invalidProbes}
 */
record Passage(
        String match,
        Set<InetAddress> addresses,
        List<ByteBuffer> probes,
        List<ByteBuffer> invalidProbes,
        String problem,
        String invalidProblem) {}
