package carousel.service.maglev.internal.common.control;

import carousel.api.CorosyncException;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.Icmap;
import carousel.api.config.NodeConfiguration;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupChange;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.totem.RingId;
import carousel.common.group.RejoiningSession;
import carousel.common.log.Futures;
import carousel.service.maglev.internal.common.agreement.AgreedState;
import carousel.service.maglev.internal.common.agreement.BalancerMessages;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.ElectionMessage;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.FileReport;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.SmallNatTables;
import carousel.service.maglev.internal.common.agreement.FlowReport;
import carousel.service.maglev.internal.common.agreement.HealthResults;
import carousel.service.maglev.internal.common.agreement.PendingChanges;
import carousel.service.maglev.internal.common.agreement.PreviousRelease;
import carousel.service.maglev.internal.common.agreement.SlowStart;
import carousel.service.maglev.internal.common.agreement.SlowStartTimers;
import carousel.service.maglev.internal.common.agreement.StateAgreement;
import carousel.service.maglev.internal.common.config.Capacity;
import carousel.service.maglev.internal.common.config.ConfigurationParser;
import carousel.service.maglev.internal.common.config.InvalidConfigurationException;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import carousel.service.maglev.internal.common.config.MapKeys;
import carousel.service.maglev.internal.common.file.FileAdoption;
import carousel.service.maglev.internal.common.file.LocalSection;
import carousel.service.maglev.internal.common.health.BackendProber;
import carousel.service.maglev.internal.common.reconcile.Installer;
import carousel.service.maglev.internal.common.reconcile.StartupGate;
import carousel.service.maglev.internal.floating.Elector;
import carousel.service.maglev.internal.floating.FloatingHost;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's member of the balancer group, which it joins when the first {@code maglev.*} key appears. It proposes
 * local key changes to the group, and applies the agreed state to the map, the health checks and the data planes. Use
 * only on the event loop.
 */
final class Balancer implements InternalGroupListener, StateAgreement.Listener {
    static final String GROUP = InternalGroup.LOAD_BALANCER.groupName();

    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** Configuration keys that are set within this time of each other are proposed to the group as one change. */
    private static final long BATCH_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The number of polls between two retries of a failed data plane. */
    private static final int POLLS_PER_RETRY = 2;

    /** How long a state exchange waits for a member that cannot send its state. */
    private static final long STATE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The prefix of the keys in which the supervisor publishes the owner of each singleton. */
    private static final String SINGLETON_OWNERS = "runtime.sam.owner.";

    private final int nodeId;
    private final EventLoop loop;
    private final MapKeys keys;
    private final Cpg cpg;
    private final BooleanSupplier isQuorate;
    private final Supplier<String> ownHashKey;
    private final Installer installer;
    private final HealthMonitor health;
    private final BackendHosts hosts = new BackendHosts();
    private final DrainDelay drainDelay;
    private final Elector elector;
    private final StallWatch stalls;
    private final FileAdoption fileAdoption;
    private final SlowStartTimers slowStartTimers;
    private final StartupGate startupGate;
    private final PendingChanges pendingChanges;
    private final LoopTimer proposal;
    private final LoopTimer pollTimer;
    private final LoopTimer stateTimeout;
    private final LoopTimer stateForObservers;
    private final CmapTrack track;
    private final CmapTrack ownerTrack;
    private final AutoCloseable ringTrack;
    private final RejoiningSession session;
    private final Capacity capacity;
    private final RunningConfiguration running;
    private final PreviousRelease previousRelease = new PreviousRelease();

    private HealthResults results = HealthResults.NONE;
    private @Nullable StateAgreement agreement;
    private SortedMap<String, String> written = new TreeMap<>();
    private long writtenVersion;
    private String problem = "";
    private long pollCount;

    /** The next poll is due so many seconds after {@link #polledNanos}. */
    private int pollSeconds;

    /** The time of the last poll, rounded down to a whole second. */
    private long polledNanos;

    private long nodeRingSequence;

