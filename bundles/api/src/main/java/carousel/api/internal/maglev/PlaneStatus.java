package carousel.api.internal.maglev;

import java.net.InetAddress;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The condition of a data plane after {@link DataPlane#reconcile}.
 *
 * @param devices the network devices on which the plane runs
 * @param forwarded the virtual addresses whose packets the plane receives
 * @param blocked the virtual addresses that no plane of this node can forward, for example because IP forwarding is
 *     off. {@code problems} gives the reasons
 * @param problems the unmet preconditions. Each is a message for the user with the cause and the remedy
 * @param outlivesNode whether the plane would keep forwarding if the node stopped now
 */
public record PlaneStatus(
        List<String> devices,
        Set<InetAddress> forwarded,
        Set<InetAddress> blocked,
        List<String> problems,
        boolean outlivesNode) {
    /** The status of a plane that has nothing to do. */
    public static final PlaneStatus IDLE = new PlaneStatus(List.of(), Set.of(), Set.of(), List.of(), false);

    /** Copies the collections. */
    public PlaneStatus {
        devices = List.copyOf(devices);
        forwarded = Set.copyOf(forwarded);
        blocked = Set.copyOf(blocked);
        problems = List.copyOf(problems);
    }

    /** Returns the status of a plane that forwards nothing because of this problem. */
    public static PlaneStatus failed(String problem) {
        return new PlaneStatus(List.of(), Set.of(), Set.of(), List.of(problem), false);
    }

    /** Returns the addresses that at least one of a node's planes forwards, and that none of them reports as blocked. */
    public static Set<InetAddress> forwardable(Collection<PlaneStatus> planes) {
        Set<InetAddress> addresses = new HashSet<>();
        planes.forEach(plane -> addresses.addAll(plane.forwarded));
        planes.forEach(plane -> addresses.removeAll(plane.blocked));
        return addresses;
    }
}
