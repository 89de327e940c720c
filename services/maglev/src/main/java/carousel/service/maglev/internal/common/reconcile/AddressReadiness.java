package carousel.service.maglev.internal.common.reconcile;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.PlaneStatus;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.balancer.firewall.Evidence;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import carousel.service.maglev.internal.common.health.Check;
import carousel.service.maglev.internal.common.health.Probe;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides for each virtual address whether this node can forward its packets now. Immutable. */
public final class AddressReadiness {
    /** Whether this node can forward an address, from worst to best. */
    public enum Level {
        BLOCKED,
        /** This node's first health checks are still running. */
        PENDING,
        READY
    }

    /**
     * The readiness of one address.
     *
     * @param reason why the address is not ready, with the remedy; otherwise empty
     */
    public record Status(Level level, String reason) {
        public static final Status READY = new Status(Level.READY, "");

        public static Status blocked(String reason) {
            return new Status(Level.BLOCKED, reason);
        }
    }

    private static final Status NO_BACKEND = Status.blocked("No backend is up. Repair or enable a backend.");

    private static final Status ONLY_DRAINING =
            Status.blocked("No backend is up, and only the flows of draining backends continue. Enable a backend.");

    private final ForwardingState state;
    private final MaglevSettings configuration;
    private final Map<String, HealthFinding> findings;
    private final Map<InetAddress, Evidence> firewall;

    /** The addresses that need the plane tun, which does not receive their packets. */
    private final Set<InetAddress> withoutTun;

    private final Map<InetAddress, Status> addresses = new LinkedHashMap<>();

    /** The addresses that a plane could forward, but that have no backend on any balancer. */
    private final Set<InetAddress> withoutBackend = new HashSet<>();

    private final Set<InetAddress> withLocalPorts;

    AddressReadiness(
            ForwardingState state,
            MaglevSettings configuration,
            Map<String, HealthFinding> findings,
            Collection<PlaneStatus> planes) {
        this(state, configuration, findings, planes, Map.of(), Set.of());
    }

    AddressReadiness(
            ForwardingState state,
            MaglevSettings configuration,
            Map<String, HealthFinding> findings,
            Collection<PlaneStatus> planes,
            Map<InetAddress, Evidence> firewall,
            Set<InetAddress> withoutTun) {
        this.withoutTun = withoutTun;
        this.firewall = firewall;
        this.state = state;
        this.configuration = configuration;
        this.findings = findings;
        withLocalPorts = configuration.addresses().stream()
                .filter(VirtualAddress::otherPortsLocal)
                .map(VirtualAddress::address)
                .collect(Collectors.toSet());
        Set<InetAddress> forwardable = PlaneStatus.forwardable(planes);
        Map<InetAddress, List<Pool>> pools = new LinkedHashMap<>();
        Map<InetAddress, List<Pool>> draining = new HashMap<>();
        for (VirtualAddress address : state.addresses()) {
            List<Pool> ofAddress = pools.computeIfAbsent(address.address(), key -> new ArrayList<>());
            servingPool(state.poolOf(address)).ifPresent(ofAddress::add);
            if (isDraining(state.poolOf(address))) {
                draining.computeIfAbsent(address.address(), key -> new ArrayList<>())
                        .add(state.poolOf(address));
            }
        }
        Map<String, Status> byPool = new HashMap<>();
        pools.forEach((address, serving) -> addresses.put(
                address,
                forwardable.contains(address)
                        ? worst(serving.isEmpty() ? draining.getOrDefault(address, List.of()) : serving, byPool)
                        : Status.blocked("No data plane can forward it. Fix the problems of the data planes.")));
        pools.forEach((address, serving) -> {
            if (forwardable.contains(address) && serving.isEmpty() && !draining.containsKey(address)) {
                withoutBackend.add(address);
            }
        });
    }

    /** Returns the pool or fallback pool that gets new flows, according to all balancers. */
    private Optional<Pool> servingPool(Pool pool) {
        if (pool.table().size() > 0) {
            return Optional.of(pool);
        }
        return Optional.ofNullable(pool.fallback())
                .map(state.pools()::get)
                .filter(fallback -> fallback.table().size() > 0);
    }

    /** Returns whether a pool takes no new flows, but still needs the address for those of a draining backend. */
    private static boolean isDraining(Pool pool) {
        return pool.table().size() == 0
                && pool.backends().stream().anyMatch(backend -> backend.state() == Backend.State.DRAINING);
    }

    /**
     * Combines the pools behind the ports of one address. A pool that is down for all balancers is not among them,
     * because no other node could do better. A pool that only this node cannot reach blocks the address.
     */
    private Status worst(List<Pool> serving, Map<String, Status> byPool) {
        return serving.stream()
                .map(pool -> byPool.computeIfAbsent(pool.name(), name -> of(pool)))
                .min(Comparator.comparing(Status::level))
                .orElse(NO_BACKEND);
    }

    private Status of(Pool pool) {
        if (checkOf(pool) == null) {
            return Status.READY;
        }
        boolean isPending = false;
        String example = "";
        Backend.State needed = isDraining(pool) ? Backend.State.DRAINING : Backend.State.UP;
        for (Backend backend : pool.backends()) {
            if (backend.state() == needed) {
                Optional<HealthFinding> finding = finding(pool, backend);
                if (finding.isEmpty()) {
                    isPending = true;
                } else if (finding.get().isAlive()) {
                    return Status.READY;
                } else if (example.isEmpty()) {
                    example = AddressText.of(backend.address()) + ": "
                            + finding.get().detail();
                }
            }
        }
        return isPending
                ? new Status(Level.PENDING, "The first health checks of pool " + pool.name() + " are running.")
                : Status.blocked("This node reaches no backend of pool " + pool.name() + " (" + example
                        + "). Check the network between this node and the backends.");
    }

