package carousel.itests.embedding;

import carousel.blocks.Codec;
import carousel.blocks.LockHandle;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import carousel.embedded.LoopbackCluster;
import carousel.embedded.NodeBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Does what a developer does with the library, in the working directory, and prints the results. */
public final class LaptopApplication {
    private LaptopApplication() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path work = Files.createDirectories(Path.of("my work"));
        NodeBuilder builder = Carousel.cluster("laptop")
                .members("127.0.0.1")
                .sharedSecret(new byte[128])
                .dataDirectory(work.resolve("data"));
        try (ClusterNode node = builder.start()) {
            node.counter("orders").incrementAndGet();
            node.administration().backup(work.resolve("backup"));
            node.counter("orders").incrementAndGet();
            for (int i = 0; i < 200; i++) { // A compaction renames and deletes files, which Windows restricts.
                node.map("ballast", Codec.BYTES).put("key", new byte[200_000]);
            }
        }
        try (ClusterNode node = builder.start()) {
            System.out.println("restarted with " + node.counter("orders").get());
            node.administration().restore(work.resolve("backup"));
            System.out.println("restored " + node.counter("orders").get());
        }
        try (LoopbackCluster cluster = Carousel.loopback(3)) {
            cluster.nodes().forEach(node -> node.counter("nodes").incrementAndGet());
            System.out.println("tested with " + cluster.node(1).counter("nodes").get());
        }
        runThreeInstances();
    }

    private static void runThreeInstances() throws InterruptedException {
        List<CompletableFuture<ClusterNode>> starts = Stream.generate(() -> CompletableFuture.supplyAsync(
                        () -> Carousel.cluster("orders")
                                .members("127.0.0.1", "127.0.0.2", "127.0.0.3")
                                .inMemory()
                                .start(),
                        task -> new Thread(task).start()))
                .limit(3)
                .toList();
        List<ClusterNode> nodes = starts.stream().map(CompletableFuture::join).toList();
        try {
            long token = nodes.get(0).lock("invoices").acquire().fencingToken();
            nodes.get(0).close();
            try (LockHandle next = nodes.get(1).lock("invoices").acquire()) {
                System.out.println("handed over " + (next.fencingToken() > token));
            }
        } finally {
            nodes.forEach(ClusterNode::close);
        }
    }
}
