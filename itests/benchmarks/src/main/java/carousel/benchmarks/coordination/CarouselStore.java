package carousel.benchmarks.coordination;

import carousel.blocks.Codec;
import carousel.blocks.DistributedMap;
import carousel.blocks.LockHandle;
import carousel.blocks.internal.replication.Replica;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import carousel.embedded.Transport;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An embedded node with a data directory and default settings. */
final class CarouselStore implements Store {
    private final int nodeId;
    private final ClusterNode node;
    private final DistributedMap<byte[]> map;
    private volatile @Nullable LockHandle held;

    CarouselStore(int index, Path directory, long maxStateBytes) {
        nodeId = index + 1;
        node = Carousel.cluster("bench")
                .members(ADDRESSES.toArray(String[]::new))
                .localAddress(ADDRESSES.get(index))
                .transport(Transport.valueOf(System.getProperty("bench.transport")))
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
    public CompletableFuture<?> acquire() {
        return node.lock("bench").acquireAsync().thenAccept(handle -> held = handle);
    }

    @Override
    public CompletableFuture<?> release() {
        Objects.requireNonNull(held).close();
        return CompletableFuture.completedFuture(null);
    }

    /** Uses reflection, because the API does not reveal the leader. */
    @Override
    public boolean isLeader() throws ReflectiveOperationException {
        Replica replica = (Replica) field(field(node.coordinator(), "objects"), "replica");
        return replica.status().leader() == nodeId;
    }

    int localSize() {
        return map.localSize();
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
