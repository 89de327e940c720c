package carousel.service.maglev.internal.common.control;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.service.maglev.internal.common.agreement.HealthResults;
import carousel.service.maglev.internal.common.agreement.VoteWeight;
import carousel.service.maglev.internal.common.config.ConfiguredProbes;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.BackendSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import carousel.service.maglev.internal.common.health.BackendProber;
import carousel.service.maglev.internal.common.health.Check;
import carousel.service.maglev.internal.common.health.CheckResult;
import carousel.service.maglev.internal.common.health.Probe;
import carousel.service.maglev.internal.common.reconcile.HealthFinding;
import carousel.service.maglev.internal.common.reconcile.HealthFinding.Basis;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic health checks and reports the results. Pools with the same check share one probe per address. Use
 * only on the event loop.
 */
final class HealthMonitor {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /**
     * Health check results within this time are reported together, because one pulled cable can make thousands of
     * backends fail at once.
     */
    private static final long BATCH_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final int nodeId;
    private final EventLoop loop;
    private final BackendProber prober;
    private final Consumer<HealthResults> changed;
    private final Consumer<Map<String, HealthFinding>> found;
    private final LoopTimer reportTimer;

    /** The configuration being monitored; null before the first one. */
    private @Nullable MaglevSettings monitored;

    /** The state of each health probe, by probe name. */
    private Map<String, ProbeState> watches = new HashMap<>();

    private HealthResults reported = HealthResults.NONE;
    private Map<String, HealthFinding> findings = Map.of();
    private Map<String, Long> signals = Map.of();
    private Set<InetAddress> backends = Set.of();
    private Set<InetAddress> localBackends = Set.of();
    private boolean isBlocked;

    /**
     * Creates a monitor without probes.
     *
     * @param changed receives this node's votes on the backends whenever they change
     * @param found receives the {@link #findings} whenever they change
     */
    HealthMonitor(
            int nodeId,
            EventLoop loop,
            BackendProber prober,
            Consumer<HealthResults> changed,
            Consumer<Map<String, HealthFinding>> found) {
        this.nodeId = nodeId;
        this.found = found;
        this.loop = loop;
        this.prober = prober;
        this.changed = changed;
        reportTimer = loop.newTimer(this::report);
    }

    /** The health state of one address under one check. */
    private final class ProbeState {
        final Probe probe;
        final LoopTimer timer = loop.newTimer(this::check);
        boolean isDead;

        /** The detail of the last result that agreed with {@link #isDead}. */
        String detail = "";

        /** Why the node could not run the last check, or null if it could. */
        @Nullable
        String notRunReason;

        ProbeStatistics statistics = ProbeStatistics.NONE;

        /** The number of consecutive check results that contradict the current health state (alive or dead). */
        private int contraryResults;

        /** The number of consecutive attempts that could not run, up to the fall threshold. */
        private int missedRuns;

        private boolean isPending;
        private long startedNanos;

        /**
         * Creates the state of a probe. If the probe replaces one with different settings, it inherits the health and
         * statistics of {@code before}.
         */
        ProbeState(Probe probe, @Nullable ProbeState before) {
            this.probe = probe;
            if (before != null) {
                isDead = before.isDead;
                detail = before.detail;
                notRunReason = before.notRunReason;
                missedRuns = before.missedRuns;
                statistics = before.statistics;
            }
        }

        boolean isKnown() {
            return hasVerdict() || notRunReason != null;
        }

        private boolean hasVerdict() {
            return !statistics.equals(ProbeStatistics.NONE);
        }

        HealthFinding finding() {
            if (notRunReason == null) {
                return new HealthFinding(!isDead, detail);
            }
            boolean staysDead = isDead && !probe.isVotedOn();
            Basis age = missedRuns < probe.check().fall() ? Basis.RECENT : Basis.STALE;
            return new HealthFinding(!staysDead, notRunReason, hasVerdict() ? age : Basis.NONE);
        }

        void check() {
            timer.start(TimeUnit.MILLISECONDS.toNanos(probe.check().intervalMillis()));
            if (!isPending) {
                isPending = true;
                startedNanos = loop.nanoTime();
                prober.check(probe, this::recordResult);
            }
        }

        /** Records a result. A check that the node could not run changes neither the verdict nor the counts. */
        private void recordResult(CheckResult result) {
            isPending = false;
            if (!equals(watches.get(probe.name()))) {
                return; // the probe was removed or replaced
            }
            HealthFinding before = isKnown() ? finding() : null;
            boolean wasDead = isDead;
            String earlierReason = notRunReason;
            notRunReason = result.outcome() == CheckResult.Outcome.UNAVAILABLE ? result.detail() : null;
            missedRuns = notRunReason == null
                    ? 0
                    : Math.min(missedRuns + 1, probe.check().fall());
            if (notRunReason == null) {
                count(result);
            }
            // A report visits all probes, and most results repeat the previous one.
            if (!finding().equals(before) || isDead != wasDead || !Objects.equals(notRunReason, earlierReason)) {
                scheduleReport();
            }
        }

