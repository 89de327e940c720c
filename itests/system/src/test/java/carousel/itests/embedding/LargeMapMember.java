package carousel.itests.embedding;

import carousel.blocks.Codec;
import carousel.blocks.DistributedMap;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** A program with an embedded node for {@link LargeMapIT}. It answers each line of its input with one line. */
public final class LargeMapMember {
    private static final int BYTES_IN_FLIGHT = 1 << 20;
    private static final int MAX_WRITES_IN_FLIGHT = 1000;

    private LargeMapMember() {}

    /** Arguments: the last byte of the own address, and the limit of the state in bytes. */
    public static void main(String[] arguments) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        try (ClusterNode node = Carousel.cluster("large")
                .members("127.44.0.1", "127.44.0.2", "127.44.0.3")
                .localAddress("127.44.0." + arguments[0])
                .voters(1, 2) // The third node starts when the map is full.
                .maxStateBytes(Long.parseLong(arguments[1]))
                .failureTimeout(Duration.ofSeconds(20))
                .inMemory()
                .awaitMajority(false)
                .start()) {
            DistributedMap<byte[]> map = node.map("large", Codec.BYTES);
            long startNanos = System.nanoTime();
            node.awaitAvailable(Duration.ofMinutes(5));
            System.out.println(millisSince(startNanos));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ", -1);
                System.out.println(
                        switch (words[0]) {
                            case "fill" -> fill(map, Integer.parseInt(words[1]), Integer.parseInt(words[2]));
                            case "write" -> write(map, Integer.parseInt(words[1]));
                            case "size" -> map.size();
                            default -> usedMegabytes();
                        });
            }
        }
    }

    private static long fill(DistributedMap<byte[]> map, int entries, int valueBytes) {
        Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int i = 0; i < entries; i++) {
            inFlight.add(map.putAsync("key" + i, new byte[valueBytes]));
            if (inFlight.size() >= Math.min(MAX_WRITES_IN_FLIGHT, BYTES_IN_FLIGHT / valueBytes)) {
                inFlight.remove().join();
            }
        }
        inFlight.forEach(CompletableFuture::join);
        return map.size();
    }

    /** Overwrites an entry, and returns how many milliseconds that took. */
    private static long write(DistributedMap<byte[]> map, int valueBytes) {
        long startNanos = System.nanoTime();
        map.put("key0", new byte[valueBytes]);
        return millisSince(startNanos);
    }

    private static long millisSince(long startNanos) {
        return Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
    }

    private static long usedMegabytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / 1_000_000;
    }
}
