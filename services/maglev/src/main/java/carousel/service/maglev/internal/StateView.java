package carousel.service.maglev.internal;

import carousel.api.config.AddressText;
import carousel.api.maglev.Backend;
import carousel.api.maglev.BalancerStatus;
import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.PlaneStatus;
import carousel.api.maglev.Pool;
import carousel.api.maglev.VirtualAddress;
import carousel.service.maglev.internal.control.MaglevService.Report;
import carousel.service.maglev.internal.floating.FloatingStatus.Role;
import carousel.service.maglev.internal.reconcile.AddressReadiness;
import carousel.service.maglev.internal.reconcile.HealthFinding;
import carousel.service.maglev.internal.reconcile.NodeCondition;
import carousel.service.maglev.internal.reconcile.Problem;
import carousel.service.maglev.internal.reconcile.RouteAnnouncer.Announcement;
import carousel.text.Printable;
import carousel.text.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats this node's problems and data planes, the virtual addresses and the backends. */
final class StateView {
    private final NodeCondition condition;
    private final AddressReadiness readiness;
    private final ForwardingState state;
    private final Report report;
    private final VirtualServices services;
    private final Map<String, Long> counters;

    StateView(NodeCondition condition, Report report, Map<String, Long> counters) {
        this.condition = condition;
        this.report = report;
        this.counters = counters;
        readiness = condition.readiness();
        state = readiness.state();
        services = new VirtualServices(condition, report);
    }

    String text() {
        StringBuilder text = new StringBuilder("epoch " + state.epoch() + "\n");
        if (state.addresses().isEmpty() && report.floating().isEmpty()) {
            text.append(
                    "This node does not forward packets: it has no maglev.tunnel.ID key, or no virtual address is configured.\n");
        }
        hostProblems(condition, report)
                .forEach(
                        problem -> text.append(Printable.of(problem.toString())).append('\n'));
        configurationProblem(report).forEach(problem -> text.append(problem).append('\n'));
        if (!report.floating().isEmpty()) {
            text.append('\n').append(FloatingView.table(report.floating()));
            if (state.addresses().isEmpty() && state.pools().isEmpty()) {
                return text.toString();
            }
            text.append('\n');
        }
        return text + "\n" + addressTable() + "\n\n" + backendTable() + "\n\n" + planeTable();
    }

    private TextTable addressTable() {
        TextTable addresses = new TextTable("ADDRESS", "PORT", "PROTOCOL", "NAME", "POOL", "PACKETS", "THIS NODE");
        for (VirtualAddress address : state.addresses()) {
            addresses.row(
                    AddressText.of(address.address()),
                    address.port() == 0 ? "any" : address.port(),
                    protocol(address),
                    address.name(),
                    address.pool(),
                    counters.getOrDefault("vip." + address.name() + ".packets", 0L),
                    level(address)
                            + announcement(address).map(known -> ", " + known).orElse(""));
        }
        return addresses;
    }

    private String level(VirtualAddress service) {
        return text(
                services.isFiltered(service)
                        ? readiness.firewall(service.address())
                        : services.readiness(service).level());
    }

    private TextTable backendTable() {
        TextTable backends = new TextTable("POOL", "BACKEND", "STATE", "SLOTS", "ENCAP", "OWN CHECK");
        for (Pool pool : new TreeMap<>(state.pools()).values()) {
            int[] slots = slots(pool);
            for (int i = 0; i < slots.length; i++) {
                Backend backend = pool.backends().get(i);
                String failure = readiness
                        .finding(pool, backend)
                        .filter(finding -> !finding.isAlive() || !finding.isRun())
                        .map(finding -> ": " + finding.detail())
                        .orElse("");
                backends.row(
                        pool.name(),
                        backend.name(),
                        stateOf(pool, backend),
                        slots[i],
                        encapsulation(backend),
                        ownCheck(pool, backend) + failure);
            }
        }
        return backends;
    }

    private TextTable planeTable() {
        TextTable planes = new TextTable("PLANE", "CONDITION", "DEVICES");
        condition
                .planes()
                .forEach((name, plane) -> planes.row(name, condition(plane), String.join(", ", plane.devices())));
        return planes;
    }

    private static String condition(PlaneStatus plane) {
        if (!plane.blocked().containsAll(plane.forwarded())) {
            return plane.outlivesNode() ? "forwarding, persistent" : "forwarding";
        }
        return plane.problems().isEmpty() ? "idle" : "failed";
    }

    private Optional<String> announcement(VirtualAddress address) {
        return Optional.ofNullable(condition.announcements().get(address.address()))
                .map(known -> known == Announcement.UNKNOWN ? "route unknown" : text(known));
    }

    private String ownCheck(Pool pool, Backend backend) {
        return readiness
                .finding(pool, backend)
                .map(finding -> !finding.isRun() ? "unknown" : finding.isAlive() ? "alive" : "dead")
                .orElse(readiness.isChecked(pool) ? "pending" : "none");
    }

    private static String protocol(VirtualAddress address) {
        return switch (address.protocol()) {
            case 0 -> "any";
            case 6 -> "tcp";
            case 17 -> "udp";
            case 132 -> "sctp";
            default -> Integer.toString(address.protocol());
        };
    }

    private static int[] slots(Pool pool) {
        int[] slots = new int[pool.backends().size()];
        for (int slot = 0; slot < pool.table().size(); slot++) {
            slots[pool.table().backend(slot)]++;
        }
        return slots;
    }

