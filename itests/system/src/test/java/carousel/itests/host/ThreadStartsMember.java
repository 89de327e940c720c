package carousel.itests.host;

import carousel.blocks.LockHandle;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import carousel.embedded.LoopbackCluster;
import java.nio.file.Path;
import java.time.Duration;

/** The application of {@link ThreadStartsIT}. It takes a lock in both kinds of embedded cluster. */
public final class ThreadStartsMember {
    private ThreadStartsMember() {}

    public static void main(String[] arguments) throws InterruptedException {
        try (ClusterNode node = Carousel.cluster("threads")
                .members("127.0.0.1")
                .dataDirectory(Path.of(arguments[0]))
                .start()) {
            System.out.println("started");
            count(node);
        }
        try (LoopbackCluster cluster = Carousel.loopback(2)) {
            count(cluster.node(2));
        }
        // This node is left to its shutdown hook.
        Carousel.cluster("threads").members("127.0.0.1").inMemory().start();
        System.exit(0);
    }

    private static void count(ClusterNode node) throws InterruptedException {
        try (LockHandle held =
                node.lock("work").tryAcquire(Duration.ofMinutes(2)).orElseThrow()) {
            System.out.println(held.fencingToken() + " " + node.counter("work").incrementAndGet());
        }
    }
}
