package carousel.service.maglev.internal;

import carousel.api.internal.BalancerDryRun;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maglev.LoadBalancer;
import carousel.api.process.ThreadPools;
import carousel.service.maglev.internal.common.control.BackendChange;
import carousel.service.maglev.internal.common.control.MaglevService;
import carousel.service.maglev.internal.common.reconcile.Installer;
import carousel.service.maglev.internal.common.reconcile.NodeCondition;
import carousel.service.maglev.internal.common.reconcile.Problem;
import carousel.service.maglev.internal.floating.FloatingStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** Provides the load balancer's state and backend changes to other bundles, such as the engine and the console. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE)
public final class LoadBalancerComponent implements LoadBalancer, BalancerDryRun, ServiceReport.Source {
    private final Installer installer;
    private final MaglevService service;

    @Activate
    public LoadBalancerComponent(@Reference MaglevComponent maglev) {
        this(maglev.installer(), maglev.service());
    }

    LoadBalancerComponent(Installer installer, MaglevService service) {
        this.installer = installer;
        this.service = service;
    }

    @Override
    public CompletableFuture<BalancerStatus> status() {
        // The report completes on the event loop, and reading a plane's counters may block.
        return service.report().thenApplyAsync(this::status, ThreadPools.shared());
    }

    private BalancerStatus status(MaglevService.Report report) {
        NodeCondition condition = installer.condition();
        BalancerStatus status = condition == null
                ? new BalancerStatus(
                        StateView.problems(null, report).stream()
                                .map(Problem::toString)
                                .toList(),
                        List.of(),
                        List.of(),
                        List.of())
                : new StateView(condition, report, installer.counters()).status();
        return withExclusions(status);
    }

    /**
     * Adds the sections of corosync.conf that exclude this node and that the balancer has not set up. The supervisor
     * must not mistake such a node for a spare that is still starting.
     */
    private BalancerStatus withExclusions(BalancerStatus status) {
        List<BalancerStatus.Floating> floating = new ArrayList<>(status.floating());
        Set<String> active =
                floating.stream().map(BalancerStatus.Floating::name).collect(Collectors.toSet());
        service.inactiveSections(active)
                .excluded()
                .forEach(section -> floating.add(FloatingView.status(FloatingStatus.excluded(section))));
        return new BalancerStatus(status.problems(), status.services(), status.backends(), List.copyOf(floating));
    }

    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        return service.report()
                .thenApply(report -> new ReportBuilder(query, service.ownerRequirements()::isOrdinary)
                        .build(installer.condition(), report));
    }

    @Override
    public CompletableFuture<Void> drain(String backend) {
        return change(BackendChange.drain(backend));
    }

    @Override
    public CompletableFuture<Void> disable(String backend) {
        return change(BackendChange.disable(backend));
    }

    @Override
    public CompletableFuture<Void> enable(String backend) {
        return change(BackendChange.enable(backend));
    }

    @Override
    public CompletableFuture<Void> setWeight(String backend, int weight) {
        try {
            return change(BackendChange.weight(backend, Integer.toString(weight)));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<Void> checkChange() {
        return service.checkChange();
    }

    /** Moves the completion off the event loop. Unlike thenRunAsync, whenCompleteAsync does that for failures too. */
    private CompletableFuture<Void> change(BackendChange change) {
        return service.change(change)
                .thenRun(() -> {})
                .whenCompleteAsync((result, failure) -> {}, ThreadPools.shared());
    }
}
