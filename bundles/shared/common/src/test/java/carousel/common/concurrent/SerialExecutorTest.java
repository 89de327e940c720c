package carousel.common.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SerialExecutorTest {
    private final Queue<Runnable> turns = new ArrayDeque<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final List<Integer> done = new ArrayList<>();
    private boolean isRejecting;
    private final SerialExecutor executor = new SerialExecutor(this::submit, failures::add);

    private void submit(Runnable turn) {
        if (isRejecting) {
            throw new RejectedExecutionException();
        }
        turns.add(turn);
    }

    @Test
    void keepsOrderAndReleasesTheThreadBetweenTurns() {
        IntStream.range(0, 100).forEach(i -> executor.execute(() -> done.add(i)));
        assertEquals(1, turns.size());
        turns.remove().run();
        assertEquals(64, done.size());
        turns.remove().run();
        assertEquals(IntStream.range(0, 100).boxed().toList(), done);
        assertEquals(0, turns.size());
    }

    @Test
    void reportsFailureAndContinues() {
        Error failure = new AssertionError();
        executor.execute(() -> {
            throw failure;
        });
        executor.execute(() -> done.add(1));
        turns.remove().run();
        assertEquals(List.of(failure), failures);
        assertEquals(List.of(1), done);
    }

    @Test
    void discardsOnlyRejectedTasks() {
        isRejecting = true;
        executor.execute(() -> done.add(1));
        isRejecting = false;
        executor.execute(() -> done.add(2));
        turns.remove().run();
        assertEquals(List.of(2), done);
    }
}
