package carousel.service.maglev.internal.control;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.service.maglev.internal.control.Configuration.PoolPlan;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Signals when backends in slow start are due for their next step. The signal repeats until the step is agreed, because
 * the node that should propose it may have left. Use only on the loop.
 */
final class Ramps {
    private static final long SHORTEST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Steps that fall due within this time are reported together. */
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final EventLoop loop;
    private final Consumer<SortedMap<String, Integer>> due;
    private final Map<String, Ramp> ramps = new HashMap<>();
    private final LoopTimer telling;
    private SortedMap<String, Integer> steps = new TreeMap<>();

    /** Creates timers that pass the due backends and their next steps to {@code due}. */
    Ramps(EventLoop loop, Consumer<SortedMap<String, Integer>> due) {
        this.loop = loop;
        this.due = due;
        telling = loop.newTimer(this::tell);
    }

    /** The timer of one backend's current step. */
    private final class Ramp {
        final int step;
        final LoopTimer timer = loop.newTimer(this::expired);
        private final String backend;
        private final long pauseNanos;

        Ramp(String backend, int step, int slowStartMillis) {
            this.backend = backend;
            this.step = step;
            pauseNanos = Math.max(SHORTEST_NANOS, TimeUnit.MILLISECONDS.toNanos(slowStartMillis) / Agreement.STEPS);
            timer.start(pauseNanos);
        }

        private void expired() {
            timer.start(pauseNanos);
            steps.put(backend, step + 1);
            if (!telling.isRunning()) {
                telling.start(GATHER_NANOS);
            }
        }
    }

    private void tell() {
        SortedMap<String, Integer> all = steps;
        steps = new TreeMap<>();
        due.accept(all);
    }

    /** Adjusts the timers to the agreed steps. */
    void follow(Agreed agreed, Configuration configuration) {
        ramps.entrySet().removeIf(entry -> {
            boolean isOver = !Integer.valueOf(entry.getValue().step)
                    .equals(agreed.steps().get(entry.getKey()));
            if (isOver) {
                entry.getValue().timer.cancel();
            }
            return isOver;
        });
        agreed.steps().forEach((backend, step) -> {
            PoolPlan pool = configuration.pools().get(backend.substring(0, backend.indexOf('/')));
            if (pool != null) {
                ramps.computeIfAbsent(backend, key -> new Ramp(key, step, pool.slowStartMillis()));
            }
        });
    }

    void stop() {
        telling.cancel();
        ramps.values().forEach(ramp -> ramp.timer.cancel());
        ramps.clear();
    }
}