    /**
     * Creates a balancer, and joins the group if the map has keys.
     *
     * @param isQuorate supplies whether the configuration may be changed; called on the event loop
     * @param ownHashKey supplies 32 random hexadecimal digits, used if the cluster has no hash key yet
     */
    Balancer(
            int nodeId,
            EventLoop loop,
            Icmap map,
            LocalSection section,
            Cpg cpg,
            BooleanSupplier isQuorate,
            Supplier<String> ownHashKey,
            Installer installer,
            BackendProber prober,
            FloatingHost floatingHost,
            Capacity capacity) {
        this.capacity = capacity;
        running = new RunningConfiguration(capacity, section.keys());
        this.nodeId = nodeId;
        this.loop = loop;
        this.keys = new MapKeys(map);
        this.cpg = cpg;
        this.isQuorate = isQuorate;
        this.ownHashKey = ownHashKey;
        this.installer = installer;
        health = new HealthMonitor(nodeId, loop, prober, this::report, installer::setFindings);
        elector = new Elector(nodeId, loop, isQuorate, bid -> send(BalancerMessages.encode(bid)), floatingHost);
        stalls = new StallWatch(installer::passCount, floatingHost::passCount);
        drainDelay = new DrainDelay(loop, draining -> {
            hosts.setStandby(draining);
            updatePlacement();
        });
        fileAdoption = new FileAdoption(section, loop, isQuorate, this::send, capacity);
        pendingChanges = new PendingChanges(loop);
        slowStartTimers = new SlowStartTimers(loop, this::step);
        startupGate = new StartupGate(nodeId, loop, installer);
        proposal = loop.newTimer(this::propose);
        pollTimer = loop.newTimer(this::poll);
        stateTimeout = loop.newTimer(this::settle);
        stateForObservers = loop.newTimer(this::sendStateToObservers);
        session = new RejoiningSession(this, RejoiningSession.Scheduler.on(loop), LOG);
        installer.drainingFlows().connect(loop::nanoTime, report -> {
            ByteBuffer message = BalancerMessages.encode(report);
            loop.tryExecute(() -> send(message));
        });
        track = map.trackAll(
                MapKeys.PREFIX, EnumSet.allOf(CmapEvent.Kind.class), loop, event -> proposal.start(BATCH_DELAY_NANOS));
        ownerTrack = map.trackAll(
                SINGLETON_OWNERS, EnumSet.allOf(CmapEvent.Kind.class), loop, event -> installer.requestReconcile());
        ringTrack = cpg.trackRing(loop, (ring, members) -> nodeEnteredRing(ring.sequence()));
        if (!keys.read().isEmpty()) {
            join();
        }
    }

    /** Records a ring of the node. A new balancer needs the current ring, because the group reports only later ones. */
    void nodeEnteredRing(long sequence) {
        nodeRingSequence = sequence;
        if (agreement != null) {
            agreement.nodeEnteredRing(sequence);
        }
    }

    /** Joins the group for the first time. A rejoin keeps the agreed state and the health check results. */
    private void join() {
        agreement = createAgreement();
        agreement.nodeEnteredRing(nodeRingSequence);
        fileAdoption.attach(agreement);
        session.join(listener -> cpg.join(JoinRequest.of(GROUP).onLoop(loop), listener));
        schedulePoll();
    }

    private StateAgreement createAgreement() {
        written = keys.read();
        SortedMap<String, String> own = fileAdoption.initialKeys(written);
        own.computeIfAbsent(MapKeys.HASH_KEY, key -> ownHashKey.get());
        try {
            return new StateAgreement(nodeId, own, loop::nanoTime, this::send, this);
        } catch (InvalidConfigurationException e) {
            reportProblem(e.reason());
        }
        written = new TreeMap<>();
        try {
            return new StateAgreement(nodeId, written, loop::nanoTime, this::send, this);
        } catch (InvalidConfigurationException impossible) {
            throw new IllegalStateException("The empty maglev configuration was unexpectedly rejected.", impossible);
        }
    }

    private void send(ByteBuffer message) {
        Futures.logFailureAtDebug(session.multicast(message), LOG, "Sending a message to the other balancers");
    }

    /** Sends a message if the ring accepts it now. Closing the session would discard a queued one. */
    private void sendBeforeClose(ByteBuffer message) {
        CpgSession current = session.current();
        try {
            var _ = current != null && current.offer(message);
        } catch (CorosyncException e) {
            LOG.debug("Cannot send a last message to the other balancers", e);
        }
    }

