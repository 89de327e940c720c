package carousel.service.maglev.internal.config;

import carousel.service.maglev.internal.health.Probe;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/**
 * A set of addresses that one node owns at a time.
 *
 * @param interfaces the first of these that exists on a node carries the addresses; empty to select it by subnet
 * @param priorities by node id; the node with the highest priority is preferred, and 0 excludes a node
 * @param preempt whether a node with a higher priority takes the addresses from a working owner
 * @param probes the checks that must pass on the owner. Their results are local, and the nodes do not vote on them
 * @param application the name of a SAM application that must run on the owner; empty for none
 */
public record FloatingSettings(
        String name,
        List<Address> addresses,
        List<String> interfaces,
        Map<Integer, Integer> priorities,
        boolean preempt,
        int preemptDelayMillis,
        List<Probe> probes,
        String application) {
    static final int DEFAULT_PRIORITY = 100;

    /**
     * One floating address.
     *
     * @param prefixLength the configured length, or the length of the whole address
     * @param isBalanced whether it is also a virtual address with a pool
     */
    public record Address(InetAddress address, int prefixLength, boolean isBalanced) {}

    public int priority(int nodeId) {
        return priorities.getOrDefault(nodeId, DEFAULT_PRIORITY);
    }
}
