package carousel.service.maglev.internal.balancer.packet.selection;

/**
 * What the host's routing table specifies for the address of a backend.
 *
 * @param isLocal whether the address belongs to this host
 * @param mtuBytes the MTU of the first hop
 */
public record BackendPath(boolean isLocal, int mtuBytes) {
    /** A backend on this host. */
    public static final BackendPath LOCAL = new BackendPath(true, Integer.MAX_VALUE);

    /** A backend on another host, about whose route nothing is known. */
    public static final BackendPath UNKNOWN = new BackendPath(false, Integer.MAX_VALUE);
}
