package carousel.service.maglev.internal.common.agreement;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Notifies the callers of commands when their changes are part of the agreed state. Use only on the event loop. */
public final class PendingChanges {
    private static final long TIMEOUT_SECONDS = 10;

    private record Pending(Map<String, Optional<String>> keys, CompletableFuture<Void> applied, LoopTimer timeout) {}

    private final EventLoop loop;
    private final List<Pending> pending = new ArrayList<>();

    public PendingChanges(EventLoop loop) {
        this.loop = loop;
    }

    /** Returns a future that completes when the agreed keys have these values, or fails after a timeout. */
    public CompletableFuture<Void> await(Map<String, Optional<String>> keys, AgreedState now) {
        CompletableFuture<Void> applied = new CompletableFuture<>();
        LoopTimer timeout = loop.newTimer(() -> {
            fail(applied);
            pending.removeIf(change -> change.applied().isDone());
        });
        timeout.start(TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
        pending.add(new Pending(keys, applied, timeout));
        agreed(now);
        return applied;
    }

    public void agreed(AgreedState now) {
        for (Pending change : List.copyOf(pending)) {
            if (change.keys().entrySet().stream()
                    .allMatch(key ->
                            key.getValue().equals(Optional.ofNullable(now.keys().get(key.getKey()))))) {
                pending.remove(change);
                change.timeout().cancel();
                change.applied().complete(null);
            }
        }
    }

    private static void fail(CompletableFuture<Void> applied) {
        applied.completeExceptionally(new IllegalStateException(
                "The balancers have not confirmed the change, probably because their membership changed. Try again."));
    }

    public void stop() {
        for (Pending change : pending) {
            change.timeout().cancel();
            fail(change.applied());
        }
        pending.clear();
    }
}
