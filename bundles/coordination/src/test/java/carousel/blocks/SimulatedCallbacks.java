package carousel.blocks;

import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.replication.Environment;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Runs callbacks and timeouts in the steps and the time of a {@link TimedGroup}. */
final class SimulatedCallbacks {
    private SimulatedCallbacks() {}

    static Callbacks of(TimedGroup group) {
        return of(group, null);
    }

    static Callbacks of(TimedGroup group, @Nullable Executor application) {
        Environment timers = group.environment();
        return new Callbacks(group.executor(), application, (delay, task) -> {
            AtomicBoolean isCancelled = new AtomicBoolean();
            timers.schedule(delay.toMillis(), () -> {
                if (!isCancelled.get()) {
                    task.run();
                }
            });
            return () -> isCancelled.set(true);
        });
    }
}
