package carousel.service.maglev.internal.balancer.plane;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.PlaneStatus;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.common.host.HostNetwork;
import carousel.service.maglev.internal.common.host.HostNetwork.Address;
import carousel.service.maglev.internal.common.host.HostNetwork.Link;
import carousel.service.maglev.internal.common.host.Netlink;
import carousel.service.maglev.internal.common.host.Netlink.Kind;
import carousel.service.maglev.internal.common.host.NetlinkMessage;
import carousel.service.maglev.internal.common.host.Routes;
import carousel.service.maglev.internal.common.host.Routes.Route;
import carousel.service.maglev.internal.common.host.Sysctl;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One pass that makes the kernel route the virtual addresses and tunnel addresses to the TUN device. It compares with
 * the kernel and remembers nothing. A problem with one address does not affect the others.
 */
final class HostSetup {
    private static final int DEVICE_MTU_BYTES = 65_535;

    private final Netlink netlink;
    private final HostNetwork host;
    private final ForwardingState state;
    private final MarkFilter filter;
    private final List<Service> services;
    private final Consumer<String> changes;
    private final String name;
    private final Obstacles obstacles = new Obstacles();

    /** {@code changes} receives a description of each thing that had to be set. */
    HostSetup(Netlink netlink, HostNetwork host, ForwardingState state, MarkFilter filter, Consumer<String> changes) {
        this.netlink = netlink;
        this.host = host;
        this.state = state;
        this.filter = filter;
        this.changes = changes;
        services = Service.of(state);
        name = state.settings().device();
    }

    /**
     * Repairs the host's settings and reports what can be forwarded.
     *
     * @param isNewState whether the device may have routes that are no longer wanted
     * @throws IOException if the device cannot be used at all
     */
    PlaneStatus apply(BackendRoutes backends, DirectSockets direct, boolean isNewState) throws IOException {
        Set<InetAddress> addresses = new LinkedHashSet<>();
        services.forEach(service -> addresses.add(service.address()));
        Set<InetAddress> routed = new LinkedHashSet<>(addresses);
        Stream.of(state.settings().tunnel4(), state.settings().tunnel6())
                .filter(Objects::nonNull)
                .forEach(routed::add);

        int device = raiseDevice(routed.stream().anyMatch(Inet6Address.class::isInstance));
        holdAddresses(backends, device);
        setRoutes(routed, device, isNewState);
        new Preconditions(host, state.settings(), backends, direct, obstacles).check(services);
        return obstacles.status(name, addresses);
    }

    /** Brings the device up, and returns its index. */
    private int raiseDevice(boolean needsV6) throws IOException {
        Link link = host.link(name);
        if (link == null) {
            throw new IOException("The TUN device " + name + " was removed immediately after its creation.");
        }
        if (!link.isUp() || link.mtuBytes() != DEVICE_MTU_BYTES) {
            try {
                netlink.change(new NetlinkMessage(Kind.LINK, 0)
                        .setInt(HostNetwork.LINK_INDEX, link.index())
                        .setInt(HostNetwork.LINK_FLAGS, HostNetwork.UP)
                        .setInt(HostNetwork.LINK_CHANGED_FLAGS, HostNetwork.UP)
                        .with(HostNetwork.LINK_MTU, DEVICE_MTU_BYTES));
            } catch (Netlink.RejectedException e) {
                throw new IOException(
                        "Cannot bring up the TUN device " + name + " (" + e.getMessage()
                                + "). Run the node as root or with CAP_NET_ADMIN.",
                        e);
            }
            changes.accept("the state and MTU of " + name);
        }
        // The administrator must enable forwarding on the ingress interfaces.
        Sysctl.v4(name, "forwarding").ensure(1, changes);
        if (needsV6) {
            new Sysctl("ipv6/conf/" + name + "/disable_ipv6").ensure(0, changes);
            new Sysctl("ipv6/conf/" + name + "/forwarding").ensure(1, changes);
        }
        return link.index();
    }

