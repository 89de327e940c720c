package carousel.service.satellite.internal;

import carousel.api.cfg.Cfg;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.Icmap;
import carousel.api.cpg.Cpg;
import carousel.api.internal.AddressSource;
import carousel.api.internal.cpg.GroupRelay;
import carousel.api.loop.EventLoop;
import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.Votequorum;
import carousel.api.service.ClusterService;
import carousel.satellite.link.Frame;
import carousel.service.satellite.internal.move.ParentStop;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Registers the parent's service with the engine, and binds the node's services that satellites use. */
@Component(
        name = "carousel.service.satellite.internal.SatelliteComponent",
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = ParentComponent.class,
        immediate = true)
@Capability(namespace = ClusterService.NAMESPACE, attribute = "name=satellite")
public final class ParentComponent implements QuorumListener, Connections.OtherServices {
    private final EventLoop loop;
    private final SatelliteService service;
    private final ServiceRegistration<ClusterService> registration;
    private final ServiceRegistration<AddressSource> addressRegistration;
    private final ServiceRegistration<QuorumListener> listenerRegistration;
    private final ServiceRegistration<LongSupplier> stopRegistration;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Cfg cfg;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Cmap cmap;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Votequorum votequorum;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Quorum quorum;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Icmap icmap;

    @Activate
    public ParentComponent(
            BundleContext bundle, @Reference EventLoop loop, @Reference Cpg cpg, @Reference GroupRelay relay) {
        this.loop = loop;
        service = new SatelliteService(cpg, relay, this, NettyDialler::of);
        registration = bundle.registerService(ClusterService.class, service, null);
        // Declaring these in @Component would create dependency cycles with the cfg and quorum components. SCR keeps
        // the classes of the components in such a cycle after their bundles are updated.
        addressRegistration = bundle.registerService(AddressSource.class, new SatelliteAddresses(loop, service), null);
        listenerRegistration = bundle.registerService(QuorumListener.class, this, null);
        stopRegistration = bundle.registerService(
                LongSupplier.class,
                new ParentStop(loop, service::prepareStop),
                FrameworkUtil.asDictionary(Map.of("carousel.drain", true)));
    }

    @Deactivate
    void deactivate() {
        stopRegistration.unregister();
        listenerRegistration.unregister();
        addressRegistration.unregister();
        registration.unregister();
    }

    @Override
    public QuorumState quorum() {
        Quorum present = quorum;
        return present == null ? QuorumState.UNDECIDED : present.state();
    }

    @Override
    public @Nullable Cfg cfg() {
        return cfg;
    }

    @Override
    public @Nullable Cmap cmap() {
        return cmap;
    }

    @Override
    public @Nullable Icmap icmap() {
        return icmap;
    }

    @Override
    public @Nullable Votequorum votequorum() {
        return votequorum;
    }

    @Override
    public void quorumChanged(QuorumState state) {
        loop.tryExecute(() -> service.broadcast(new Frame.Quorum(state)));
    }

    @Override
    public void membershipChanged(MembershipChange change) {
        loop.tryExecute(() -> service.broadcast(new Frame.Membership(change)));
    }

    /** Returns the service. Use it only on the event loop. */
    SatelliteService service() {
        return service;
    }

    EventLoop loop() {
        return loop;
    }
}