        /**
         * Updates the verdict. A probe's first result sets it immediately. Later changes need as many consecutive
         * results as the rise or fall threshold specifies.
         */
        private void count(CheckResult result) {
            boolean isAlive = result.isAlive();
            boolean isFirst = !hasVerdict();
            statistics = statistics.withResult(isAlive, TimeUnit.NANOSECONDS.toMicros(loop.nanoTime() - startedNanos));
            contraryResults = isAlive == isDead ? contraryResults + 1 : 0;
            Check check = probe.check();
            if (contraryResults > 0 && (isFirst || contraryResults >= (isAlive ? check.rise() : check.fall()))) {
                isDead = !isAlive;
                contraryResults = 0;
                LOG.info(
                        "Backend {} was found {} by the health check {}{}",
                        probe.address().getHostAddress(),
                        isAlive ? "alive" : "dead",
                        check.name(),
                        isAlive ? "" : ": " + result.detail());
            }
            if (isAlive != isDead) {
                detail = result.detail();
            }
        }
    }

    private void scheduleReport() {
        if (!reportTimer.isRunning()) {
            reportTimer.start(BATCH_DELAY_NANOS);
        }
    }

    /** Updates what lowers the weight of this node's votes: its own addresses, and whether it can forward at all. */
    void refreshWeights(boolean isBlockedNow) {
        if (isBlocked != isBlockedNow) {
            isBlocked = isBlockedNow;
            scheduleReport();
        }
        if (!backends.isEmpty() || !localBackends.isEmpty()) {
            prober.findLocal(backends, this::setLocalBackends);
        }
    }

    private void setLocalBackends(Set<InetAddress> local) {
        if (monitored != null && !local.equals(localBackends)) {
            localBackends = local;
            scheduleReport();
        }
    }

    /** Monitors exactly the backends and floating addresses of this configuration. */
    void apply(MaglevSettings configuration) {
        if (configuration.equals(monitored)) {
            return;
        }
        monitored = configuration;
        backends = configuration.pools().values().stream()
                .flatMap(pool -> pool.backends().stream())
                .map(BackendSettings::address)
                .collect(Collectors.toUnmodifiableSet());
        refreshWeights(isBlocked);
        Map<String, ProbeState> before = watches;
        Map<String, ProbeState> next = new HashMap<>();
        for (Probe probe : ConfiguredProbes.of(configuration, nodeId)) {
            ProbeState known = before.get(probe.name());
            next.put(probe.name(), known != null && known.probe.equals(probe) ? known : new ProbeState(probe, known));
        }
        watches = next;
        before.forEach((name, watch) -> {
            if (!watch.equals(next.get(name))) {
                watch.timer.cancel();
            }
        });
        next.forEach((name, watch) -> {
            if (!watch.equals(before.get(name))) {
                watch.check();
            }
        });
        report();
    }

    /**
     * Immediately checks each backend that a router has reported unreachable since the last call, according to the
     * counters of the data planes.
     */
    void checkUnreachableBackends(Map<String, Long> counters) {
        Map<String, Long> before = signals;
        signals = counters;
        if (monitored == null) {
            return;
        }
        Set<InetAddress> unreachable = new HashSet<>();
        for (PoolSettings pool : monitored.pools().values()) {
            for (BackendSettings backend : pool.backends()) {
                String name = "backend." + pool.name() + "." + backend.name() + ".passive_signals";
                if (counters.getOrDefault(name, 0L) > before.getOrDefault(name, 0L)) {
                    unreachable.add(backend.address());
                }
            }
        }
        watches.values().stream()
                .filter(watch -> unreachable.contains(watch.probe.address()))
                .forEach(ProbeState::check);
    }

    /**
     * Reports the health check results if they have changed. Once every backend has been checked, all later results are
     * marked as complete. Otherwise a newly added, unchecked backend would invalidate this node's results for the
     * others.
     */
    private void report() {
        Set<String> dead = new HashSet<>();
        boolean isComplete = true;
        Map<String, HealthFinding> known = new HashMap<>();
        for (Map.Entry<String, ProbeState> entry : watches.entrySet()) {
            ProbeState watch = entry.getValue();
            if (watch.isKnown()) {
                known.put(entry.getKey(), watch.finding());
            }
            if (watch.probe.isVotedOn()) {
                isComplete &= watch.isKnown();
                if (watch.isDead) {
                    dead.add(entry.getKey());
                }
                if (watch.notRunReason != null) {
                    dead.add(VoteWeight.notRun(entry.getKey()));
                }
            }
        }
        localBackends.forEach(backend -> dead.add(VoteWeight.local(backend)));
        if (isBlocked) {
            dead.add(VoteWeight.BLOCKED);
        }
        HealthResults votes = new HealthResults(dead, isComplete || reported.isComplete());
        if (!votes.equals(reported)) {
            reported = votes;
            changed.accept(votes);
        }
        if (!known.equals(findings)) {
            findings = Map.copyOf(known);
            found.accept(findings);
        }
    }

    /** Returns this node's own results by probe name. A probe that has no result yet is missing. */
    Map<String, HealthFinding> findings() {
        return findings;
    }

    /** Returns the check statistics by probe name. */
    Map<String, ProbeStatistics> statistics() {
        Map<String, ProbeStatistics> statistics = new TreeMap<>();
        watches.forEach((name, watch) -> statistics.put(name, watch.statistics));
        return statistics;
    }

    void stop() {
        monitored = null;
        reportTimer.cancel();
        watches.values().forEach(watch -> watch.timer.cancel());
        watches = new HashMap<>();
    }
}
