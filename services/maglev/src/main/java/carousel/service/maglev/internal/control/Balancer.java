package carousel.service.maglev.internal.control;

import carousel.api.CorosyncException;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.Icmap;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.InternalGroup;
import carousel.api.cpg.InternalGroupChange;
import carousel.api.cpg.InternalGroupListener;
import carousel.api.cpg.JoinRequest;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.service.maglev.internal.control.Configuration.PoolSettings;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in the group, from its first key {@code maglev.} on: brings the wishes in its map to the others, and what all agree on to map, health
 * checks and data planes. To be used on the loop.
 */
final class Balancer implements InternalGroupListener, Agreement.Listener {
    static final String GROUP = InternalGroup.LOAD_BALANCER.groupName();

    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** Keys that are set one after another become one change. */
    private static final long BATCH_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Planes that do not follow try again after so many. */
    private static final int POLLS_PER_RETRY = 10;

    /** How long states are awaited. A participant on a node of release 0.2.0 may be a silent client. */
    private static final long STATE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final String HASH_KEY = "hash_key";

    private final int nodeId;
    private final EventLoop loop;
    private final MapKeys keys;
    private final Cpg cpg;
    private final BooleanSupplier isQuorate;
    private final Supplier<String> ownHashKey;
    private final Installer installer;
    private final HealthMonitor health;
    private final SlowStartTimers slowStartTimers;
    private final StartupGate startupGate;
    private final LoopTimer proposal;
    private final LoopTimer pollTimer;
    private final LoopTimer stateTimeout;
    private final LoopTimer stateForObservers;
    private final CmapTrack track;
    private @Nullable Agreement agreement;
    private @Nullable CpgSession session;
    private SortedMap<String, String> written = new TreeMap<>();
    private String problem = "";
    private int pollCount;

    /** The group still tells of what comes before this node's leaving. */
    private boolean isStopped;

