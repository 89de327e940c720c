package carousel.service.maglev.internal.common.control;

import carousel.api.cmap.Icmap;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.cpg.Cpg;
import carousel.api.internal.NodeNames;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maglev.BalancerStatus.AdminState;
import carousel.api.internal.service.AbstractClusterService;
import carousel.api.internal.service.LocalService;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumTrack;
import carousel.api.sam.Sam;
import carousel.api.service.ServiceContext;
import carousel.api.totem.Lease;
import carousel.api.totem.LeaseListener;
import carousel.service.maglev.internal.common.agreement.AgreedState;
import carousel.service.maglev.internal.common.config.Capacity;
import carousel.service.maglev.internal.common.config.InactiveSections;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import carousel.service.maglev.internal.common.config.MapKeys;
import carousel.service.maglev.internal.common.config.SizeKeyVeto;
import carousel.service.maglev.internal.common.file.LocalSection;
import carousel.service.maglev.internal.common.file.SectionFile;
import carousel.service.maglev.internal.common.health.NetworkProber;
import carousel.service.maglev.internal.common.reconcile.Installer;
import carousel.service.maglev.internal.floating.AddressKeeper;
import carousel.service.maglev.internal.floating.BindPermission;
import carousel.service.maglev.internal.floating.Elector;
import carousel.service.maglev.internal.floating.FloatingStatus;
import carousel.service.maglev.internal.floating.OwnerRequirements;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a balancer while the node, cmap and CPG are all available. Each may be bound or unbound on any thread. The
 * service has no ring messages of its own, because the balancers communicate through a process group.
 */
public final class MaglevService extends AbstractClusterService implements LocalService, LeaseListener {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");
    private static final int SERVICE_ID = 33;
    private static final int HASH_KEY_BYTES = 16;

    private final Installer installer;
    private final Executor disk;
    private final SecureRandom random = new SecureRandom();
    private final OwnerRequirements requirements = new OwnerRequirements();
    private final AddressKeeper keeper;
    private final BindPermission bindPermission;
    private volatile @Nullable QuorumTrack quorumTrack;
    private volatile @Nullable Icmap map;
    private volatile @Nullable Cpg cpg;
    private volatile @Nullable Quorum quorum;
    private volatile @Nullable ServiceContext context;

    /** The keys of this node's corosync.conf, which are the only source of programs to run. */
    private volatile SortedMap<String, String> fileKeys = Collections.emptySortedMap();

    private volatile List<NodeConfiguration> nodelist = List.of();
    private volatile Set<Integer> standbyNodeIds = Set.of();

    // The following fields are confined to the event loop.

    private @Nullable Balancer balancer;
    private @Nullable NetworkProber prober;

    /** Supplies the flow hash key that this node proposes. Null until {@link HashKeyFile} has been read. */
    private @Nullable Supplier<String> ownHashKey;

    /** Null until its stored form has been read. */
    private @Nullable LocalSection section;

    /** {@code disk} runs file I/O, which must not block the event loop. */
    public MaglevService(Installer installer, Executor disk) {
        super(SERVICE_ID, "maglev", "carousel load balancing service");
        this.installer = installer;
        this.disk = disk;
        keeper = new AddressKeeper(
                requirements,
                this::isQuorate,
                ability -> withElector(elector -> elector.abilityChanged(ability)),
                name -> withElector(elector -> elector.claimed(name)),
                installer::requestReconcile);
        keeper.beforeTakeover(installer.drainingFlows()::takeOver);
        installer.addStep(keeper);
        bindPermission = new BindPermission(disk);
        installer.addStep(bindPermission);
    }

    /** Lets an application that starts next bind to the floating addresses. It may be called on any thread. */
    public void prepareApplicationStart() {
        bindPermission.prepareStart();
    }

    /** Runs an action on the event loop, if a balancer is running. */
    private void withElector(Consumer<Elector> action) {
        ServiceContext node = context;
        if (node != null) {
            node.loop().tryExecute(() -> {
                if (balancer != null) {
                    action.accept(balancer.elector());
                }
            });
        }
    }

    /** Returns the object that tracks the maintenance modes for the floating addresses. */
    public OwnerRequirements ownerRequirements() {
        return requirements;
    }

    /** Sets an action for each change of this node's floating addresses. It must not block. */
    public void onFloatingChange(Runnable listener) {
        keeper.onChange(listener);
    }

    public void bindSam(Sam sam) {
        requirements.bind(sam);
    }

    public void unbindSam(Sam sam) {
        requirements.unbind(sam);
    }

    /** Drains the backends on these nodes. It may be called on any thread. */
    public void setStandbyNodes(Set<Integer> nodeIds) {
        standbyNodeIds = nodeIds;
        ServiceContext node = context;
        if (node != null) {
            node.loop().tryExecute(this::drainStandbyNodes);
        }
    }

    private void drainStandbyNodes() {
        if (balancer != null) {
            balancer.setStandby(standbyNodeIds, nodelist);
        }
    }

    public void bindMap(Icmap newMap) {
        map = newMap;
        keeper.bindMap(newMap);
        restartOnLoop();
    }

