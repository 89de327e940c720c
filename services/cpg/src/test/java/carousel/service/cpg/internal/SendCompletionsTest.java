package carousel.service.cpg.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SendCompletionsTest {
    @Test
    void callbackCanWaitForLaterResults() throws Exception {
        CompletableFuture<String> first = new CompletableFuture<>();
        CompletableFuture<String> second = new CompletableFuture<>();
        CompletableFuture<String> third = new CompletableFuture<>();
        List<Runnable> results = List.of(
                () -> first.complete(second.join()), () -> second.complete(third.join()), () -> third.complete("told"));
        ForkJoinPool pool = new ForkJoinPool(1);
        try {
            pool.execute(new SendCompletions(results, pool));
            assertEquals("told", first.get(20, TimeUnit.SECONDS));
        } finally {
            pool.shutdownNow();
        }
    }

    @Test
    void inlineExecutorCompletesEachResultOnceInOrder() {
        List<Integer> all = IntStream.range(0, 50_000).boxed().toList();
        List<Integer> completed = new ArrayList<>();
        new SendCompletions(
                        all.stream()
                                .<Runnable>map(number -> () -> completed.add(number))
                                .toList(),
                        Runnable::run)
                .run();
        assertEquals(all, completed);
    }
}
