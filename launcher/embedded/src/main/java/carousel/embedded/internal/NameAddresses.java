package carousel.embedded.internal;

import carousel.api.internal.os.JvmResolver;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/**
 * The addresses of a member's name. A name that also has another machine's address belongs to a service, and each
 * machine behind it would take itself for that member.
 *
 * @param local the addresses of this machine
 * @param foreign the others. If there are local ones, only their IP version counts, because many hosts have a record for
 *     a version that they do not use
 */
public record NameAddresses(List<InetAddress> local, List<InetAddress> foreign) {
    public static final String ADVICE = "Each instance needs a name of its own. On Kubernetes, run a StatefulSet with a"
            + " headless service, and pass that service and the initial number of pods to NodeBuilder.discover, or set"
            + " carousel.discovery.service and carousel.discovery.initial-size.";

    /** Resolves a name or an address literal. Blocks. Both lists are empty if the name does not resolve. */
    public static NameAddresses of(String name) {
        List<InetAddress> local = new ArrayList<>();
        List<InetAddress> foreign = new ArrayList<>();
        try {
            for (InetAddress address : JvmResolver.addresses(name)) {
                boolean isLocal = address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
                (isLocal ? local : foreign).add(address);
            }
        } catch (UnknownHostException | SocketException e) {
            return new NameAddresses(List.of(), List.of());
        }
        if (!local.isEmpty()) {
            foreign.removeIf(address -> !local.get(0).getClass().isInstance(address));
        }
        return new NameAddresses(List.copyOf(local), List.copyOf(foreign));
    }

    /** Returns whether the name belongs to this machine and to another one. */
    public boolean isShared() {
        return !local.isEmpty() && !foreign.isEmpty();
    }

    /** Explains why a node cannot be the member with this name. */
    public String describe(String name) {
        return "The member's name " + name + (local.isEmpty() ? "" : " also") + " resolves to "
                + foreign.stream().map(InetAddress::getHostAddress).toList()
                + ", so other machines could act as the same member and grant the same locks. " + ADVICE;
    }
}
