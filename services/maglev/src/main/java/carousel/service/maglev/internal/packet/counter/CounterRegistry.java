package carousel.service.maglev.internal.packet.counter;

import carousel.api.maglev.DropReason;
import java.util.HashMap;
import java.util.Map;

/** The registry of counters by name. Counters persist when a new forwarding state is installed. */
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

    public void report(Map<String, Long> to) {
        drops.report("drop.", to);
        traffic.forEach((prefix, counted) -> counted.report(prefix, to));
        services.forEach((name, tally) -> tally.report("vip." + name + ".", to));
        serviceDrops.forEach((name, tally) -> tally.report("vip." + name + ".drop.", to));
        targets.forEach((name, tally) -> tally.report("backend." + name + ".", to));
    }
}
