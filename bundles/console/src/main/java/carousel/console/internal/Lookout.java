package carousel.console.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.node.NodeStatus;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Samples this node every second, and polls the other nodes while a page is open. The work runs on one thread. */
final class Lookout implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final long PERIOD_MILLIS = 1000;
    /** How long to wait for reports before publishing. Later ones appear in the next view. */
    private static final long REPORTS_MILLIS = 50;
    /**
     * Limits polls and reports to every other tick, shared by the pages of all nodes. A message makes an idle token
     * rotate, which costs more than all the other work.
     */
    private static final long ASK_PAUSE_MILLIS = 1500;

    private static final long STALE_MILLIS = 5000;

    private record Heard(long epochMillis, NodeReport report) {}

    private final ScheduledExecutorService thread =
            new ScheduledThreadPoolExecutor(1, Waiting.threads("lookout"), new ThreadPoolExecutor.DiscardPolicy());
    private final Map<Integer, Heard> heard = new ConcurrentHashMap<>();
    private final AtomicBoolean reportWanted = new AtomicBoolean();
    private final AtomicBoolean hurried = new AtomicBoolean();
    private final NodeServices services;
    private final Sampler sampler;
    private final Peers peers;
    private final Feed feed;
    private final InstantSource clock;
    private Future<Void> asking = CompletableFuture.completedFuture(null);
    private long askedMillis;
    private volatile long lookedAtMillis;
    private long reportedMillis;
    private long reportedRevision;

    Lookout(NodeServices services, Sampler sampler, Peers peers, Feed feed, InstantSource clock) {
        this.services = services;
        this.sampler = sampler;
        this.peers = peers;
        this.feed = feed;
        this.clock = clock;
    }

    void start() {
        var unused = thread.scheduleWithFixedDelay(guarded(this::tick), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.debug("The node cannot be looked at now", e);
            }
        };
    }

    private void tick() {
        sampler.sample(services.status(), clock.millis());
        if (feed.isWatched()
                && asking.isDone()
                && peers.nodes().size() > 1
                && !isWithin(askedMillis, ASK_PAUSE_MILLIS)) {
            askedMillis = clock.millis();
            asking = peers.tell(Peers.Kind.LOOK, new byte[0]);
        }
        if (isWithin(lookedAtMillis, STALE_MILLIS) && sampler.revision() != reportedRevision) {
            report(); // send changes without waiting for a poll
        }
        hurry();
    }

    /** Schedules a view to be published shortly. */
    void hurry() {
        if (feed.isWatched() && !hurried.getAndSet(true)) {
            var unused = thread.schedule(guarded(this::publish), REPORTS_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void publish() {
        hurried.set(false);
        NodeStatus status = services.status();
        ClusterConfiguration configuration = services.configuration();
        heard.values().removeIf(one -> !isWithin(one.epochMillis(), STALE_MILLIS));
        Map<Integer, NodeReport> reports = new HashMap<>();
        heard.forEach((id, one) -> reports.put(id, one.report()));
        reports.put(status.nodeId(), sampler.report(configuration));
        feed.publish(ClusterView.of(
                clock.millis(),
                status,
                Votes.of(services, configuration.quorum()),
                Waiting.result(services.cpg().groups()),
                peers.nodes(),
                reports));
    }

    /** Handles a poll from a node that has a page open. */
    void lookedAt() {
        lookedAtMillis = clock.millis();
        if (!reportWanted.getAndSet(true)) {
            thread.execute(guarded(this::answer));
        }
    }

    private void answer() {
        reportWanted.set(false);
        if (!isWithin(reportedMillis, ASK_PAUSE_MILLIS)) {
            report();
        }
    }

    private void report() {
        NodeReport report = sampler.report(services.configuration());
        reportedMillis = clock.millis();
        reportedRevision = report.revision();
        var unused = peers.tell(Peers.Kind.REPORT, JsonBytes.of(report));
    }

    void reported(int nodeId, NodeReport report) {
        Heard before = heard.put(nodeId, new Heard(clock.millis(), report));
        if (before == null || before.report().revision() != report.revision()) {
            hurry();
        }
    }

    /** Returns the revision in another node's latest report. */
    Optional<Long> revisionOf(int nodeId) {
        return Optional.ofNullable(heard.get(nodeId)).map(one -> one.report().revision());
    }

    /** Compares in both directions, because the clock may have been set back. */
    private boolean isWithin(long epochMillis, long millis) {
        return Math.abs(clock.millis() - epochMillis) < millis;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
