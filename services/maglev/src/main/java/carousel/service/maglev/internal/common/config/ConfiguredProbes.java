package carousel.service.maglev.internal.common.config;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.ForwardingState.Port;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.common.config.MaglevSettings.BackendSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import carousel.service.maglev.internal.common.health.Check;
import carousel.service.maglev.internal.common.health.Probe;
import carousel.service.maglev.internal.common.health.ServicePath;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Derives the probes that a node runs from the configuration. */
public final class ConfiguredProbes {
    private ConfiguredProbes() {}

    public static Collection<Probe> of(MaglevSettings configuration, int nodeId) {
        Map<String, List<VirtualAddress>> byPool =
                configuration.addresses().stream().collect(Collectors.groupingBy(VirtualAddress::pool));
        Map<String, Probe> probes = new TreeMap<>();
        Map<String, Set<ServicePath>> paths = new HashMap<>();
        for (PoolSettings pool : configuration.pools().values()) {
            Check check = pool.check();
            if (check == null) {
                continue;
            }
            Optional<VirtualAddress> address = addressToCheck(byPool.getOrDefault(pool.name(), List.of()), check);
            for (BackendSettings backend : pool.backends()) {
                String name = Probe.name(check, backend.address());
                probes.putIfAbsent(name, new Probe(name, check, backend.address(), List.of()));
                // With NAT, the backend's own address is the real path.
                if (address.isPresent() && backend.encapsulation() != Encapsulation.NAT) {
                    paths.computeIfAbsent(name, _ -> new LinkedHashSet<>())
                            .add(path(configuration, nodeId, address.get(), backend));
                }
            }
        }
        probes.replaceAll((name, probe) ->
                new Probe(name, probe.check(), probe.address(), List.copyOf(paths.getOrDefault(name, Set.of()))));
        configuration.floating().forEach(floating -> floating.probes().forEach(own -> probes.put(own.name(), own)));
        return probes.values();
    }

    /** Returns the TCP and UDP ports that the checks with {@code via: vip} reach by direct routing. */
    public static List<Port> checkedPorts(MaglevSettings configuration) {
        Map<String, List<VirtualAddress>> byPool =
                configuration.addresses().stream().collect(Collectors.groupingBy(VirtualAddress::pool));
        List<Port> ports = new ArrayList<>();
        for (PoolSettings pool : configuration.pools().values()) {
            Check check = pool.check();
            if (check == null
                    || check.via() != Check.Via.VIP
                    || pool.backends().stream().noneMatch(backend -> backend.encapsulation() == Encapsulation.DIRECT)) {
                continue;
            }
            for (int protocol : new int[] {Protocol.TCP, Protocol.UDP}) {
                if (check.isServedBy(protocol, check.port())) {
                    addressToCheck(byPool.getOrDefault(pool.name(), List.of()), check)
                            .ifPresent(address -> ports.add(new Port(address.address(), protocol, check.port())));
                }
            }
        }
        return ports;
    }

    /** Returns the names of the probes that the nodes vote on. */
    public static Set<String> namesOfBackends(MaglevSettings configuration) {
        Set<String> names = new HashSet<>();
        for (PoolSettings pool : configuration.pools().values()) {
            Check check = pool.check();
            if (check != null) {
                pool.backends().forEach(backend -> names.add(Probe.name(check, backend.address())));
            }
        }
        return names;
    }

    static Probe ofFloating(String floating, Check check, InetAddress address) {
        return new Probe(
                Probe.FLOATING_PREFIX + floating + "/" + Probe.name(check, address), check, address, List.of());
    }

    /**
     * Selects the pool's virtual address that the check names, or else the first one that serves the check's port, or
     * else the first one. Checking all of them would take the pool down when an address is added before the backends
     * have it.
     */
    private static Optional<VirtualAddress> addressToCheck(List<VirtualAddress> own, Check check) {
        return own.stream()
                .filter(address -> address.name().equals(check.vip()))
                .findFirst()
                .or(() -> own.stream()
                        .filter(address -> check.isServedBy(address.protocol(), address.port()))
                        .findFirst())
                .or(() -> own.stream().findFirst());
    }

    private static ServicePath path(
            MaglevSettings configuration, int nodeId, VirtualAddress address, BackendSettings backend) {
        return new ServicePath(
                address.address(),
                address.protocol(),
                address.port(),
                backend.encapsulation(),
                backend.address() instanceof Inet4Address
                        ? configuration.tunnels4().get(nodeId)
                        : configuration.tunnels6().get(nodeId),
                configuration.guePort());
    }
}
