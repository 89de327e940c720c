package carousel.benchmarks.coordination;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Runs clients that each start their next operation when the previous one has completed. A failure fails the run. */
final class Load {
    static final byte[] VALUE = new byte[100];

    private static final int WRITES_IN_FLIGHT = 50;
    private static final String[] KEYS =
            IntStream.range(0, 1000).mapToObj(number -> "key" + number).toArray(String[]::new);

    record Result(int count, long nanos, long minNanos, long p50Nanos, long p99Nanos) {}

    private final Function<String, CompletableFuture<?>> operation;

    private Load(Function<String, CompletableFuture<?>> operation) {
        this.operation = operation;
    }

    static Load writes(Store store) {
        return new Load(key -> store.put(key, VALUE));
    }

    /** Returns a load that fails unless each read finds a value, so {@link #writeAllKeys} must have run. */
    static Load reads(Store store) {
        return new Load(key -> store.get(key).thenAccept(value -> {
            if (!Arrays.equals(value, VALUE)) {
                throw new IllegalStateException("A read of " + key + " returned " + Arrays.toString(value));
            }
        }));
    }

    /** Writes each key once, and returns the number of keys. */
    static int writeAllKeys(Store store) {
        for (var batch : Arrays.stream(KEYS)
                .gather(Gatherers.windowFixed(WRITES_IN_FLIGHT))
                .toList()) {
            CompletableFuture.allOf(
                            batch.stream().map(key -> store.put(key, VALUE)).toArray(CompletableFuture<?>[]::new))
                    .join();
        }
        return KEYS.length;
    }

    Result run(int clients, long nanos) {
        long startNanos = System.nanoTime();
        Client[] all = new Client[clients];
        Arrays.setAll(all, number -> new Client(startNanos + nanos));
        Arrays.stream(all).forEach(Client::next);
        Arrays.stream(all).forEach(client -> client.finished.join());
        long elapsedNanos = System.nanoTime() - startNanos;
        long[] sorted = Arrays.stream(all)
                .flatMapToLong(client -> client.finished.join())
                .sorted()
                .toArray();
        return new Result(
                sorted.length,
                elapsedNanos,
                sorted[0],
                sorted[sorted.length / 2],
                sorted[(int) (sorted.length * 0.99)]);
    }

    private final class Client {
        /** Completes with the latencies of all operations, in nanoseconds. */
        final CompletableFuture<LongStream> finished = new CompletableFuture<>();

        private final LongStream.Builder latencies = LongStream.builder();
        private final long endNanos;

        Client(long endNanos) {
            this.endNanos = endNanos;
        }

        void next() {
            long startNanos = System.nanoTime();
            String key = KEYS[ThreadLocalRandom.current().nextInt(KEYS.length)];
            var _ = operation.apply(key).whenComplete((result, failure) -> {
                long nowNanos = System.nanoTime();
                latencies.add(nowNanos - startNanos);
                if (failure != null) {
                    finished.completeExceptionally(failure);
                } else if (nowNanos < endNanos) {
                    next();
                } else {
                    finished.complete(latencies.build());
                }
            });
        }
    }
}
