package carousel.service.maglev.internal;

import carousel.api.cmap.Icmap;
import carousel.api.cpg.Cpg;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maintenance.Maintenance;
import carousel.api.process.ThreadPools;
import carousel.api.quorum.Quorum;
import carousel.api.sam.Sam;
import carousel.api.service.ClusterService;
import carousel.service.maglev.internal.balancer.firewall.ForwardWatch;
import carousel.service.maglev.internal.balancer.nat.NatPlane;
import carousel.service.maglev.internal.balancer.plane.TunPlane;
import carousel.service.maglev.internal.common.control.MaglevService;
import carousel.service.maglev.internal.common.reconcile.Installer;
import carousel.service.maglev.internal.common.reconcile.NetworkEvents;
import carousel.service.maglev.internal.common.reconcile.RouteAnnouncer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/**
 * Registers the load balancer's service and its TUN and NAT data planes, and connects the service to cmap, CPG, quorum, SAM and all data
 * planes.
 */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = MaglevComponent.class, immediate = true)
@Capability(namespace = ClusterService.NAMESPACE, attribute = "name=maglev")
public final class MaglevComponent {
    /** The TUN plane can handle every packet, so it ranks below all other planes. */
    private static final int TUN_RANKING = -100;

    private static final long STOP_TIMEOUT_SECONDS = 30;

    /** The timeout for one run of {@code maglev.hook}, the program that announces and withdraws routes. */
    private static final Duration HOOK_TIMEOUT = Duration.ofSeconds(10);

    private final ExecutorService thread = thread("maglev-tables");
    private final ExecutorService hookThread = thread("maglev-hook");
    private final Installer installer =
            new Installer(thread, new RouteAnnouncer(hookThread, System::nanoTime, HOOK_TIMEOUT));
    private final MaglevService service = new MaglevService(installer, ThreadPools.shared());
    private final NetworkEvents events = new NetworkEvents(installer::requestReconcile);
    private final TunPlane tun = new TunPlane(System::nanoTime);
    private final NatPlane nat = new NatPlane(installer::usesSnat, System::nanoTime);
    private final ServiceRegistration<ClusterService> registration;
    private final ServiceRegistration<Runnable> startHook;
    private final ServiceRegistration<Runnable> applicationHook;
    private final ServiceRegistration<ServiceReport.Source> problems;
    private final ServiceRegistration<?> keyVeto;
    private final ServiceRegistration<DataPlane> plane;
    private final ServiceRegistration<DataPlane> natPlane;

    /** They spare the supervisor from polling the floating addresses. */
    @Reference(target = "(carousel.maglev.on-change=true)", policy = ReferencePolicy.DYNAMIC)
    private volatile List<Runnable> changeHooks = List.of();

    @Activate
    public MaglevComponent(BundleContext bundle) {
        installer.addStep(events);
        installer.setFirewall(new ForwardWatch(tun::inject, tun::isLocal, System::nanoTime));
        plane = bundle.registerService(
                DataPlane.class, tun, FrameworkUtil.asDictionary(Map.of(Constants.SERVICE_RANKING, TUN_RANKING)));
        natPlane = bundle.registerService(DataPlane.class, nat, null);
        startHook = bundle.registerService(
                Runnable.class,
                service::prepareApplicationStart,
                FrameworkUtil.asDictionary(Map.of("carousel.sam.before-start", true)));
        applicationHook = bundle.registerService(
                Runnable.class,
                service.ownerRequirements()::applicationsChanged,
                FrameworkUtil.asDictionary(Map.of("carousel.sam.on-change", true)));
        service.onFloatingChange(() -> changeHooks.forEach(Runnable::run));
        problems = bundle.registerService(
                ServiceReport.Source.class, _ -> service.fileProblems().thenApply(ServiceReport::of), null);
        BiFunction<String, String, Optional<String>> veto = service::vetoOfKey;
        keyVeto = bundle.registerService(
                BiFunction.class.getName(), veto, FrameworkUtil.asDictionary(Map.of("carousel.cmap.veto", true)));
        registration = bundle.registerService(ClusterService.class, service, null);
    }

    private static ExecutorService thread(String name) {
        return ThreadPools.single(name);
    }

    /** Withdraws the virtual addresses' routes and stops forwarding; see {@link Installer#stop}. */
    @Deactivate
    void deactivate() throws InterruptedException {
        registration.unregister();
        startHook.unregister();
        applicationHook.unregister();
        problems.unregister();
        keyVeto.unregister();
        installer.stop();
        thread.shutdown();
        if (!thread.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            thread.shutdownNow();
        }
        events.close();
        hookThread.shutdownNow();
        natPlane.unregister();
        plane.unregister();
        tun.close();
    }

    Installer installer() {
        return installer;
    }

    MaglevService service() {
        return service;
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE)
    void bindPlane(DataPlane plane, Map<String, Object> properties) {
        int ranking = properties.get(Constants.SERVICE_RANKING) instanceof Integer number ? number : 0;
        long id = properties.get(Constants.SERVICE_ID) instanceof Long number ? number : 0;
        installer.add(plane, ranking, id);
    }

    void unbindPlane(DataPlane plane) {
        installer.remove(plane);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindMap(Icmap map) {
        service.bindMap(map);
    }

    void unbindMap(Icmap map) {
        service.unbindMap(map);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindCpg(Cpg cpg) {
        service.bindCpg(cpg);
    }

    void unbindCpg(Cpg cpg) {
        service.unbindCpg(cpg);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindQuorum(Quorum quorum) {
        service.bindQuorum(quorum);
    }

    void unbindQuorum(Quorum quorum) {
        service.unbindQuorum(quorum);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindSam(Sam sam) {
        service.bindSam(sam);
    }

    void unbindSam(Sam sam) {
        service.unbindSam(sam);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindFloatingMaintenance(Maintenance maintenance) {
        service.ownerRequirements().bind(maintenance);
    }

    void unbindFloatingMaintenance(Maintenance maintenance) {
        service.ownerRequirements().unbind(maintenance);
    }
}
