package carousel.service.maglev.internal.control;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.service.maglev.internal.control.Configuration.BackendPlan;
import carousel.service.maglev.internal.control.Configuration.Check;
import carousel.service.maglev.internal.control.Configuration.PoolPlan;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic health checks and reports the results. Pools with the same check share one probe per address. Use
 * only on the loop.
 */
final class HealthMonitor {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** Results within this time are reported together, because a pulled cable can take down thousands of backends. */
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final EventLoop loop;
    private final Prober prober;
    private final Consumer<Findings> changed;
    private final LoopTimer telling;

    /** The configuration being monitored; null before the first one. */
    private @Nullable Configuration followed;

    /** By probe name. */
    private Map<String, Watch> watches = new HashMap<>();

    private Findings told = Findings.NOTHING;
    private Map<String, Long> signals = Map.of();

    /** Creates a monitor that calls {@code changed} whenever the results differ from the previous ones. */
    HealthMonitor(EventLoop loop, Prober prober, Consumer<Findings> changed) {
        this.loop = loop;
        this.prober = prober;
        this.changed = changed;
        telling = loop.newTimer(this::tell);
    }

    /** The health state of one address under one check. */
    private final class Watch {
        final Probe probe;
        final LoopTimer timer = loop.newTimer(this::ask);
        boolean isDead;
        Answered answers = Answered.NEVER;

        /** The number of consecutive results that contradict the current state. */
        private int against;

        private boolean isAsking;
        private long askedNanos;

        /** Inherits the state of {@code before}, the watch with the same name but different settings, if any. */
        Watch(Probe probe, @Nullable Watch before) {
            this.probe = probe;
            if (before != null) {
                isDead = before.isDead;
                answers = before.answers;
            }
        }

        boolean isKnown() {
            return !answers.equals(Answered.NEVER);
        }

        void ask() {
            timer.start(TimeUnit.MILLISECONDS.toNanos(probe.check().intervalMillis()));
            if (!isAsking) {
                isAsking = true;
                askedNanos = loop.nanoTime();
                prober.ask(probe, this::answered);
            }
        }

        /** Records a result. The first result applies immediately, because there is no known state to protect. */
        private void answered(boolean lives) {
            isAsking = false;
            if (!equals(watches.get(probe.name()))) {
                return; // the watch was removed or replaced
            }
            boolean isFirst = !isKnown();
            answers = answers.and(lives, TimeUnit.NANOSECONDS.toMicros(loop.nanoTime() - askedNanos));
            against = lives == isDead ? against + 1 : 0;
            Check check = probe.check();
            if (against > 0 && (isFirst || against >= (lives ? check.rise() : check.fall()))) {
                isDead = !lives;
                against = 0;
                LOG.info(
                        "{} is found {} by the check {}",
                        probe.address().getHostAddress(),
                        lives ? "alive" : "dead",
                        check.name());
            }
            if (!telling.isRunning()) {
                telling.start(GATHER_NANOS);
            }
        }
    }

    /** Monitors exactly the backends of this configuration. */
    void follow(Configuration configuration) {
        if (configuration.equals(followed)) {
            return;
        }
        followed = configuration;
        Map<String, Watch> before = watches;
        Map<String, Watch> next = new HashMap<>();
        for (PoolPlan pool : configuration.pools().values()) {
            Check check = pool.check();
            if (check == null) {
                continue;
            }
            for (BackendPlan backend : pool.backends()) {
                Probe probe = new Probe(check, backend.address());
                next.computeIfAbsent(probe.name(), name -> {
                    Watch known = before.get(name);
                    return known != null && known.probe.equals(probe) ? known : new Watch(probe, known);
                });
            }
        }
        watches = next;
        before.forEach((name, watch) -> {
            if (!watch.equals(next.get(name))) {
                watch.timer.cancel();
            }
        });
        next.forEach((name, watch) -> {
            if (!watch.equals(before.get(name))) {
                watch.ask();
            }
        });
        tell();
    }

    /**
     * Immediately checks each backend that a router has reported unreachable since the last call, according to the
     * counters of the data planes.
     */
    void hear(Map<String, Long> counters) {
        Map<String, Long> before = signals;
        signals = counters;
        if (followed == null) {
            return;
        }
        for (PoolPlan pool : followed.pools().values()) {
            for (BackendPlan backend : pool.backends()) {
                String name = "backend." + pool.name() + "." + backend.name() + ".passive_signals";
                if (counters.getOrDefault(name, 0L) > before.getOrDefault(name, 0L)) {
                    watches.values().stream()
                            .filter(watch -> watch.probe.address().equals(backend.address()))
                            .forEach(Watch::ask);
                }
            }
        }
    }

    /**
     * Reports changed results. Once complete they stay complete, so a new backend does not void this node's other
     * votes.
     */
    private void tell() {
        Set<String> dead = new HashSet<>();
        boolean isComplete = true;
        for (Map.Entry<String, Watch> entry : watches.entrySet()) {
            isComplete &= entry.getValue().isKnown();
            if (entry.getValue().isDead) {
                dead.add(entry.getKey());
            }
        }
        Findings found = new Findings(dead, isComplete || told.isComplete());
        if (!found.equals(told)) {
            told = found;
            changed.accept(found);
        }
    }

    /** Returns the check statistics by probe name. */
    Map<String, Answered> answers() {
        Map<String, Answered> answers = new TreeMap<>();
        watches.forEach((name, watch) -> answers.put(name, watch.answers));
        return answers;
    }

    void stop() {
        telling.cancel();
        watches.values().forEach(watch -> watch.timer.cancel());
        watches = new HashMap<>();
    }
}
