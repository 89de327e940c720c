package carousel.benchmarks.coordination;

import carousel.blocks.Codec;
import carousel.blocks.DistributedMap;
import carousel.blocks.LockHandle;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import carousel.embedded.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An embedded node with a data directory and default settings. Like the peers, it does not encrypt. */
final class CarouselStore implements Store {
    private final int nodeId;
    private final ClusterNode node;
    private final DistributedMap<byte[]> map;
    private volatile @Nullable LockHandle held;

    CarouselStore(List<String> addresses, int index, Path directory, long maxStateBytes) {
        nodeId = index + 1;
        node = Carousel.cluster("bench")
                .members(addresses.toArray(String[]::new))
                .localAddress(addresses.get(index))
                .transport(Transport.valueOf(System.getProperty("bench.transport")))
                .unencrypted()
                .dataDirectory(directory)
                .maxStateBytes(maxStateBytes)
                .timeout(Duration.ofMinutes(5))
                .start();
        map = node.map("bench", Codec.BYTES);
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value) {
        return map.putAsync(key, value);
    }

    @Override
    public CompletableFuture<byte[]> get(String key) {
        return map.getAsync(key).thenApply(value -> value.orElseGet(() -> new byte[0]));
    }

    @Override
    public CompletableFuture<?> acquire() {
        return node.lock("bench").acquireAsync().thenAccept(handle -> held = handle);
    }

    @Override
    public CompletableFuture<?> release() {
        Objects.requireNonNull(held).close();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean isLeader() {
        return node.coordinator().administration().members().stream()
                .anyMatch(member -> member.leader() && member.nodeId() == nodeId);
    }

    int localSize() {
        return map.localSize();
    }
}
