package carousel.service.maglev.internal.balancer.plane;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.Pool;
import carousel.service.maglev.internal.common.host.HostNetwork;
import carousel.service.maglev.internal.common.host.HostNetwork.Link;
import carousel.service.maglev.internal.common.host.Sysctl;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks what forwarding needs from the host and only its administrator may change. */
final class Preconditions {
    private static final String NO_FORWARDING_V6 =
            "IPv6 forwarding is off. Run \"sysctl -w net.ipv6.conf.all.forwarding=1\".";

    /** The most backends of one pool whose problems are listed. */
    private static final int MAX_LISTED = 3;

    private record PoolKey(String name, boolean isV6) {}

    private final HostNetwork host;
    private final ForwardingSettings settings;
    private final BackendRoutes routes;
    private final DirectSockets direct;
    private final Obstacles obstacles;

    /** The addresses of the real interfaces. The loopback interface can have every virtual address. */
    private final List<HostNetwork.Address> subnets;

    private final boolean forwardsV6 = Sysctl.FORWARDING_V6.read() > 0;
    private final Map<String, Boolean> forwardsV4 = new HashMap<>();

    Preconditions(
            HostNetwork host,
            ForwardingSettings settings,
            BackendRoutes routes,
            DirectSockets direct,
            Obstacles obstacles) {
        this.host = host;
        this.settings = settings;
        this.routes = routes;
        this.direct = direct;
        this.obstacles = obstacles;
        subnets = host.addresses().stream()
                .filter(own -> own.link() != HostNetwork.LOOPBACK)
                .toList();
    }

    /** Blocks each address whose packets cannot arrive, or that has backends but can reach none of them. */
    void check(List<Service> services) {
        Map<PoolKey, Optional<String>> pools = new HashMap<>();
        Set<InetAddress> served = new HashSet<>();
        Map<InetAddress, String> unserved = new HashMap<>();
        for (Service service : services) {
            InetAddress address = service.address();
            checkIngress(address);
            Pool pool = service.activePool();
            if (pool.table().size() > 0) {
                pools.computeIfAbsent(
                                new PoolKey(pool.name(), address instanceof Inet6Address),
                                key -> checkPool(pool, key.isV6()))
                        .ifPresentOrElse(problem -> unserved.put(address, problem), () -> served.add(address));
            }
        }
        unserved.keySet().removeAll(served);
        unserved.forEach(obstacles::block);
    }

    /** Checks the interfaces of the address's subnet, or all if it is in none, because any of them may get its packets. */
    private void checkIngress(InetAddress address) {
        Set<Integer> onLink = subnets.stream()
                .filter(own -> own.isOnLink(address))
                .map(HostNetwork.Address::link)
                .collect(Collectors.toSet());
        List<String> links = host.links().stream()
                .filter(link -> link.index() != HostNetwork.LOOPBACK && !link.isPort() && link.hasCarrier())
                .filter(link -> onLink.isEmpty() || onLink.contains(link.index()))
                .map(Link::name)
                .filter(name -> !name.equals(settings.device()))
                .toList();
        if (links.isEmpty()) {
            obstacles.block(
                    address,
                    "No network interface that could receive packets for " + AddressText.of(address)
                            + " is up. Check the interfaces and their cables.");
        } else if (address instanceof Inet6Address) {
            if (!forwardsV6) {
                obstacles.block(address, NO_FORWARDING_V6);
            }
        } else if (links.stream().noneMatch(this::forwardsV4)) {
            obstacles.block(
                    address,
                    "IPv4 forwarding is off on " + String.join(", ", links)
                            + ". Run \"sysctl -w net.ipv4.ip_forward=1\".");
        }
    }

    private boolean forwardsV4(String link) {
        return forwardsV4.computeIfAbsent(
                link, name -> Sysctl.v4(name, "forwarding").read() > 0);
    }

    /** Reports the backends that cannot be reached. Returns one of their problems if that applies to all that are up. */
    private Optional<String> checkPool(Pool pool, boolean isV6) {
        List<String> problems = new ArrayList<>();
        boolean isServed = false;
        for (Backend backend : pool.backends()) {
            if (Service.getsPackets(backend)) {
                String problem = problem(backend, pool, isV6);
                if (problem != null) {
                    problems.add(problem);
                }
                isServed |= problem == null && backend.state() == Backend.State.UP;
            }
        }
        problems.stream().limit(MAX_LISTED).forEach(obstacles::report);
        return isServed ? Optional.empty() : problems.stream().findFirst();
    }

    private @Nullable String problem(Backend backend, Pool pool, boolean isV6) {
        boolean isLocal = routes.isLocal(backend);
        boolean isBackendV6 = backend.address() instanceof Inet6Address;
        if (!isLocal && routes.hops(backend).isEmpty()) {
            return "This node has no working route to " + describe(backend, pool) + ". Check \"ip route get "
                    + AddressText.of(backend.address()) + "\" and the interface's link.";
        }
        if (!isLocal && backend.encapsulation().isTunnel()) {
            return tunnelProblem(isBackendV6);
        }
        if (direct.error(isV6) != null) {
            return "Cannot open the raw socket for direct routing and local backends (" + direct.error(isV6)
                    + "). Run the node as root or with CAP_NET_RAW.";
        }
        if (!isLocal && isBackendV6 != isV6) {
            return "Direct routing cannot send IPv" + (isV6 ? 6 : 4) + " packets to " + describe(backend, pool)
                    + ". Use the backend's address of that family, or a tunnel.";
        }
        if (routes.hops(backend).stream().anyMatch(hop -> hop.gateway() != null)) {
            return "Direct routing cannot reach " + describe(backend, pool)
                    + ", because it is not on a network of this node. Use a tunnel, such as encap gre.";
        }
        return null;
    }

    private @Nullable String tunnelProblem(boolean isV6) {
        InetAddress source = isV6 ? settings.tunnel6() : settings.tunnel4();
        if (source != null && !host.find(source).isEmpty()) {
            return "The tunnel address " + AddressText.of(source)
                    + " is an address of this host, so the kernel drops the packets to backends. Use another one.";
        }
        return isV6 && !forwardsV6 ? NO_FORWARDING_V6 : null;
    }

    private static String describe(Backend backend, Pool pool) {
        return "the backend " + backend.name() + " of pool " + pool.name();
    }
}
