package carousel.console.internal.view;

import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.StopImpact;
import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.process.ThreadPools;
import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.FailoverStatus;
import carousel.common.log.Futures;
import carousel.console.internal.support.Blocking;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.ConsolePeers;
import carousel.console.internal.support.JsonBytes;
import carousel.console.internal.support.NodeServices;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples this node, and polls the other nodes while a browser shows the console. It samples every second while any
 * node's console is open and after a change of the ring, and otherwise every ten seconds. Uses one thread.
 */
public final class ClusterPoller implements QuorumListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final long PERIOD_MILLIS = 1000;
    private static final long IDLE_PERIOD_MILLIS = 10_000;

    /** How long the links can take to follow a change of the ring. */
    private static final long SETTLING_MILLIS = 30_000;
    /**
     * How long to wait for the other nodes' reports before publishing a view. Later reports appear in the next view.
     */
    private static final long PUBLISH_DELAY_MILLIS = 50;
    /**
     * The minimum interval between polls, and between responses to polls, however many browsers are open. With the
     * one-second period, this gives one poll every two seconds. Polls are limited because each message makes the token
     * of an idle ring rotate, which costs more than the console's other work.
     */
    private static final long MIN_POLL_INTERVAL_MILLIS = 1500;

    private static final long STALE_MILLIS = 5000;

    /** A node that withdraws into quarantine first sends a leave message. This is the time for its reason to arrive. */
    private static final long DEPARTURE_DELAY_MILLIS = 1000;

    private record ReceivedReport(long epochMillis, ConsoleReport report) {}

    private final ScheduledExecutorService thread = newTimer();
    private final Map<Integer, ReceivedReport> received = new ConcurrentHashMap<>();
    private final AtomicBoolean reportWanted = new AtomicBoolean();
    private final AtomicBoolean publishScheduled = new AtomicBoolean();
    private final NodeServices services;
    private final Sampler sampler;
    private final MembershipHistory membership;
    private final ConsolePeers peers;
    private final ViewFeed feed;
    private final HealthFeed health;
    private final Supplier<UnaryOperator<String>> masking;
    private final InstantSource clock;
    private Future<?> nextTick = CompletableFuture.completedFuture(null);
    private volatile boolean isIdle;
    private volatile long ringChangedMillis;
    private long pollSentMillis;
    private volatile long pollReceivedMillis;
    private long reportedMillis;
    private long reportedRevision;

    public ClusterPoller(
            NodeServices services,
            Sampler sampler,
            Timeline timeline,
            ConsolePeers peers,
            ViewFeed feed,
            Supplier<UnaryOperator<String>> masking,
            InstantSource clock) {
        this.services = services;
        this.sampler = sampler;
        membership = new MembershipHistory(timeline);
        this.peers = peers;
        this.feed = feed;
        this.masking = masking;
        this.clock = clock;
        health = new HealthFeed(this::queryHealth, this::publishSoon, System::nanoTime);
    }

    private CompletableFuture<NodeSnapshot> queryHealth() {
        try {
            return services.use(NodeSnapshot.Source.class, NodeSnapshot.Source::take);
        } catch (ConsoleException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    public void start() {
        ringChangedMillis = clock.millis();
        thread.execute(this::tickAndSchedule);
    }

    private void tickAndSchedule() {
        guarded(this::tick).run();
        isIdle = true; // before the test, so that a concurrent wake-up is not lost
        if (feed.isWatched()
                || isWithin(pollReceivedMillis, STALE_MILLIS)
                || isWithin(ringChangedMillis, SETTLING_MILLIS)) {
            isIdle = false;
        }
        // The node samples its problems at the same instants, so that the CPU wakes up only once for both.
        long delayMillis = isIdle ? IDLE_PERIOD_MILLIS - clock.millis() % IDLE_PERIOD_MILLIS : PERIOD_MILLIS;
        nextTick.cancel(false);
        nextTick = thread.schedule(this::tickAndSchedule, delayMillis, TimeUnit.MILLISECONDS);
    }

    private void wakeUp() {
        if (isIdle) {
            isIdle = false;
            thread.execute(this::tickAndSchedule);
        }
    }

    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.debug("Cannot read the node's status", e);
            }
        };
    }

    private void tick() {
        sampler.sample(
                services.status(),
                clock.millis(),
                nodeId -> Blocking.result(Diagnosis.of(services.node())).hasStoppedCleanly(nodeId));
        if (feed.isWatched()
                && !peers.isSending()
                && peers.nodes().size() > 1
                && !isWithin(pollSentMillis, MIN_POLL_INTERVAL_MILLIS)) {
            pollSentMillis = clock.millis();
            peers.broadcast(ConsolePeers.Kind.POLL, new byte[0]);
        }
        if (isWithin(pollReceivedMillis, STALE_MILLIS) && sampler.revision() != reportedRevision) {
            report(); // send changes without waiting for a poll
        }
        publishSoon();
    }

    @Override
    public void quorumChanged(QuorumState state) {
        publishSoon();
    }

    @Override
    public void membershipChanged(MembershipChange change) {
        long epochMillis = clock.millis();
        ringChangedMillis = epochMillis;
        wakeUp();
        thread.execute(guarded(() ->
                membership.ringFormed(epochMillis, change, services.status().nodeNames())));
        Futures.ignore(thread.schedule(guarded(this::recordDepartures), DEPARTURE_DELAY_MILLIS, TimeUnit.MILLISECONDS));
    }

    private void recordDepartures() {
        FailoverStatus failover = Blocking.result(services.node().failoverStatus());
        membership.recordDepartures(clock.millis(), failover, services.status().nodeNames());
    }

    /** Schedules a view to be published shortly. */
    public void publishSoon() {
        if (feed.isWatched() && !publishScheduled.getAndSet(true)) {
            wakeUp();
            Futures.ignore(thread.schedule(guarded(this::publish), PUBLISH_DELAY_MILLIS, TimeUnit.MILLISECONDS));
        }
    }

    private void publish() {
        publishScheduled.set(false);
        NodeSnapshot ring = services.snapshotWithoutServices();
        received.values().removeIf(one -> !isWithin(one.epochMillis(), STALE_MILLIS));
        Map<Integer, ConsoleReport> reports = new HashMap<>();
        received.forEach((id, one) -> reports.put(id, one.report()));
        reports.put(
                ring.status().nodeId(),
                sampler.report(ring.configuration(), ring.diagnosis().connectivity()));
        feed.publish(ClusterView.of(
                clock.millis(),
                ring,
                peers.nodes(),
                reports,
                health.summarise(ring, masking.get()),
                id -> masked(health.impactOf(id, ring.diagnosis().members()))));
    }

    private QuorumStatus.Outcome masked(StopImpact impact) {
        return new QuorumStatus.Outcome(!impact.isSafe(), masking.get().apply(impact.message()));
    }

    /** Handles a request for a report from a node whose console is open in a browser. */
    public void pollReceived() {
        pollReceivedMillis = clock.millis();
        wakeUp();
        if (!reportWanted.getAndSet(true)) {
            thread.execute(guarded(this::respondToPoll));
        }
    }

    private void respondToPoll() {
        reportWanted.set(false);
        if (!isWithin(reportedMillis, MIN_POLL_INTERVAL_MILLIS)) {
            report();
        }
    }

    private void report() {
        ConsoleReport report = sampler.report(
                services.configuration(), Blocking.result(services.node().connectivity()));
        reportedMillis = clock.millis();
        reportedRevision = report.revision();
        // if this fails, the next poll triggers another report
        peers.broadcast(ConsolePeers.Kind.REPORT, JsonBytes.of(report));
    }

    public void reportReceived(int nodeId, ConsoleReport report) {
        ReceivedReport before = received.put(nodeId, new ReceivedReport(clock.millis(), report));
        if (before == null || before.report().revision() != report.revision()) {
            publishSoon();
        }
    }

    /**
     * Returns the revision in another node's latest report. The revision changes whenever that node's details should be
     * fetched again.
     */
    public Optional<Long> revisionOf(int nodeId) {
        return Optional.ofNullable(received.get(nodeId)).map(one -> one.report().revision());
    }

    /** Returns whether a time is within {@code millis} of now. It may be in the future if the clock was set back. */
    private boolean isWithin(long epochMillis, long millis) {
        return Math.abs(clock.millis() - epochMillis) < millis;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private static ScheduledExecutorService newTimer() {
        ScheduledThreadPoolExecutor timer = ThreadPools.timer("carousel-console-lookout");
        timer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }
}