    @Override
    public void delivered(GroupMember sender, ByteBuffer message) {
        if (agreement == null) {
            return;
        }
        if (BalancerMessages.isFlowReport(message)) {
            if (sender.nodeId() != nodeId
                    && agreement.isMember(sender)
                    && BalancerMessages.decode(message).orElse(null) instanceof FlowReport report) {
                installer.drainingFlows().delivered(sender.nodeId(), report);
            }
        } else if (BalancerMessages.isSmallNatTables(message)) {
            if (agreement.isMember(sender)) {
                previousRelease.upgraded(sender);
            }
        } else if (!BalancerMessages.isForElection(message)) {
            agreement.delivered(sender, message);
            updatePlacement();
        } else if (BalancerMessages.decode(message).orElse(null) instanceof ElectionMessage decoded) {
            elector.delivered(sender, decoded);
        }
    }

    @Override
    public void groupChanged(InternalGroupChange change) {
        StateAgreement current = agreement;
        if (current == null) {
            return;
        }
        List<GroupMember> balancers = change.participants().members();
        if (balancers.stream().noneMatch(member -> member.nodeId() == nodeId)) {
            left(current);
        } else if (change.changesParticipants()) {
            installer
                    .drainingFlows()
                    .membershipChanged(
                            balancers.stream().map(GroupMember::nodeId).collect(Collectors.toSet()));
            elector.membershipChanged(balancers);
            fileAdoption.membershipChanged(balancers);
            previousRelease.membershipChanged(balancers);
            send(BalancerMessages.encode(new SmallNatTables()));
            if (change.all().left().stream().anyMatch(left -> left.reason() == Reason.NODEDOWN)) {
                current.nodeFailed();
            }
            current.membershipChanged(balancers, change.startsStateExchange());
            stateTimeout.start(STATE_TIMEOUT_NANOS);
        } else if (!change.all().joined().isEmpty() && !stateForObservers.isRunning()) {
            // delayed, so that clients that join often cannot flood the ring
            stateForObservers.start(BATCH_DELAY_NANOS);
        }
    }

    /** Sends the balancers' state to the clients that observe the group, so that they can discover the balancers. */
    private void sendStateToObservers() {
        CpgSession current = session.current();
        if (agreement != null && current != null) {
            Futures.logFailureAtDebug(
                    current.multicastToObservers(agreement.publicState()), LOG, "Sending the state to observers");
        }
    }

    @Override
    public void ringChanged(RingId ring, List<Integer> members) {
        if (agreement != null) {
            agreement.ringChanged(ring.sequence());
        }
    }

    @Override
    public void sessionEnded(String reason) {
        StateAgreement current = agreement;
        if (current != null) {
            LOG.warn("This node lost its membership in the balancer group and will rejoin: {}", reason);
            left(current);
        }
    }

    private void left(StateAgreement current) {
        current.left();
        elector.membershipChanged(List.of());
        fileAdoption.membershipChanged(List.of());
    }

    private void settle() {
        if (agreement != null && agreement.settle()) {
            stateTimeout.start(STATE_TIMEOUT_NANOS);
        }
    }

    /** Proposes this node's changes of {@code maglev.*} cmap keys to the group, if the result is valid. */
    private void propose() {
        StateAgreement current = agreement;
        SortedMap<String, String> desired = keys.read();
        if (current == null) {
            if (!desired.isEmpty()) {
                join();
            }
            return;
        }
        if (!current.isSettled()) {
            return; // agreed() schedules another attempt
        }
        AgreedState agreed = current.agreed();
        String hashKey = agreed.keys().get(MapKeys.HASH_KEY);
        desired.computeIfAbsent(MapKeys.HASH_KEY, key -> hashKey == null ? ownHashKey.get() : hashKey);
        previousRelease.keepNatTables(nodeId, agreed, current.configuration(), desired);
        SortedMap<String, Optional<String>> changes = MapKeys.difference(agreed.keys(), desired);
        if (changes.isEmpty() && current.isConfigurationValid()) {
            problem = "";
            if (agreed.version() > 0) {
                return;
            }
        }
        Optional<String> rejection = rejection(current.configuration(), desired);
        if (rejection.isPresent()) {
            reportProblem(rejection.get());
            return;
        }
        if (isQuorate.getAsBoolean()) {
            current.propose(changes);
            problem = "";
            return;
        } else if (!changes.isEmpty()) {
            reportProblem(
                    "Without quorum, the maglev configuration cannot change. The change will be applied when quorum returns.");
        }
        proposal.start(POLL_INTERVAL_NANOS);
    }

