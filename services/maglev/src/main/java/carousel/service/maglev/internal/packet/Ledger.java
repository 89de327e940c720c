package carousel.service.maglev.internal.packet;

import carousel.api.maglev.DropReason;
import java.util.HashMap;
import java.util.Map;

/** The registry of counters by name. Counters persist when a new forwarding state is installed. */
final class Ledger {
    final Tally<DropReason> drops = new Tally<>(DropReason.class);

    private final Map<String, Tally<ServiceCount>> services = new HashMap<>();
    private final Map<String, Tally<DropReason>> serviceDrops = new HashMap<>();
    private final Map<String, Tally<TargetCount>> targets = new HashMap<>();

    /** By counter name prefix. */
    private final Map<String, Traffic> traffic = new HashMap<>();

    Traffic serviceTraffic(String name) {
        return traffic.computeIfAbsent("vip." + name + ".", key -> new Traffic());
    }

    Traffic targetTraffic(String pool, String name) {
        return traffic.computeIfAbsent("backend." + pool + "." + name + ".", key -> new Traffic());
    }

    Tally<ServiceCount> service(String name) {
        return services.computeIfAbsent(name, key -> new Tally<>(ServiceCount.class));
    }

    Tally<DropReason> serviceDrops(String name) {
        return serviceDrops.computeIfAbsent(name, key -> new Tally<>(DropReason.class));
    }

    Tally<TargetCount> target(String pool, String name) {
        return targets.computeIfAbsent(pool + "." + name, key -> new Tally<>(TargetCount.class));
    }

    void report(Map<String, Long> to) {
        drops.report("drop.", to);
        traffic.forEach((prefix, counted) -> counted.report(prefix, to));
        services.forEach((name, tally) -> tally.report("vip." + name + ".", to));
        serviceDrops.forEach((name, tally) -> tally.report("vip." + name + ".drop.", to));
        targets.forEach((name, tally) -> tally.report("backend." + name + ".", to));
    }
}