    /** Removes the cmap service, unless it has already been replaced. */
    public void unbindMap(Icmap oldMap) {
        if (oldMap.equals(map)) {
            map = null;
            restartOnLoop();
        }
    }

    /** Returns why a client must not set a cmap key, or nothing. It may be called on any thread. */
    public Optional<String> vetoOfKey(String key, String value) {
        Icmap keys = map;
        return keys == null ? Optional.empty() : SizeKeyVeto.check(keys, Capacity.ofNode(), key, value);
    }

    public void bindCpg(Cpg newCpg) {
        cpg = newCpg;
        restartOnLoop();
    }

    /** Removes the CPG service, unless it has already been replaced. */
    public void unbindCpg(Cpg oldCpg) {
        if (oldCpg.equals(cpg)) {
            cpg = null;
            restartOnLoop();
        }
    }

    public void bindQuorum(Quorum newQuorum) {
        stopTrackingQuorum();
        quorum = newQuorum;
        quorumTrack = newQuorum.track(state -> withElector(Elector::refresh));
        withElector(Elector::refresh);
    }

    private void stopTrackingQuorum() {
        QuorumTrack track = quorumTrack;
        quorumTrack = null;
        if (track != null) {
            track.close();
        }
    }

    /** Removes the quorum service. Without one, configuration changes are always allowed. */
    public void unbindQuorum(Quorum oldQuorum) {
        if (oldQuorum.equals(quorum)) {
            stopTrackingQuorum();
            quorum = null;
        }
    }

    private void restartOnLoop() {
        ServiceContext node = context;
        if (node != null) {
            node.loop().tryExecute(this::restart);
        }
    }

    private void restart() {
        stopBalancer();
        ServiceContext node = context;
        Icmap keys = map;
        Cpg groups = cpg;
        Supplier<String> hashKey = ownHashKey;
        LocalSection own = section;
        if (node == null || keys == null || groups == null || hashKey == null || own == null) {
            return;
        }
        if (node.control().configuration().isWitness()) {
            return; // Keys that are set in its cmap must not reach the balancers.
        }
        try {
            prober = new NetworkProber(node.loop()::tryExecute, check -> fileKey(MapKeys.COMMAND_PREFIX + check));
        } catch (IOException e) {
            LOG.error(
                    "The load balancer is disabled, because its health checks cannot start: {}. Restart the node.",
                    e.getMessage());
            return;
        }
        keeper.setNodeId(node.nodeId());
        balancer = new Balancer(
                node.nodeId(),
                node.loop(),
                keys,
                own,
                groups,
                this::isQuorate,
                hashKey,
                installer,
                prober,
                keeper,
                Capacity.ofNode());
        Quorum votes = quorum;
        if (votes != null) {
            balancer.nodeEnteredRing(votes.state().ring().sequence());
        }
        balancer.elector().abilityChanged(keeper.ability());
        drainStandbyNodes();
    }

    private boolean isQuorate() {
        Quorum votes = quorum;
        return votes == null || !votes.state().provided() || votes.state().quorate();
    }

    private void readStateFiles(ServiceContext node, Path stateDirectory) {
        HashKeyFile file = new HashKeyFile(stateDirectory, disk);
        SectionFile sectionFile = new SectionFile(stateDirectory, disk);
        byte[] stored = sectionFile.read();
        String fresh = newHashKey();
        node.loop().tryExecute(() -> {
            if (node.equals(context)) {
                ownHashKey = () -> file.key(() -> fresh);
                ClusterConfiguration configuration = node.control().configuration();
                section = new LocalSection(configuration.clusterName(), stored, sectionFile::write, this::usePrograms);
                section.setFile(configuration.keys());
                restart();
            }
        });
    }

    /** Sets the programs to run. They run as root, so they come from corosync.conf, never from cmap or other nodes. */
    private void usePrograms(Map<String, String> keys) {
        fileKeys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
        installer.announcer().setHook(fileKey(MapKeys.HOOK));
        keeper.setCommands(fileKeys);
        requirements.configure(fileKeys);
        bindPermission.configure(fileKeys);
    }

    private String fileKey(String key) {
        return fileKeys.getOrDefault(MapKeys.PREFIX + key, "");
    }

    private String newHashKey() {
        byte[] key = new byte[HASH_KEY_BYTES];
        random.nextBytes(key);
        return HexFormat.of().formatHex(key);
    }

    private void stopBalancer() {
        Balancer running = balancer;
        balancer = null;
        if (running != null) {
            running.stop();
        }
        NetworkProber runningProber = prober;
        prober = null;
        if (runningProber != null) {
            runningProber.close();
        }
    }

    /**
     * Returns the balancer's status, which is empty if no balancer runs. The future may complete on the event loop, and
     * stays pending while that loop hangs.
     */
    public CompletableFuture<Report> report() {
        CompletableFuture<Report> result = new CompletableFuture<>();
        ServiceContext node = context;
        if (node == null || !node.loop().tryExecute(() -> result.complete(current()))) {
            result.complete(Report.EMPTY);
        }
        return result;
    }