    private Optional<String> rejection(MaglevSettings agreed, SortedMap<String, String> desired) {
        try {
            return capacity.excessOfChange(agreed, ConfigurationParser.parse(desired));
        } catch (InvalidConfigurationException e) {
            return Optional.of(e.reason());
        }
    }

    /**
     * Proposes a change of a backend. Unlike a change in cmap, it never waits for quorum, and other keys that are
     * invalid on this node do not prevent it.
     *
     * @return completes with a message for the user when the balancers have agreed
     * @throws IllegalArgumentException if there is no such backend
     * @throws IllegalStateException if the configuration cannot change now
     */
    CompletableFuture<String> change(BackendChange change) {
        StateAgreement current = requireChangeable();
        BackendChange.Plan plan =
                change.plan(current.configuration(), current.agreed().keys());
        CompletableFuture<Void> applied = pendingChanges.await(plan.keys(), current.agreed());
        if (!applied.isDone()) {
            current.propose(plan.keys());
        }
        return applied.thenApply(ignored -> plan.message());
    }

    /** Returns the agreement, or throws an {@link IllegalStateException} if no change is possible now. */
    StateAgreement requireChangeable() {
        StateAgreement current = agreement;
        if (current == null) {
            throw new IllegalStateException(
                    MaglevService.whyInactive(!keys.read().isEmpty()));
        }
        if (!isQuorate.getAsBoolean()) {
            throw new IllegalStateException("Without quorum, the maglev configuration cannot change.");
        }
        if (!current.isSettled() || !current.isConfigurationValid()) {
            throw new IllegalStateException("The balancers have not agreed on a configuration yet. Try again.");
        }
        return current;
    }

    private void reportProblem(String message) {
        if (!message.equals(problem)) {
            problem = message;
            LOG.error("{} The previous configuration remains in effect.", message);
        }
    }

    /**
     * Schedules a new proposal of the local configuration changes. A running timer is not restarted, so frequent calls
     * cannot postpone the proposal.
     */
    @Override
    public void proposalDiscarded() {
        if (!proposal.isRunning()) {
            proposal.start(BATCH_DELAY_NANOS);
        }
    }

    @Override
    public void changeUndone(String message, boolean isLost) {
        if (isLost) {
            LOG.warn("{}", message);
        } else {
            LOG.info("{}", message);
        }
    }

    @Override
    public void fileReported(GroupMember sender, FileReport report) {
        fileAdoption.reported(sender, report);
    }

    @Override
    public void keysChanged(Set<String> names, SortedMap<String, String> changed) {
        fileAdoption.keysChanged(names, changed);
    }

    @Override
    public void fileAdopted(SortedMap<String, String> file, SortedMap<String, String> adopted) {
        fileAdoption.adopted(file, adopted);
    }

    /** Handles a reload. The cmap service copies the changed keys of the file into the map. */
    void fileRead() {
        if (fileAdoption.fileRead()) {
            keys.applyChanges(keys.read(), new TreeMap<>()); // The run-time changes end with the section.
        }
    }

    FileAdoption fileAdoption() {
        return fileAdoption;
    }

    @Override
    public void agreed(AgreedState now) {
        StateAgreement current = agreement;
        if (current == null) {
            return;
        }
        // The version falls if an exchange has ended without this node's newer state. The map then keeps the newer
        // keys, so that they are proposed again.
        if (now.version() >= writtenVersion && !written.equals(now.keys())) {
            keys.applyChanges(written, now.keys());
        }
        written = now.keys();
        writtenVersion = now.version();
        proposalDiscarded();
        fileAdoption.evaluate();
        boolean hadAgreedPools = running.hasAgreedPools();
        MaglevSettings settings = running.follow(current.configuration());
        health.apply(settings);
        if (pollSeconds > 1 && !settings.pools().isEmpty()) {
            // The seconds since the last poll still count for a loop that hangs.
            startPollTimer((int) Math.min(pollSeconds, (loop.nanoTime() - polledNanos) / POLL_INTERVAL_NANOS + 1));
        }
        if (running.hasAgreedPools() != hadAgreedPools) {
            report(results);
        }
        elector.configure(settings.floating());
        drainDelay.configure(settings.floating());
        slowStartTimers.apply(now, current.configuration());
        startupGate.apply(now, settings);
        pendingChanges.agreed(now);
    }

