package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Coordinators on a simulated ring of four nodes, of which the first three vote. */
final class SimulatedCoordinators {
    /** Longer than the protocol's retries, and shorter than the operation timeout. */
    private static final long SETTLE_MILLIS = 3000;

    /** Together with {@link #SETTLE_MILLIS}, this outlasts an election and the lease of a session. */
    private static final long LEASE_MARGIN_MILLIS = 3000;

    final TimedGroup group;
    private final Map<Integer, Coordinator> nodes = new HashMap<>();

    SimulatedCoordinators(long seed) {
        group = new TimedGroup(seed, 4);
        for (int node = 1; node <= 3; node++) {
            open(node, builder -> builder.voters(1, 2, 3), null);
        }
        settle();
    }

    Coordinator open(int node, UnaryOperator<Coordinator.Builder> settings, @Nullable Executor executor) {
        Coordinator coordinator = settings.apply(Coordinator.builder(group.cpg(node)))
                .open(null, group.environment(), SimulatedCallbacks.of(group, executor));
        nodes.put(node, coordinator);
        return coordinator;
    }

    Coordinator node(int node) {
        return Objects.requireNonNull(nodes.get(node));
    }

    DistributedMap<String> map(int node) {
        return node(node).map("map", Codec.STRING);
    }

    void settle() {
        group.settle();
        group.advance(SETTLE_MILLIS);
        group.settle();
    }

    void isolateNodeThree() {
        group.change(List.of(Set.of(1, 2, 4), Set.of(3)));
        group.advance(LEASE_MARGIN_MILLIS);
        settle();
    }

    void heal() {
        group.change(List.of(Set.of(1, 2, 3, 4)));
        settle();
    }

    <T> T await(CompletableFuture<T> future) {
        settle();
        assertTrue(future.isDone(), "the future has completed");
        return future.join();
    }

    <E extends Throwable> E failure(Class<E> type, CompletableFuture<?> future) {
        return assertInstanceOf(
                type,
                assertThrows(CompletionException.class, () -> await(future)).getCause());
    }
}
