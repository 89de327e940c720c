package carousel.engine.internal.process;

import carousel.api.loop.EventLoop;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports where the event loop is blocked, once for each such period. One thread at a time may call it. */
final class BlockedLoopReport {
    private final EventLoop loop;
    private final Function<String, Optional<String>> bundleOfClass;
    private final BiConsumer<String, Throwable> log;
    private volatile @Nullable Thread thread;
    private volatile boolean isProbing;
    private boolean isReported;

    BlockedLoopReport(
            EventLoop loop, Function<String, Optional<String>> bundleOfClass, BiConsumer<String, Throwable> log) {
        this.loop = loop;
        this.bundleOfClass = bundleOfClass;
        this.log = log;
        probe();
    }

    void probe() {
        if (!isProbing) {
            isProbing = true;
            isReported = false;
            loop.tryExecute(() -> {
                thread = Thread.currentThread();
                isProbing = false;
            });
        }
    }

    /** Returns whether the last probe has not run yet. */
    boolean isProbing() {
        return isProbing;
    }

    /** Logs the loop's stack if the last probe has not run. */
    void check() {
        Thread blocked = thread;
        if (!isProbing || isReported || blocked == null || !blocked.isAlive()) {
            return;
        }
        isReported = true;
        Throwable stack = new Throwable("The stack of the event loop");
        stack.setStackTrace(blocked.getStackTrace());
        String bundles = Stream.of(stack.getStackTrace())
                .flatMap(frame -> bundleOfClass.apply(frame.getClassName()).stream())
                .distinct()
                .collect(Collectors.joining(", called by "));
        log.accept(
                "The event loop is blocked" + (bundles.isEmpty() ? "" : " in the bundle " + bundles)
                        + ". The node takes no part in the ring until that call returns, or until you restart it.",
                stack);
    }
}
