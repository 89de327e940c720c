package carousel.service.maglev.internal.balancer.nat;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.balancer.nat.Netfilter.Connection;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The usable backends of each translated virtual address, for finding the tracked connections that lead to none. */
final class Destinations {
    /** A protocol or port of 0 matches any. */
    private record Service(InetAddress address, int protocol, int port) {}

    private record Target(InetAddress address, int port) {}

    private final Map<Service, Set<Target>> targets = new HashMap<>();

    void add(VirtualAddress address, List<Backend> backends) {
        targets.put(
                new Service(address.address(), address.protocol(), address.port()),
                backends.stream()
                        .map(backend -> new Target(backend.address(), backend.port()))
                        .collect(Collectors.toSet()));
    }

    /**
     * Returns whether a tracked connection leads to no usable backend. The kernel would keep it as long as packets
     * arrive. This includes connections that began while the rules were missing.
     */
    boolean isStale(Connection connection) {
        // As in the rules, a specific protocol and port come first.
        for (int protocol : new int[] {connection.protocol(), 0}) {
            for (int port : new int[] {connection.port(), 0}) {
                Set<Target> usable = targets.get(new Service(connection.address(), protocol, port));
                if (usable != null) {
                    return !usable.contains(new Target(connection.target(), connection.targetPort()))
                            && !usable.contains(new Target(connection.target(), 0));
                }
            }
        }
        return false;
    }

    /** Returns whether every connection that was usable with the earlier destinations still is. */
    boolean keepsConnectionsOf(Destinations earlier) {
        return targets.keySet().equals(earlier.targets.keySet())
                && targets.entrySet().stream()
                        .allMatch(now -> now.getValue().containsAll(earlier.targets.get(now.getKey())));
    }
}
