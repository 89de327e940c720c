package carousel.service.quorum.internal;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.service.LoopCalls;
import carousel.api.process.ThreadPools;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumDevice;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.QuorumTrack;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.quorum.VotequorumListener;
import carousel.api.service.ClusterService;
import carousel.api.totem.LeaseListener;
import carousel.common.listeners.OrderedListeners;
import carousel.common.log.Futures;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;

/**
 * Publishes the {@link Quorum} (id 3) and {@link Votequorum} (id 5) services, and notifies the listeners that are
 * registered as OSGi services.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {Quorum.class, Votequorum.class},
        immediate = true)
@Capability(namespace = ClusterService.NAMESPACE, attribute = "name=quorum")
@Capability(namespace = ClusterService.NAMESPACE, attribute = "name=votequorum")
public final class QuorumComponent implements Quorum, Votequorum {
    private static final String CANCEL_WAIT_FOR_ALL = "quorum.cancel_wait_for_all";
    private static final Logger LOG = SubsystemLog.of("VOTEQ");
    private static final CmapValue OFF = CmapValue.unsigned8(0);

    private final QuorumService quorum;
    private final VotequorumKeys keys = new VotequorumKeys();
    private final VotequorumService votequorum;
    private final VotequorumCalls calls;
    private final Map<Icmap, CmapTrack> cancelKeys = new ConcurrentHashMap<>();

    private List<ServiceRegistration<ClusterService>> registrations = List.of();

    @Activate
    public QuorumComponent(BundleContext bundle) {
        this(ThreadPools.shared());
        registrations = services().stream()
                .map(service -> bundle.registerService(ClusterService.class, service, null))
                .toList();
    }

    /**
     * Creates the component outside OSGi. The caller attaches its {@link #services} to a node.
     *
     * @param callbacks calls listeners and completes futures
     */
    public QuorumComponent(Executor callbacks) {
        quorum = new QuorumService(callbacks);
        OrderedListeners<VotequorumListener> listeners = new OrderedListeners<>(callbacks, SubsystemLog.of("QUORUM"));
        LoopCalls loopCalls = new LoopCalls(callbacks, VotequorumCalls.NOT_RUNNING);
        votequorum = new VotequorumService(
                loopCalls,
                listeners,
                quorum,
                keys,
                node -> new TrackingFile(node.control().stateDirectory(), TrackingFile::runOnNewThread));
        calls = new VotequorumCalls(loopCalls, votequorum, listeners);
    }

    /** Returns the cluster services votequorum (5) and quorum (3). */
    public List<ClusterService> services() {
        return List.of(votequorum, quorum);
    }

    /** Detaches the services from the node. Listeners are notified that the node is no longer quorate. */
    @Deactivate
    void deactivate() {
        registrations.forEach(ServiceRegistration::unregister);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindIcmap(Icmap map) {
        keys.bind(map);
        // The common pool may reorder these events. That is harmless, because each one only cancels wait_for_all and
        // resets the key.
        CmapTrack track = map.track(
                CANCEL_WAIT_FOR_ALL,
                Set.of(CmapEvent.Kind.ADD, CmapEvent.Kind.MODIFY),
                ThreadPools.shared(),
                event -> cancelKeySet(map, event));
        cancelKeys.put(map, track);
    }

    void unbindIcmap(Icmap map) {
        keys.unbind(map);
        CmapTrack track = cancelKeys.remove(map);
        if (track != null) {
            track.close();
        }
    }

    private void cancelKeySet(Icmap map, CmapEvent event) {
        if (event.newValue() instanceof CmapValue.IntegerValue value && value.number() == 1) {
            map.set(CANCEL_WAIT_FOR_ALL, OFF);
            Futures.logFailure(
                    calls.cancelWaitForAll().exceptionally(failure -> {
                        LOG.warn("{} had no effect: {}", CANCEL_WAIT_FOR_ALL, failure.getMessage());
                        return null;
                    }),
                    LOG,
                    "Cancelling wait_for_all");
        }
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE)
    void bindQuorumListener(QuorumListener listener) {
        quorum.addListener(listener);
    }

    void unbindQuorumListener(QuorumListener listener) {
        quorum.removeListener(listener);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE)
    void bindVotequorumListener(VotequorumListener listener) {
        calls.addListener(listener);
    }

    void unbindVotequorumListener(VotequorumListener listener) {
        calls.removeListener(listener);
    }

    // ---- Quorum

    @Override
    public QuorumState state() {
        return quorum.state();
    }

    @Override
    public CompletableFuture<QuorumState> settledState() {
        return quorum.settledState();
    }

    @Override
    public QuorumTrack track(QuorumListener listener) {
        quorum.addListener(listener);
        return () -> quorum.removeListener(listener);
    }

    @Override
    public QuorumTrack trackLease(LeaseListener listener) {
        quorum.lease().addListener(listener);
        return () -> quorum.lease().removeListener(listener);
    }

    // ---- Votequorum

    @Override
    public CompletableFuture<VotequorumInfo> info(int nodeId) {
        return calls.info(nodeId);
    }

    @Override
    public CompletableFuture<List<NodeVotes>> nodes() {
        return calls.nodes();
    }

    @Override
    public CompletableFuture<Void> setExpectedVotes(long expectedVotes) {
        return calls.setExpectedVotes(expectedVotes);
    }

    @Override
    public CompletableFuture<Void> setVotes(int nodeId, long votes) {
        return calls.setVotes(nodeId, votes);
    }

    @Override
    public CompletableFuture<Void> cancelWaitForAll() {
        return calls.cancelWaitForAll();
    }

    @Override
    public CompletableFuture<byte[]> extraInformation(int nodeId) {
        return calls.extraInformation(nodeId);
    }

    @Override
    public CompletableFuture<Void> setExtraInformation(byte[] information) {
        return calls.setExtraInformation(information);
    }

    @Override
    public CompletableFuture<Void> setDeviceExtraInformation(byte[] information) {
        return calls.setDeviceExtraInformation(information);
    }

    @Override
    public QuorumDevice device() {
        return calls;
    }

    @Override
    public QuorumTrack track(VotequorumListener listener) {
        calls.addListener(listener);
        return () -> calls.removeListener(listener);
    }
}
