package carousel.service.maglev.internal;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maglev.BalancerStatus.AdminState;
import carousel.api.internal.maglev.BalancerStatus.OwnCheck;
import carousel.api.internal.maglev.BalancerStatus.Role;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.PlaneStatus;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.common.agreement.StateAgreement;
import carousel.service.maglev.internal.common.control.MaglevService.Report;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness;
import carousel.service.maglev.internal.common.reconcile.HealthFinding;
import carousel.service.maglev.internal.common.reconcile.NodeCondition;
import carousel.service.maglev.internal.common.reconcile.Problem;
import carousel.service.maglev.internal.common.reconcile.RouteAnnouncer.Announcement;
import carousel.text.Printable;
import carousel.text.TextTable;
import java.util.ArrayList;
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
                        text(ownCheck(pool, backend)) + failure);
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

    private OwnCheck ownCheck(Pool pool, Backend backend) {
        return readiness
                .finding(pool, backend)
                .map(finding ->
                        !finding.isRun() ? OwnCheck.UNKNOWN : finding.isAlive() ? OwnCheck.ALIVE : OwnCheck.DEAD)
                .orElse(readiness.isChecked(pool) ? OwnCheck.PENDING : OwnCheck.NONE);
    }

    private String ownCheckDetail(Pool pool, Backend backend) {
        return readiness.finding(pool, backend).map(HealthFinding::detail).orElse("");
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
            FlowView.Counts counts = flows.of(pool, backend);
            return new BalancerStatus.PoolMember(
                    pool.name(),
                    backend.name(),
                    AddressText.of(backend.address()),
                    backend.state(),
                    report.adminStates().getOrDefault(key, AdminState.UP),
                    report.weights().getOrDefault(key, 0),
                    (double) slots[index] / Math.max(1, pool.table().size()),
                    ownCheck(pool, backend),
                    ownCheckDetail(pool, backend),
                    counts.activeFlows(),
                    counts.bytes());
        });
    }

    /** {@code planes} has the problems of the data planes, by name. */
    record StateJson(
            long epoch,
            String problem,
            Map<String, String> planes,
            List<PlaneJson> dataPlanes,
            List<ProblemJson> problems,
            List<AddressJson> vips,
            List<BackendJson> backends,
            List<FloatingView.FloatingJson> floating) {}

    record PlaneJson(String condition, List<String> devices, String plane) {}

    record ProblemJson(String subject, String text) {}

    record AddressJson(
            String name,
            String addr,
            String proto,
            int port,
            String pool,
            String readiness,
            String reason,
            String announcement) {}

    record BackendJson(
            String pool,
            String name,
            String addr,
            Backend.State state,
            int step,
            int slots,
            String encap,
            OwnCheck ownCheck,
            String ownCheckDetail) {}

    StateJson json() {
        Map<String, String> planeProblems = new TreeMap<>();
        List<PlaneJson> planes = new ArrayList<>();
        condition.planes().forEach((name, plane) -> {
            if (!plane.problems().isEmpty()) {
                planeProblems.put(name, String.join(" ", plane.problems()));
            }
            planes.add(new PlaneJson(condition(plane), plane.devices(), name));
        });
        return new StateJson(
                state.epoch(),
                report.problem(),
                planeProblems,
                planes,
                hostProblems(condition, report)
                        .map(problem -> new ProblemJson(problem.subject(), problem.message()))
                        .toList(),
                state.addresses().stream().map(this::json).toList(),
                new TreeMap<>(state.pools())
                        .values().stream().flatMap(this::json).toList(),
                report.floating().stream().map(FloatingView::json).toList());
    }

    private AddressJson json(VirtualAddress address) {
        Announcement announcement = condition.announcements().get(address.address());
        return new AddressJson(
                address.name(),
                AddressText.of(address.address()),
                protocol(address),
                address.port(),
                address.pool(),
                level(address),
                services.isFiltered(address)
                        ? "The host's firewall drops packets."
                        : services.readiness(address).reason(),
                announcement == null ? "none" : text(announcement));
    }

    private Stream<BackendJson> json(Pool pool) {
        int[] slots = slots(pool);
        return IntStream.range(0, slots.length).mapToObj(index -> {
            Backend backend = pool.backends().get(index);
            return new BackendJson(
                    pool.name(),
                    backend.name(),
                    AddressText.of(backend.address()),
                    backend.state(),
                    report.steps().getOrDefault(pool.name() + "/" + backend.name(), StateAgreement.STEPS),
                    slots[index],
                    encapsulation(backend),
                    ownCheck(pool, backend),
                    ownCheckDetail(pool, backend));
        });
    }
}
