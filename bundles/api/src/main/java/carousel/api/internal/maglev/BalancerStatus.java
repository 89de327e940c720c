package carousel.api.internal.maglev;

import java.util.List;

/**
 * A snapshot of the load balancer on one node. Counters cover only this node. JSON has the names of the enum constants
 * in lower case.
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
     * @param state the state that results from the configuration and all nodes' health checks
     * @param configuredState the state that the administrator has set
     * @param share the part of the pool's new flows that the backend gets, from 0 to 1
     * @param check the result of this node's health check
     * @param checkDetail the reason for that result, or an empty string
     */
    public record PoolMember(
            String pool,
            String name,
            String address,
            Backend.State state,
            AdminState configuredState,
            int weight,
            double share,
            OwnCheck check,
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
     * @param blockedAddresses the addresses that this node cannot serve, even if it is the owner
     */
    public record Floating(
            String name, List<String> addresses, int ownerNodeId, Role role, List<String> blockedAddresses) {}

    /** The state that an administrator has given a backend. */
    public enum AdminState {
        UP,
        /** The backend gets no new flows. */
        DRAINING,
        /** The backend gets no packets. */
        DISABLED
    }

    /** The result of this node's health check of a backend. */
    public enum OwnCheck {
        ALIVE,
        DEAD,
        /** The node could not run the check. */
        UNKNOWN,
        /** The check has no result yet. */
        PENDING,
        /** The pool has no check. */
        NONE
    }

    /** This node's part in serving a set of floating addresses. */
    public enum Role {
        OWNER,
        /** The node could take over. This is not the maintenance mode standby, which is {@link #MAINTENANCE}. */
        STANDBY,
        /** The node's first checks are running. */
        PENDING,
        /** The node can serve none of the addresses. The spare of a singleton has this role unless it can serve all. */
        BLOCKED,
        NO_QUORUM,
        /** The node's priority is 0. */
        EXCLUDED,
        /** An administrator has put the node in standby. */
        MAINTENANCE
    }
}
