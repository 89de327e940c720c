package carousel.api.internal;

import java.util.Comparator;

/**
 * Identifies a service that the cluster provides to its clients.
 *
 * @param name unique within the kind; empty for {@link Kind#SATELLITES}
 */
public record ServiceId(Kind kind, String name) implements Comparable<ServiceId> {
    public static final ServiceId SATELLITES = new ServiceId(Kind.SATELLITES, "");

    private static final Comparator<ServiceId> ORDER =
            Comparator.comparing(ServiceId::kind).thenComparing(ServiceId::name);

    /** The kinds of services, in the order in which messages list them. */
    public enum Kind {
        /** A supervised application that runs on each node. */
        APPLICATION("application"),
        FLOATING_ADDRESS("floating address"),
        SINGLETON("singleton"),
        /** The connections of all satellites to their parents. */
        SATELLITES("the satellites"),
        /** An address whose traffic the load balancers distribute. */
        VIRTUAL_ADDRESS("virtual address");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        public boolean isAddress() {
            return this == FLOATING_ADDRESS || this == VIRTUAL_ADDRESS;
        }

        /** Returns whether a node in standby stops providing such a service. */
        public boolean leavesNodeInStandby() {
            return this == SINGLETON || this == FLOATING_ADDRESS;
        }
    }

    @Override
    public int compareTo(ServiceId other) {
        return ORDER.compare(this, other);
    }

    /** Returns the name for messages, such as "singleton db". */
    @Override
    public String toString() {
        return name.isEmpty() ? kind.label : kind.label + " " + name;
    }
}