    /**
     * @param isQuorate whether the configuration may be changed; may be asked on the loop
     * @param ownHashKey for the first node of a cluster, 32 hexadecimal digits that nobody can guess
     */
    Balancer(
            int nodeId,
            EventLoop loop,
            Icmap map,
            Cpg cpg,
            BooleanSupplier isQuorate,
            Supplier<String> ownHashKey,
            Installer installer,
            Prober prober) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.keys = new MapKeys(map);
        this.cpg = cpg;
        this.isQuorate = isQuorate;
        this.ownHashKey = ownHashKey;
        this.installer = installer;
        health = new HealthMonitor(loop, prober, this::report);
        slowStartTimers = new SlowStartTimers(loop, this::step);
        startupGate = new StartupGate(nodeId, loop, installer);
        proposal = loop.newTimer(this::propose);
        pollTimer = loop.newTimer(this::poll);
        stateTimeout = loop.newTimer(this::settle);
        stateForObservers = loop.newTimer(this::sendStateToObservers);
        track = map.trackAll(
                MapKeys.PREFIX, EnumSet.allOf(CmapEvent.Kind.class), loop, event -> proposal.start(BATCH_DELAY_NANOS));
        if (!keys.read().isEmpty()) {
            join();
        }
    }

    /** Joins the group, for the first time or again: what was agreed on and found out before still counts. */
    private void join() {
        if (agreement == null) {
            agreement = createAgreement();
        }
        try {
            session = cpg.join(JoinRequest.of(GROUP).onLoop(loop), this);
            pollTimer.start(POLL_INTERVAL_NANOS);
        } catch (CorosyncException e) {
            LOG.debug("The process groups are just going; with others comes another balancer", e);
        }
    }

    private Agreement createAgreement() {
        written = keys.read();
        SortedMap<String, String> own = new TreeMap<>(written);
        own.computeIfAbsent(HASH_KEY, key -> ownHashKey.get());
        try {
            return new Agreement(own, loop::nanoTime, this::send, this);
        } catch (InvalidConfigurationException e) {
            reportProblem(e.reason());
        }
        written = new TreeMap<>();
        try {
            return new Agreement(written, loop::nanoTime, this::send, this);
        } catch (InvalidConfigurationException impossible) {
            throw new IllegalStateException("no keys are no problem", impossible);
        }
    }

    private void send(ByteBuffer message) {
        CpgSession group = session;
        if (group != null) {
            var unused = group.multicast(message).exceptionally(failure -> {
                LOG.debug("A message to the other balancers was not sent", failure);
                return null;
            });
        }
    }

    @Override
    public void delivered(GroupMember sender, ByteBuffer message) {
        Agreement current = agreement;
        if (current != null && !isStopped) {
            current.delivered(sender, message);
        }
    }

    @Override
    public void groupChanged(InternalGroupChange change) {
        Agreement current = agreement;
        if (current == null || isStopped) {
            return;
        }
        List<GroupMember> balancers = change.participants().members();
        if (balancers.stream().noneMatch(member -> member.nodeId() == nodeId)) {
            current.left();
        } else if (change.concernsParticipants()) {
            current.membershipChanged(balancers, change.commonView(), change.startsStateExchange());
            stateTimeout.start(STATE_TIMEOUT_NANOS);
        } else if (!change.all().joined().isEmpty() && !stateForObservers.isRunning()) {
            stateForObservers.start(BATCH_DELAY_NANOS); // the delay limits the traffic that observers can cause
        }
    }

    /** A program that joins the group to find the balancers waits for a state message from each. */
    private void sendStateToObservers() {
        Agreement current = agreement;
        CpgSession group = session;
        if (current != null && group != null) {
            var unused = group.multicastToObservers(current.publicState()); // no balancer depends on it
        }
    }

    @Override
    public void sessionEnded(String reason) {
        Agreement current = agreement;
        if (current != null && !isStopped) {
            LOG.warn("This node goes on alone for a moment: {}", reason);
            current.left();
            session = null;
            proposal.start(POLL_INTERVAL_NANOS);
        }
    }

    private void settle() {
        Agreement current = agreement;
        if (current != null && current.settle()) {
            stateTimeout.start(STATE_TIMEOUT_NANOS);
        }
    }

    /** Brings what somebody wrote into the map to the others, when it goes together. */
    private void propose() {
        Agreement current = agreement;
        SortedMap<String, String> desired = keys.read();
        if (current == null || session == null) {
            if (!desired.isEmpty()) {
                join();
            }
            return;
        }
        if (!current.isSettled()) {
            return; // agreed() comes back to it
        }
        AgreedState agreed = current.agreed();
        String hashKey = agreed.keys().get(HASH_KEY);
        desired.computeIfAbsent(HASH_KEY, key -> hashKey == null ? ownHashKey.get() : hashKey);
        SortedMap<String, Optional<String>> changes = MapKeys.difference(agreed.keys(), desired);
        if (changes.isEmpty() && current.isConfigurationValid()) {
            problem = "";
            if (agreed.version() > 0) {
                return;
            }
        }
        try {
            ConfigurationParser.parse(desired);
        } catch (InvalidConfigurationException e) {
            reportProblem(e.reason());
            return;
        }
        if (isQuorate.getAsBoolean()) {
            current.propose(changes);
            problem = "";
            return;
        }
        if (!changes.isEmpty()) {
            reportProblem(
                    "Without quorum the configuration stays as it is; the change is made when there is quorum again.");
        }
        proposal.start(POLL_INTERVAL_NANOS);
    }

    private void reportProblem(String message) {
        if (!message.equals(problem)) {
            problem = message;
            LOG.error("{} What was there before stays.", message);
        }
    }

    /** Wishes are looked for soon, however much else is agreed on until then. */
    @Override
    public void proposalDiscarded() {
        if (!proposal.isRunning()) {
            proposal.start(BATCH_DELAY_NANOS);
        }
    }

    @Override
    public void agreed(AgreedState now) {
        Agreement current = agreement;
        if (current == null) {
            return;
        }
        if (!written.equals(now.keys())) {
            keys.applyChanges(written, now.keys());
            written = now.keys();
        }
        proposalDiscarded();
        health.apply(current.configuration());
        slowStartTimers.apply(now, current.configuration());
        startupGate.apply(now, current.configuration());
    }

    private void report(HealthResults results) {
        Agreement current = agreement;
        if (current != null) {
            current.report(results);
        }
    }

    private void step(SortedMap<String, Integer> next) {
        Agreement current = agreement;
        if (current != null && current.isLeader(nodeId)) {
            current.proposeSteps(next);
        }
    }

    /** Asks backends at once that routers called unreachable since the last look, and has tried again what has failed. */
    private void poll() {
        pollTimer.start(POLL_INTERVAL_NANOS);
        installer.announcer().retryFailed();
        if (++pollCount % POLLS_PER_RETRY == 0) {
            installer.retry();
        }
        installer.readCounters(counters -> {
            var unused = loop.tryExecute(() -> health.checkUnreachableBackends(counters));
        });
    }

    /** What is agreed on; null before the first key. */
    @Nullable
    AgreedState agreed() {
        Agreement current = agreement;
        return current == null ? null : current.agreed();
    }

    HealthMonitor health() {
        return health;
    }

    /** Shares that are wished for, by {@link SlowStart#name}. */
    Map<String, Integer> weights() {
        Map<String, Integer> weights = new TreeMap<>();
        Agreement current = agreement;
        if (current != null) {
            for (PoolSettings pool : current.configuration().pools().values()) {
                pool.backends().forEach(backend -> weights.put(SlowStart.name(pool, backend), backend.weight()));
            }
        }
        return weights;
    }

    /** Why what stands in the map is not what is forwarded by; empty when it is. */
    String problem() {
        return problem.isEmpty() && startupGate.isWaiting() ? StartupGate.WAITING : problem;
    }

    void stop() {
        isStopped = true;
        track.close();
        proposal.cancel();
        pollTimer.cancel();
        stateTimeout.cancel();
        stateForObservers.cancel();
        health.stop();
        slowStartTimers.stop();
        startupGate.stop();
        CpgSession group = session;
        if (group != null) {
            group.close();
        }
    }
}
