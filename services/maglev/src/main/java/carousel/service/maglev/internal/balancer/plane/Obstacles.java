package carousel.service.maglev.internal.balancer.plane;

import carousel.api.internal.maglev.PlaneStatus;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the problems that one reconciliation finds. A message that is reported several times is kept once. */
final class Obstacles {
    private final Set<String> problems = new LinkedHashSet<>();
    private final Set<InetAddress> blocked = new HashSet<>();

    /** Records a problem that affects only some packets. */
    void report(String message) {
        problems.add(message);
    }

    /** Records a problem because of which an address cannot be forwarded. */
    void block(InetAddress address, String message) {
        report(message);
        blocked.add(address);
    }

    boolean isBlocked(InetAddress address) {
        return blocked.contains(address);
    }

    PlaneStatus status(String device, Set<InetAddress> addresses) {
        Set<InetAddress> forwarded = new HashSet<>(addresses);
        forwarded.removeAll(blocked);
        Set<InetAddress> blockedAddresses = new HashSet<>(addresses);
        blockedAddresses.retainAll(blocked);
        return new PlaneStatus(List.of(device), forwarded, blockedAddresses, List.copyOf(problems), false);
    }
}