    private @Nullable Check checkOf(Pool pool) {
        PoolSettings settings = configuration.pools().get(pool.name());
        return settings == null ? null : settings.check();
    }

    /** Returns whether the pool has a health check. */
    public boolean isChecked(Pool pool) {
        return checkOf(pool) != null;
    }

    /** Returns this node's own verdict on a backend, unless the backend has no check or no result yet. */
    public Optional<HealthFinding> finding(Pool pool, Backend backend) {
        return Optional.ofNullable(checkOf(pool)).map(check -> findings.get(Probe.name(check, backend.address())));
    }

    /** Returns the readiness of an address. An address that this node does not balance is blocked. */
    public Status of(InetAddress address) {
        return addresses.getOrDefault(address, Status.blocked("This node does not balance the address."));
    }

    /** Returns the readiness of one port. Unlike that of its address, it is blocked if its pool takes no new flows. */
    public Status of(VirtualAddress service) {
        Status status = of(service.address());
        Pool pool = state.poolOf(service);
        if (status.level() == Level.BLOCKED || servingPool(pool).isPresent()) {
            return status;
        }
        return isDraining(pool) ? ONLY_DRAINING : NO_BACKEND;
    }

    /** Returns what suggests that the firewall drops the packets of an address that is otherwise ready. */
    public Evidence firewall(InetAddress address) {
        return of(address).level() == Level.READY ? firewall.getOrDefault(address, Evidence.NONE) : Evidence.NONE;
    }

    /**
     * Returns whether this node should own an address only if no other node can. The evidence against a firewall can be
     * wrong, so it must never leave an address without an owner. Neither must a failure of the balancer, if the host
     * serves other ports of the address, or a failure of the plane tun, if another plane forwards most packets.
     */
    public boolean isLastResort(InetAddress address) {
        return firewall(address) != Evidence.NONE || servesOnlyOtherPorts(address) || lacksTun(address);
    }

    private boolean lacksTun(InetAddress address) {
        return withoutTun.contains(address) && of(address).level() != Level.BLOCKED;
    }

    /** Returns whether this node can own a floating address. It differs from {@link #of} as {@link #isLastResort} says. */
    public Status forOwner(InetAddress address) {
        return servesOnlyOtherPorts(address) ? Status.READY : of(address);
    }

    /**
     * Returns whether this node could own the address of a singleton that does not run here. A pool that is down for all
     * balancers does not count, because the singleton may be its backend.
     */
    public Level forSpare(InetAddress address) {
        return withoutBackend.contains(address)
                ? Level.READY
                : forOwner(address).level();
    }

    private boolean servesOnlyOtherPorts(InetAddress address) {
        return of(address).level() == Level.BLOCKED && addresses.containsKey(address) && hasLocalPorts(address);
    }

    /** Returns whether the configuration leaves the other ports of an address to the host. */
    public boolean hasLocalPorts(InetAddress address) {
        return withLocalPorts.contains(address);
    }

    /** Returns the readiness of all addresses that this node balances. */
    public Map<InetAddress, Status> addresses() {
        return Collections.unmodifiableMap(addresses);
    }

    /** Returns the blocked addresses, and the pools whose checks cannot run or prove the clients' path. */
    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        addresses.forEach((address, status) -> {
            if (status.level() == Level.BLOCKED) {
                problems.add(new Problem(AddressText.of(address), "Not served by this node. " + status.reason()));
            } else if (lacksTun(address)) {
                problems.add(
                        new Problem(
                                AddressText.of(address),
                                "Without the plane tun, ICMP errors and fragments are lost, so this"
                                        + " node owns a floating address only if no other node can. Fix the problems of that plane."));
            }
        });
        for (VirtualAddress service : state.addresses()) {
            if (!of(service).equals(of(service.address()))) {
                problems.add(new Problem(
                        "vip " + service.name(), "Not served. " + of(service).reason()));
            }
        }
        for (String name : configuration.pools().keySet()) {
            Optional.ofNullable(state.pools().get(name))
                    .flatMap(this::unprovenPath)
                    .ifPresent(problems::add);
            Optional.ofNullable(state.pools().get(name)).flatMap(this::notRun).ifPresent(problems::add);
        }
        return problems;
    }

    private Optional<Problem> unprovenPath(Pool pool) {
        return pool.backends().stream()
                .flatMap(backend -> finding(pool, backend).stream())
                .filter(finding -> finding.isRun()
                        && finding.isAlive()
                        && !finding.detail().isEmpty())
                .findFirst()
                .map(finding -> new Problem(
                        "pool " + pool.name(),
                        "The health check cannot prove the clients' path (" + finding.detail()
                                + "). Fix that, or set the check's key via to backend."));
    }

    private Optional<Problem> notRun(Pool pool) {
        return pool.backends().stream()
                .flatMap(backend -> finding(pool, backend).stream())
                .filter(finding -> !finding.isRun())
                .findFirst()
                .map(finding -> new Problem(
                        "pool " + pool.name(),
                        "This node cannot run the health check (" + finding.detail()
                                + "). The other nodes' results decide, or else the last ones stay. Fix the cause."));
    }

    /** Returns the state that the data planes have. */
    public ForwardingState state() {
        return state;
    }

    public MaglevSettings configuration() {
        return configuration;
    }

    /** Returns this node's own health check results, by probe name. */
    public Map<String, HealthFinding> findings() {
        return findings;
    }
}
