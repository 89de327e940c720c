package carousel.service.maglev.internal;

import static carousel.api.internal.diagnosis.Problem.Severity.CRITICAL;
import static carousel.api.internal.diagnosis.Problem.Severity.WARNING;

import carousel.api.internal.NodeReferences;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.config.AddressText;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.BalancerStatus.AdminState;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.common.config.InactiveSections;
import carousel.service.maglev.internal.common.config.MaglevSettings.BackendSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import carousel.service.maglev.internal.common.config.MapKeys;
import carousel.service.maglev.internal.common.control.MaglevService.Report;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness;
import carousel.service.maglev.internal.common.reconcile.NodeCondition;
import carousel.service.maglev.internal.floating.FloatingStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds one report of the balancer's problems and offers for the cluster's status. It does no I/O. Not thread-safe. */
final class ReportBuilder {
    private final ServiceReport.Query query;
    private final Predicate<String> isOrdinaryApplication;
    private final List<Problem> own = new ArrayList<>();
    private final List<Problem> shared = new ArrayList<>();
    private final List<ServiceOffer> offers = new ArrayList<>();
    private final Set<String> served = new LinkedHashSet<>();
    private final Set<String> unserved = new LinkedHashSet<>();

    /** @param isOrdinaryApplication accepts the names of the applications that run on each node */
    ReportBuilder(ServiceReport.Query query, Predicate<String> isOrdinaryApplication) {
        this.query = query;
        this.isOrdinaryApplication = isOrdinaryApplication;
    }

    /** Returns the report. {@code condition} is null before the first pass. */
    ServiceReport build(@Nullable NodeCondition condition, Report report) {
        StateView.problems(condition, report)
                .forEach(problem -> own.add(new Problem(
                        problem.severity(), "load_balancer", problem.subject(), "Load balancer: " + problem, "")));
        Set<String> activeSections = new HashSet<>();
        if (condition != null) {
            for (FloatingStatus floating : report.floating()) {
                activeSections.add(floating.name());
                addFloating(floating);
            }
            addVirtualAddresses(new VirtualServices(condition, report));
            addPools(condition.readiness());
        }
        InactiveSections.of(query.keys(), query.localId(), activeSections)
                .awaited()
                .forEach(this::addInactive);
        shared.addAll(NodeReferences.problems(MapKeys.PREFIX, query));
        return new ServiceReport(
                List.copyOf(own),
                List.copyOf(shared),
                List.copyOf(offers),
                List.copyOf(served),
                List.copyOf(unserved),
                List.of());
    }

    private void addFloating(FloatingStatus floating) {
        String application = floating.application();
        // The address of a singleton is one of that singleton's requirements, and no service of its own.
        if (application.isEmpty() || isOrdinaryApplication.test(application)) {
            floating.offer().ifPresent(offers::add);
        }
        if (floating.owner().isEmpty() && !query.maintenance().disabled().contains(application)) {
            shared.add(new Problem(
                    query.maintenance().frozen().contains(application) ? WARNING : CRITICAL,
                    "floating_down",
                    floating.name(),
                    "Floating address " + floating.name() + " (" + String.join(", ", FloatingView.addresses(floating))
                            + ") has no owner.",
                    application.isEmpty()
                            ? "\"carousel maglev\" on each node shows why that node does not take it."
                            : "It needs a node that runs application " + application + " and can serve it."));
        }
    }

    private void addInactive(String name) {
        own.add(new Problem(
                WARNING,
                "floating_inactive",
                name,
                "Floating address " + name + " is configured, but the load balancer has not set it up.",
                "If this lasts, check \"carousel maglev\" and the node's log."));
    }

    private void addVirtualAddresses(VirtualServices services) {
        for (VirtualAddress service : services.condition().readiness().state().addresses()) {
            if (!services.isExcluded(service)) {
                offers.add(services.offer(service));
                (services.isReady(service) ? served : unserved).add(AddressText.of(service.address()));
            }
        }
    }

    private void addPools(AddressReadiness readiness) {
        Set<String> used =
                readiness.state().addresses().stream().map(VirtualAddress::pool).collect(Collectors.toSet());
        for (Pool pool : new TreeMap<>(readiness.state().pools()).values()) {
            if (used.contains(pool.name())
                    && pool.backends().stream().noneMatch(backend -> backend.state() == Backend.State.UP)) {
                shared.add(new Problem(
                        CRITICAL,
                        "pool_down",
                        pool.name(),
                        "Pool " + pool.name() + " has no backend that accepts new flows.",
                        "Repair or enable a backend."));
            }
            Set<String> disabled =
                    disabledBackends(readiness.configuration().pools().get(pool.name()));
            for (Backend backend : pool.backends()) {
                if (backend.state() == Backend.State.DOWN && !disabled.contains(backend.name())) {
                    addBackend(readiness, pool, backend);
                }
            }
        }
    }

    private static Set<String> disabledBackends(@Nullable PoolSettings pool) {
        return pool == null
                ? Set.of()
                : pool.backends().stream()
                        .filter(backend -> backend.adminState() == AdminState.DISABLED)
                        .map(BackendSettings::name)
                        .collect(Collectors.toSet());
    }

    private void addBackend(AddressReadiness readiness, Pool pool, Backend backend) {
        String detail = readiness
                .finding(pool, backend)
                .filter(finding -> finding.isRun() && !finding.isAlive())
                .map(finding -> " (" + finding.detail() + ")")
                .orElse("");
        shared.add(new Problem(
                WARNING,
                "backend_down",
                pool.name() + "/" + backend.name(),
                "Backend " + backend.name() + " of pool " + pool.name() + " is down" + detail + ".",
                "Repair the backend, or disable it with \"carousel maglev\"."));
    }
}
