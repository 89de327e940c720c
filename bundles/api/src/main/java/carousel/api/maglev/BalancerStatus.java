package carousel.api.maglev;

import java.util.List;

/**
 * A snapshot of the load balancer on one node. States have the names that {@code carousel maglev --json} prints, and
 * counters cover only this node.
 *
 * @param problems the failures and unmet preconditions, each with its remedy
 * @param services the virtual addresses that this node forwards
 * @param backends the backends, by pool
 * @param floating the floating addresses
 */
public record BalancerStatus(
        List<String> problems, List<Service> services, List<PoolMember> backends, List<Floating> floating) {
    /** The status of a node without a load balancer. */
    public static final BalancerStatus NONE = new BalancerStatus(List.of(), List.of(), List.of(), List.of());

    /**
     * A virtual address.
     *
     * @param port the port, or 0 for all ports
     * @param ready whether this node can serve the address
     */
    public record Service(
            String name, String address, String protocol, int port, String pool, boolean ready, long packets) {}

    /**
     * A backend in one pool.
     *
     * @param state up, draining or down, as it results from the configuration and all nodes' health checks
     * @param configuredState up, draining or disabled, as the administrator has set it
     * @param share the part of the pool's new flows that the backend gets, from 0 to 1
     * @param check the result of this node's health check: alive, dead, pending or none
     * @param checkDetail the reason for that result, or an empty string
     */
    public record PoolMember(
            String pool,
            String name,
            String address,
            String state,
            String configuredState,
            int weight,
            double share,
            String check,
            String checkDetail,
            long activeFlows,
            long bytes) {
        /** Returns a copy with another reason for the result of the health check. */
        public PoolMember withCheckDetail(String detail) {
            return new PoolMember(
                    pool, name, address, state, configuredState, weight, share, check, detail, activeFlows, bytes);
        }
    }

    /**
     * A set of floating addresses.
     *
     * @param ownerNodeId the node that serves them, or 0 if there is none
     * @param role this node's role, such as owner or standby
     * @param blockedAddresses the addresses that this node cannot serve, even if it is the owner
     */
    public record Floating(
            String name, List<String> addresses, int ownerNodeId, String role, List<String> blockedAddresses) {
        /** Creates a set without blocked addresses. */
        public Floating(String name, List<String> addresses, int ownerNodeId, String role) {
            this(name, addresses, ownerNodeId, role, List.of());
        }
    }
}