    /** Holds the addresses that have a backend on this host, and reports those that the host has for another reason. */
    private void holdAddresses(BackendRoutes backends, int device) {
        LocalBackends local = new LocalBackends(netlink, host, name, changes);
        Map<String, Boolean> hasLocal = new HashMap<>();
        Set<InetAddress> held = new HashSet<>();
        for (Service service : services) {
            Pool pool = service.pool();
            if (hasLocal.computeIfAbsent(
                    pool.name(), key -> pool.backends().stream().anyMatch(backends::isLocal))) {
                held.add(service.address());
            }
        }
        Set<InetAddress> open = state.addresses().stream()
                .filter(VirtualAddress::otherPortsLocal)
                .map(VirtualAddress::address)
                .collect(Collectors.toSet());
        List<VirtualAddress> shared = state.addresses().stream()
                .filter(address -> open.contains(address.address())
                        && !state.poolOf(address).isTranslated())
                .toList();
        for (Service service : services) {
            InetAddress address = service.address();
            for (Address own : open.contains(address) ? List.<Address>of() : host.find(address)) {
                boolean isOnLoopback = own.link() == HostNetwork.LOOPBACK;
                if (!local.isOwn(own) && !(isOnLoopback && held.contains(address))) {
                    Link link = host.link(own.link());
                    obstacles.block(
                            address,
                            "The virtual address " + AddressText.of(address) + " is also an address of this host, on "
                                    + (link == null ? "an interface" : link.name())
                                    + ", so its packets are not balanced. Remove it there. To use this host as a"
                                    + " backend, add the host's own address to the pool.");
                }
            }
        }
        // An address on a real interface may be one that the host needs, so its packets are not diverted.
        held.removeIf(address ->
                obstacles.isBlocked(address) && host.find(address).stream().noneMatch(local::isOwn));
        try {
            filter.ensure(state, held, changes); // first, so that a new address is never open
        } catch (IOException e) {
            obstacles.report("Cannot update the filter that keeps clients from the other ports of a virtual address"
                    + " with a backend on this host. " + e.getMessage());
        }
        try {
            local.hold(held, shared, device);
        } catch (IOException e) {
            String message = "Cannot set up this host as a backend (" + e.getMessage()
                    + "). It needs CAP_NET_ADMIN and a kernel with policy routing (CONFIG_IP_MULTIPLE_TABLES).";
            obstacles.report(message);
            held.forEach(address -> obstacles.block(address, message));
            shared.forEach(service -> obstacles.block(service.address(), message));
        }
    }

    private void setRoutes(Set<InetAddress> wanted, int device, boolean isNewState) throws IOException {
        Routes routes = new Routes(netlink);
        Set<InetAddress> elsewhere = new LinkedHashSet<>();
        for (InetAddress address : wanted) {
            if (!leadsTo(routes, address, device)) {
                elsewhere.add(address);
            }
        }
        if (elsewhere.isEmpty() && !isNewState) {
            return; // listing the routes is slow on a host with a large routing table
        }
        Set<Route> current = new LinkedHashSet<>(routes.list(Routes.MAIN_TABLE, device));
        for (Route route : current) {
            if (!wanted.contains(route.address())) {
                delete(routes, route);
            }
        }
        for (InetAddress address : elsewhere) {
            Route route = new Route(address, Routes.MAIN_TABLE, device);
            String text = AddressText.of(address);
            try {
                if (!current.contains(route)) {
                    routes.put(route);
                    changes.accept("the route to " + text);
                }
                if (host.find(address).isEmpty() && !isRouted(routes, address, device)) {
                    obstacles.block(
                            address,
                            "Another route or rule for " + text + " takes precedence over the route to " + name
                                    + ". Find it with \"ip route get " + text + "\" and remove it.");
                }
            } catch (Netlink.RejectedException e) {
                obstacles.block(
                        address,
                        "Cannot route " + text + " to " + name + " (" + e.getMessage()
                                + "). Check that the host supports this address family.");
            }
        }
    }

    /** Returns whether the address leads to the device now, or has become local since the snapshot of the host. */
    private boolean isRouted(Routes routes, InetAddress address, int device) throws IOException {
        return leadsTo(routes, address, device)
                || !HostNetwork.read(netlink).find(address).isEmpty();
    }

    private static boolean leadsTo(Routes routes, InetAddress address, int device) throws IOException {
        List<Routes.Hop> hops = routes.lookup(address).hops();
        return hops.size() == 1 && hops.get(0).link() == device;
    }

    private static void delete(Routes routes, Route route) throws IOException {
        try {
            routes.delete(route);
        } catch (Netlink.RejectedException e) {
            // Another process has just deleted the route, or has added it in a form that this plane does not use.
        }
    }
}