    private void report(HealthResults own) {
        results = own;
        if (agreement != null) {
            // A complete result would count as a vote for each backend that this node does not check.
            agreement.report(running.hasAgreedPools() ? own : new HealthResults(own.dead(), false));
        }
    }

    private void step(SortedMap<String, Integer> next) {
        if (agreement != null && agreement.isLeader(nodeId)) {
            agreement.proposeSteps(next);
        }
    }

    /** Runs the periodic reconciliation, and checks backends that routers have reported unreachable. */
    private void poll() {
        stalls.poll(pollSeconds);
        schedulePoll();
        elector.setHostStalled(stalls.current().ofFloating());
        if (++pollCount % POLLS_PER_RETRY == 0) {
            installer.retry();
        }
        installer.requestReconcile();
        health.refreshWeights(installer.forwardsNothing());
        if (!running.settings().pools().isEmpty()) {
            installer.readCounters(counters -> loop.tryExecute(() -> health.checkUnreachableBackends(counters)));
        }
    }

    /** The timer is due at a whole second, like that of the {@link Elector}, so that both share a wake-up. */
    private void schedulePoll() {
        boolean isIdle = running.settings().pools().isEmpty() && installer.isIdle() && !stalls.isInDoubt();
        polledNanos = Math.floorDiv(loop.nanoTime(), POLL_INTERVAL_NANOS) * POLL_INTERVAL_NANOS;
        startPollTimer(isIdle ? StallWatch.IDLE_POLL_SECONDS : 1);
    }

    private void startPollTimer(int seconds) {
        pollSeconds = seconds;
        pollTimer.start(Math.max(0, polledNanos + seconds * POLL_INTERVAL_NANOS - loop.nanoTime()));
    }

    /** Drains the backends on the hosts of these nodes. */
    void setStandby(Set<Integer> nodeIds, List<NodeConfiguration> nodelist) {
        hosts.setNodes(nodelist);
        drainDelay.setStandby(nodeIds);
    }

    private void updatePlacement() {
        if (agreement != null) {
            hosts.setReported(agreement.localBackends());
        }
        installer.setPlacement(hosts.placement(nodeId));
    }

    /** Returns the agreed state, or null before the first key is set. */
    @Nullable
    AgreedState agreed() {
        return agreement == null ? null : agreement.agreed();
    }

    Elector elector() {
        return elector;
    }

    Stalls stalls() {
        return stalls.current();
    }

    HealthMonitor health() {
        return health;
    }

    /** Returns one setting of all configured backends, by {@link SlowStart#name}. */
    <T> Map<String, T> backendSettings(Function<MaglevSettings.BackendSettings, T> setting) {
        Map<String, T> values = new TreeMap<>();
        for (PoolSettings pool : running.settings().pools().values()) {
            pool.backends().forEach(backend -> values.put(SlowStart.name(pool, backend), setting.apply(backend)));
        }
        return values;
    }

    /** Returns why the {@code maglev.*} keys in cmap are not in effect, or an empty string if they are. */
    String problem() {
        return Stream.of(problem, running.problem(), startupGate.isWaiting() ? StartupGate.WAITING : "")
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
    }

    void stop() {
        track.close();
        ownerTrack.close();
        proposal.cancel();
        pollTimer.cancel();
        stateTimeout.cancel();
        stateForObservers.cancel();
        elector.stop().ifPresent(last -> sendBeforeClose(BalancerMessages.encode(last)));
        drainDelay.stop();
        health.stop();
        slowStartTimers.stop();
        startupGate.stop();
        pendingChanges.stop();
        fileAdoption.stop();
        session.close();
        try {
            ringTrack.close();
        } catch (Exception e) {
            LOG.debug("Cannot stop tracking the ring", e);
        }
    }
}