    /** Returns the floating sections of corosync.conf other than the named ones. It may be called on any thread. */
    public InactiveSections inactiveSections(Set<String> active) {
        ServiceContext node = context;
        return node == null ? InactiveSections.NONE : InactiveSections.of(fileKeys, node.nodeId(), active);
    }

    /** Returns how the running keys differ from this node's corosync.conf. It may be called on any thread. */
    public CompletableFuture<List<Problem>> fileProblems() {
        CompletableFuture<List<Problem>> result = new CompletableFuture<>();
        Runnable query = () -> result.complete(
                balancer == null ? List.of() : balancer.fileAdoption().problems());
        ServiceContext node = context;
        if (node == null || !node.loop().tryExecute(query)) {
            result.complete(List.of());
        }
        return result;
    }

    /**
     * Changes a backend on all balancers. The result is a message for the user. The future fails with an {@link
     * IllegalArgumentException} if there is no such backend, and with an {@link IllegalStateException} if the balancers
     * cannot agree now.
     */
    public CompletableFuture<String> change(BackendChange change) {
        return onBalancer(found -> found.change(change));
    }

    /** Returns the error message for a command that finds no running balancer. It may be called on any thread. */
    public String whyInactive() {
        Icmap keys = map;
        return whyInactive(keys == null || !keys.entries(MapKeys.PREFIX).isEmpty());
    }

    static String whyInactive(boolean mayHaveKeys) {
        return mayHaveKeys
                ? "The load balancer has not started on this node. Try again, and see the log if it does not start."
                : "The load balancer is not configured: this node has no maglev.* keys.";
    }

    /** Fails as any {@link #change} would fail now. Completes on the event loop. */
    public CompletableFuture<Void> checkChange() {
        return onBalancer(found -> {
            found.requireChangeable();
            return CompletableFuture.completedFuture(null);
        });
    }

    private <T> CompletableFuture<T> onBalancer(Function<Balancer, CompletableFuture<T>> request) {
        CompletableFuture<Balancer> running = new CompletableFuture<>();
        CompletableFuture<T> result = running.thenCompose(request);
        Runnable fail = () -> running.completeExceptionally(new IllegalStateException(whyInactive()));
        Runnable start = () -> {
            if (balancer == null) {
                fail.run();
            } else {
                running.complete(balancer);
            }
        };
        ServiceContext node = context;
        if (node == null || !node.loop().tryExecute(start)) {
            fail.run();
        }
        return result;
    }

    private Report current() {
        Balancer running = balancer;
        AgreedState agreed = running == null ? null : running.agreed();
        return running == null || agreed == null
                ? Report.EMPTY
                : new Report(
                        running.problem(),
                        agreed.steps(),
                        agreed.dead(),
                        running.health().statistics(),
                        running.backendSettings(MaglevSettings.BackendSettings::weight),
                        running.backendSettings(MaglevSettings.BackendSettings::adminState),
                        running.elector().statuses(),
                        running.stalls());
    }

    /**
     * The status of the control plane.
     *
     * @param problem why the keys in the map are not in effect; empty if they are
     * @param steps the current step, out of ten, of each backend in slow start, by {@code POOL/BACKEND}
     * @param dead the names of the probes that a majority of the nodes finds dead
     * @param probes this node's health check statistics, by probe name
     * @param weights the configured weights, by {@code POOL/BACKEND}
     * @param adminStates the configured states, by {@code POOL/BACKEND}
     * @param floating the floating addresses and their owners
     */
    public record Report(
            String problem,
            Map<String, Integer> steps,
            Set<String> dead,
            Map<String, ProbeStatistics> probes,
            Map<String, Integer> weights,
            Map<String, AdminState> adminStates,
            List<FloatingStatus> floating,
            Stalls stalls) {
        static final Report EMPTY =
                new Report("", Map.of(), Set.of(), Map.of(), Map.of(), Map.of(), List.of(), Stalls.NONE);
    }

    @Override
    public void attach(ServiceContext node) {
        context = node;
        keeper.setLease(node.control().lease());
        usePrograms(node.control().configuration().keys());
        keeper.setNames(NodeNames.of(node.control().configuration()));
        nodelist = node.control().configuration().nodes();
        Path stateDirectory = node.control().stateDirectory();
        bindPermission.attach(node.nodeId(), stateDirectory);
        disk.execute(() -> readStateFiles(node, stateDirectory));
    }

    @Override
    public void configurationChanged(ReloadPlan change) {
        keeper.setNames(NodeNames.of(change.next()));
        nodelist = change.next().nodes();
        drainStandbyNodes();
    }

    @Override
    public void configurationReread(ReloadPlan change) {
        configurationChanged(change);
        if (section != null) {
            section.setFile(change.next().keys());
        }
        if (balancer != null) {
            balancer.fileRead();
        }
    }

    @Override
    public void leaseChanged(Lease lease) {
        keeper.setLease(lease);
    }

    @Override
    public void detach() {
        context = null;
        ownHashKey = null;
        section = null;
        stopBalancer();
    }
}
