package carousel.cluster.internal.net;

import carousel.api.internal.config.AddressText;
import carousel.cluster.internal.store.ClusterException;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/** Finds and checks the addresses of this machine. */
public final class LocalAddresses {
    private LocalAddresses() {}

    /** Returns the local addresses that a literal or a host name stands for. Fails if there is none. */
    public static List<InetAddress> resolve(String address) throws ClusterException {
        try {
            List<InetAddress> local = Arrays.stream(InetAddress.getAllByName(address))
                    .filter(LocalAddresses::isLocal)
                    .toList();
            if (local.isEmpty()) {
                throw new ClusterException(address + " is not an address of this machine.");
            }
            return local;
        } catch (UnknownHostException e) {
            throw new ClusterException("Cannot resolve \"" + address + "\".");
        }
    }

    /** Returns whether each literal or host name stands for an address of this machine. */
    public static boolean areLocal(Collection<String> addresses) {
        try {
            for (String address : addresses) {
                resolve(address);
            }
            return true;
        } catch (ClusterException e) {
            return false;
        }
    }

    public static boolean isLocal(InetAddress address) {
        try {
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    /** Returns the only address of this machine, or else the only one on the interface of the default route. */
    public static String choose() throws ClusterException {
        try {
            List<NetworkInterface> all = Collections.list(NetworkInterface.getNetworkInterfaces());
            List<String> routes = Files.readAllLines(Path.of("/proc/net/route"));
            List<String> preferred = usable(all.stream()
                    .filter(device ->
                            routes.stream().anyMatch(route -> route.startsWith(device.getName() + "\t00000000\t")))
                    .toList());
            List<String> candidates = preferred.size() == 1 ? preferred : usable(all);
            if (candidates.size() != 1) {
                throw new ClusterException("Choose this node's address with --address. This machine has "
                        + (candidates.isEmpty()
                                ? "only loopback and link-local addresses"
                                : String.join(", ", candidates))
                        + ".");
            }
            return candidates.get(0);
        } catch (IOException e) {
            throw new ClusterException("Cannot list this machine's addresses (" + e.getMessage() + "). Use --address.");
        }
    }

    /** Returns the routable IPv4 addresses, or the IPv6 addresses if there are none. */
    private static List<String> usable(List<NetworkInterface> devices) throws IOException {
        List<InetAddress> addresses = new ArrayList<>();
        for (NetworkInterface device : devices) {
            for (InetAddress address : Collections.list(device.getInetAddresses())) {
                if (device.isUp() && !address.isLoopbackAddress() && !address.isLinkLocalAddress()) {
                    addresses.add(InetAddress.getByAddress(address.getAddress())); // This drops the IPv6 scope.
                }
            }
        }
        boolean hasIpv4 = addresses.stream().anyMatch(Inet4Address.class::isInstance);
        return addresses.stream()
                .filter(address -> !hasIpv4 || address instanceof Inet4Address)
                .map(AddressText::of)
                .toList();
    }
}
