package carousel.service.maglev.internal.common.host;

import java.util.Optional;

/**
 * Identifies the node that has sent a probe, so that nodes in different rings can rank each other. Its 48 bits travel in
 * a field that other hosts ignore: the role u8, the priority u8 and the node id i32.
 */
public record ProbeTag(Role role, int priority, int nodeId) {
    /** The sender's relation to the address. Each code begins a locally administered unicast MAC address. */
    public enum Role {
        /** The node will take the address when no host answers for it. */
        WAITING(0xc2),
        /** The same, and the node may preempt an owner with a lower priority. */
        PREEMPTING(0xc6),
        OWNING(0xca);

        private final int code;

        Role(int code) {
            this.code = code;
        }
    }

    /** Returns whether this node has the higher priority, or the same priority and the lower id. */
    public boolean outranks(ProbeTag other) {
        return priority != other.priority
                ? priority > other.priority
                : Integer.compareUnsigned(nodeId, other.nodeId) < 0;
    }

    long encode() {
        return (long) role.code << 40 | (long) priority << 32 | Integer.toUnsignedLong(nodeId);
    }

    static Optional<ProbeTag> decode(long bits) {
        for (Role role : Role.values()) {
            if (role.code == bits >>> 40) {
                return Optional.of(new ProbeTag(role, (int) (bits >>> 32) & 0xff, (int) bits));
            }
        }
        return Optional.empty();
    }
}
