package carousel.service.maglev.internal.balancer.packet.counter;

import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.VirtualAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The registry of counters by name. A counter persists as long as its address or backend is configured. */
public final class CounterRegistry {
    public final EnumCounters<DropReason> drops = new EnumCounters<>(DropReason.class);

    private final Map<String, EnumCounters<ServiceCounter>> services = new HashMap<>();
    private final Map<String, EnumCounters<DropReason>> serviceDrops = new HashMap<>();
    private final Map<String, EnumCounters<TargetCounter>> targets = new HashMap<>();

    /** The packet and byte counters, by name prefix such as {@code vip.web.}. */
    private final Map<String, TrafficCounters> traffic = new HashMap<>();

    public TrafficCounters serviceTraffic(String name) {
        return traffic.computeIfAbsent("vip." + name + ".", key -> new TrafficCounters());
    }

    public TrafficCounters targetTraffic(String pool, String name) {
        return traffic.computeIfAbsent("backend." + pool + "." + name + ".", key -> new TrafficCounters());
    }

    public EnumCounters<ServiceCounter> service(String name) {
        return services.computeIfAbsent(name, key -> new EnumCounters<>(ServiceCounter.class));
    }

    public EnumCounters<DropReason> serviceDrops(String name) {
        return serviceDrops.computeIfAbsent(name, key -> new EnumCounters<>(DropReason.class));
    }

    public EnumCounters<TargetCounter> target(String pool, String name) {
        return targets.computeIfAbsent(pool + "." + name, key -> new EnumCounters<>(TargetCounter.class));
    }

    /** Drops the counters of everything that the state lacks, which would pile up where backends come and go. */
    public void retainOnly(ForwardingState state) {
        Set<String> addresses =
                state.addresses().stream().map(VirtualAddress::name).collect(Collectors.toSet());
        Set<String> backends = Stream.concat(state.pools().values().stream(), Stream.of(state.balancers()))
                .flatMap(pool -> pool.backends().stream().map(backend -> pool.name() + "." + backend.name()))
                .collect(Collectors.toSet());
        services.keySet().retainAll(addresses);
        serviceDrops.keySet().retainAll(addresses);
        targets.keySet().retainAll(backends);
        traffic.keySet()
                .retainAll(Stream.concat(
                                addresses.stream().map(name -> "vip." + name + "."),
                                backends.stream().map(name -> "backend." + name + "."))
                        .collect(Collectors.toSet()));
    }

    public void report(Map<String, Long> to) {
        drops.report("drop.", to);
        traffic.forEach((prefix, counted) -> counted.report(prefix, to));
        services.forEach((name, tally) -> tally.report("vip." + name + ".", to));
        serviceDrops.forEach((name, tally) -> tally.report("vip." + name + ".drop.", to));
        targets.forEach((name, tally) -> tally.report("backend." + name + ".", to));
    }
}
