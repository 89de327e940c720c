package carousel.service.maglev.internal.common.agreement;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Signals when a backend in slow start is due for its next weight increase (step). The signal repeats until the cluster
 * has agreed on the step, because the node that should propose it may have left. Use only on the event loop.
 */
public final class SlowStartTimers {
    private static final long MIN_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Steps that fall due within this time are reported together. */
    private static final long BATCH_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final EventLoop loop;
    private final Consumer<SortedMap<String, Integer>> due;
    private final Map<String, StepTimer> timers = new HashMap<>();
    private final LoopTimer reportTimer;
    private SortedMap<String, Integer> steps = new TreeMap<>();

    /** Creates timers that pass the due backends and their next steps to {@code due}. */
    public SlowStartTimers(EventLoop loop, Consumer<SortedMap<String, Integer>> due) {
        this.loop = loop;
        this.due = due;
        reportTimer = loop.newTimer(this::reportDueSteps);
    }

    /** The timer of one backend's current step. */
    private final class StepTimer {
        final int step;
        final LoopTimer timer = loop.newTimer(this::expired);
        private final String backend;
        private final long stepNanos;

        StepTimer(String backend, int step, int slowStartMillis) {
            this.backend = backend;
            this.step = step;
            stepNanos = Math.max(MIN_STEP_NANOS, TimeUnit.MILLISECONDS.toNanos(slowStartMillis) / StateAgreement.STEPS);
            timer.start(stepNanos);
        }

        private void expired() {
            timer.start(stepNanos);
            steps.put(backend, step + 1);
            if (!reportTimer.isRunning()) {
                reportTimer.start(BATCH_DELAY_NANOS);
            }
        }
    }

    private void reportDueSteps() {
        SortedMap<String, Integer> all = steps;
        steps = new TreeMap<>();
        due.accept(all);
    }

    /** Starts and cancels timers to match the slow-start step that the cluster has agreed on for each backend. */
    public void apply(AgreedState agreed, MaglevSettings configuration) {
        timers.entrySet().removeIf(entry -> {
            boolean isObsolete = !Integer.valueOf(entry.getValue().step)
                    .equals(agreed.steps().get(entry.getKey()));
            if (isObsolete) {
                entry.getValue().timer.cancel();
            }
            return isObsolete;
        });
        agreed.steps().forEach((backend, step) -> {
            PoolSettings pool = configuration.pools().get(backend.substring(0, backend.indexOf('/')));
            if (pool != null) {
                timers.computeIfAbsent(backend, key -> new StepTimer(key, step, pool.slowStartMillis()));
            }
        });
    }

    public void stop() {
        reportTimer.cancel();
        timers.values().forEach(step -> step.timer.cancel());
        timers.clear();
    }
}
