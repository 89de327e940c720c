package carousel.benchmarks.coordination;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Runs clients that each start their next write when the previous one has completed. A failed write fails the run. */
final class Load {
    static final byte[] VALUE = new byte[100];

    private static final String[] KEYS =
            IntStream.range(0, 1000).mapToObj(number -> "key" + number).toArray(String[]::new);

    record Result(int writes, long nanos, long p50Nanos, long p99Nanos) {}

    private Load() {}

    static Result run(Store store, int clients, long nanos) {
        long startNanos = System.nanoTime();
        Client[] all = new Client[clients];
        Arrays.setAll(all, number -> new Client(store, startNanos + nanos));
        Arrays.stream(all).forEach(Client::write);
        Arrays.stream(all).forEach(client -> client.finished.join());
        long elapsedNanos = System.nanoTime() - startNanos;
        long[] sorted = Arrays.stream(all)
                .flatMapToLong(client -> client.finished.join())
                .sorted()
                .toArray();
        return new Result(sorted.length, elapsedNanos, sorted[sorted.length / 2], sorted[(int) (sorted.length * 0.99)]);
    }

    private static final class Client {
        /** Completes with the latencies of all writes, in nanoseconds. */
        final CompletableFuture<LongStream> finished = new CompletableFuture<>();

        private final LongStream.Builder latencies = LongStream.builder();
        private final Store store;
        private final long endNanos;

        Client(Store store, long endNanos) {
            this.store = store;
            this.endNanos = endNanos;
        }

        void write() {
            long startNanos = System.nanoTime();
            String key = KEYS[ThreadLocalRandom.current().nextInt(KEYS.length)];
            store.put(key, VALUE).whenComplete((result, failure) -> {
                long nowNanos = System.nanoTime();
                latencies.add(nowNanos - startNanos);
                if (failure != null) {
                    finished.completeExceptionally(failure);
                } else if (nowNanos < endNanos) {
                    write();
                } else {
                    finished.complete(latencies.build());
                }
            });
        }
    }
}
