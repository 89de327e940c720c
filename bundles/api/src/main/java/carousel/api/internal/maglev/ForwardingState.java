package carousel.api.internal.maglev;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/**
 * The immutable state that determines where packets are forwarded. Nodes with the same epoch have the same pools.
 *
 * @param epoch an increasing count of the changes that all nodes have applied
 * @param settings the settings for all addresses
 * @param addresses the virtual addresses. Each has a unique name and a unique combination of address, protocol and port
 * @param pools the pools by name, including every pool that an address refers to
 * @param balancers the balancer nodes with their tunnel addresses. This pool directs all fragments of a datagram to the
 *     same node. Its table is empty while this node is the only balancer
 * @param checkedPorts the ports of virtual addresses that health checks reach by direct routing, although no entry of
 *     {@code addresses} needs to serve them
 */
public record ForwardingState(
        long epoch,
        ForwardingSettings settings,
        List<VirtualAddress> addresses,
        Map<String, Pool> pools,
        Pool balancers,
        List<Port> checkedPorts) {
    /** A port of a virtual address, with its IP protocol number. */
    public record Port(InetAddress address, int protocol, int number) {}

    /**
     * Copies the collections and validates the references to pools.
     *
     * @throws IllegalArgumentException if an address or a fallback refers to a pool that does not exist
     */
    public ForwardingState {
        addresses = List.copyOf(addresses);
        pools = Map.copyOf(pools);
        checkedPorts = List.copyOf(checkedPorts);
        for (Pool pool : pools.values()) {
            if (pool.fallback() != null && !pools.containsKey(pool.fallback())) {
                throw new IllegalArgumentException("Pool " + pool.name() + " has the fallback pool " + pool.fallback()
                        + ", which does not exist.");
            }
        }
        for (VirtualAddress address : addresses) {
            if (!pools.containsKey(address.pool())) {
                throw new IllegalArgumentException("Address " + address.name() + " refers to the pool " + address.pool()
                        + ", which does not exist.");
            }
        }
    }

    /** Creates a state without checked ports. */
    public ForwardingState(
            long epoch,
            ForwardingSettings settings,
            List<VirtualAddress> addresses,
            Map<String, Pool> pools,
            Pool balancers) {
        this(epoch, settings, addresses, pools, balancers, List.of());
    }

    /**
     * Returns the pool that serves an address.
     *
     * @throws IllegalArgumentException if this state does not have the address's pool
     */
    public Pool poolOf(VirtualAddress address) {
        Pool pool = pools.get(address.pool());
        if (pool == null) {
            throw new IllegalArgumentException("There is no pool " + address.pool() + ".");
        }
        return pool;
    }
}