    private String stateOf(Pool pool, Backend backend) {
        Integer step = report.steps().get(pool.name() + "/" + backend.name());
        if (backend.state() == Backend.State.DRAINING
                && condition.standbyBackends().contains(backend.address().getHostAddress())) {
            return "draining (standby)";
        }
        return text(backend.state()) + (step == null ? "" : ", " + step + "0 %");
    }

    static String text(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static String encapsulation(Backend backend) {
        return backend.encapsulation().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static Stream<Problem> configurationProblem(Report report) {
        return report.problem().isEmpty()
                ? Stream.empty()
                : Stream.of(new Problem("Configuration not applied", report.problem()));
    }

    /** Returns all problems of the balancer. {@code condition} is null before the first pass. */
    static List<Problem> problems(@Nullable NodeCondition condition, Report report) {
        return Stream.concat(configurationProblem(report), hostProblems(condition, report))
                .toList();
    }

    private static Stream<Problem> hostProblems(@Nullable NodeCondition condition, Report report) {
        boolean mayOwnAddress = report.floating().stream().anyMatch(floating -> floating.role() != Role.EXCLUDED);
        return Stream.concat(
                condition == null ? Stream.empty() : condition.problems().stream(),
                report.stalls().problems(mayOwnAddress).stream());
    }

    BalancerStatus status() {
        return new BalancerStatus(
                problems(condition, report).stream().map(Problem::toString).toList(),
                state.addresses().stream().map(this::serviceStatus).toList(),
                new TreeMap<>(state.pools())
                        .values().stream().flatMap(this::memberStatuses).toList(),
                report.floating().stream().map(FloatingView::status).toList());
    }

    private BalancerStatus.Service serviceStatus(VirtualAddress address) {
        return new BalancerStatus.Service(
                address.name(),
                AddressText.of(address.address()),
                protocol(address),
                address.port(),
                address.pool(),
                services.isReady(address),
                counters.getOrDefault("vip." + address.name() + ".packets", 0L));
    }

    private Stream<BalancerStatus.PoolMember> memberStatuses(Pool pool) {
        int[] slots = slots(pool);
        FlowView flows = new FlowView(state, counters);
        return IntStream.range(0, slots.length).mapToObj(index -> {
            Backend backend = pool.backends().get(index);
            String key = pool.name() + "/" + backend.name();
            return new BalancerStatus.PoolMember(
                    pool.name(),
                    backend.name(),
                    AddressText.of(backend.address()),
                    text(backend.state()),
                    report.adminStates().getOrDefault(key, "up"),
                    report.weights().getOrDefault(key, 0),
                    (double) slots[index] / Math.max(1, pool.table().size()),
                    ownCheck(pool, backend),
                    readiness.finding(pool, backend).map(HealthFinding::detail).orElse(""),
                    flows.count(pool, backend, "active_flows"),
                    flows.count(pool, backend, "bytes"));
        });
    }

    Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("epoch", state.epoch());
        json.put("problem", report.problem());
        putCondition(json);
        List<Object> addresses = new ArrayList<>();
        for (VirtualAddress address : state.addresses()) {
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("name", address.name());
            one.put("addr", AddressText.of(address.address()));
            one.put("proto", protocol(address));
            one.put("port", address.port());
            one.put("pool", address.pool());
            AddressReadiness.Status status = services.readiness(address);
            one.put("readiness", level(address));
            one.put("reason", services.isFiltered(address) ? "The host's firewall drops packets." : status.reason());
            Announcement announcement = condition.announcements().get(address.address());
            one.put("announcement", announcement == null ? "none" : text(announcement));
            addresses.add(one);
        }
        json.put("vips", addresses);
        List<Object> backends = new ArrayList<>();
        for (Pool pool : new TreeMap<>(state.pools()).values()) {
            int[] slots = slots(pool);
            for (int i = 0; i < slots.length; i++) {
                Backend backend = pool.backends().get(i);
                Map<String, Object> one = new LinkedHashMap<>();
                one.put("pool", pool.name());
                one.put("name", backend.name());
                one.put("addr", AddressText.of(backend.address()));
                one.put("state", text(backend.state()));
                one.put("step", report.steps().getOrDefault(pool.name() + "/" + backend.name(), 10));
                one.put("slots", slots[i]);
                one.put("encap", encapsulation(backend));
                one.put("own_check", ownCheck(pool, backend));
                one.put(
                        "own_check_detail",
                        readiness
                                .finding(pool, backend)
                                .map(HealthFinding::detail)
                                .orElse(""));
                backends.add(one);
            }
        }
        json.put("backends", backends);
        json.put("floating", report.floating().stream().map(FloatingView::json).toList());
        return json;
    }

    private void putCondition(Map<String, Object> json) {
        Map<String, String> planeProblems = new TreeMap<>();
        List<Object> planes = new ArrayList<>();
        condition.planes().forEach((name, plane) -> {
            if (!plane.problems().isEmpty()) {
                planeProblems.put(name, String.join(" ", plane.problems()));
            }
            planes.add(new TreeMap<>(Map.of("plane", name, "condition", condition(plane), "devices", plane.devices())));
        });
        json.put("planes", planeProblems);
        json.put("data_planes", planes);
        json.put(
                "problems",
                hostProblems(condition, report)
                        .map(problem -> new TreeMap<>(Map.of("subject", problem.subject(), "text", problem.message())))
                        .toList());
    }
}
