package carousel.api.sam;

import java.util.Locale;

/**
 * A set-up that can lose data or run a singleton twice. A node does not start such an application,
 * unless its {@link Application#acceptedRisks} name the risk.
 */
public enum Risk {
    /** An application that is no singleton mounts a block device. That is safe if each node has its own disk. */
    MOUNT_ON_EVERY_NODE,
    /** A singleton's container runs outside the cgroup of its unit or command, so the node cannot kill it. */
    CONTAINER_OUTSIDE_UNIT,
    /** A singleton's unit opens a login session, whose processes leave the cgroup of the unit. */
    SESSION_OUTSIDE_UNIT,
    /** A singleton uses DRBD, and the node does not know which copy is current. */
    SINGLETON_ON_DRBD,
    /** A singleton's mount uses a file system or a storage layer that Carousel does not support. */
    STORAGE_UNSUPPORTED,
    /** A singleton needs a mount that was active before its start, and that would therefore not move with it. */
    MOUNT_NOT_MOVED,
    /** The node cannot install the drop-in that keeps systemd from starting a unit without the cluster. */
    UNIT_STARTS_BY_ITSELF;

    /** Returns the name in lower case, as it appears in the key {@code accept_risks}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
