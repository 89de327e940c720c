package carousel.embedded;

import carousel.blocks.LockHandle;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Holds a lock while its JVM exits, as a server does that drains its requests. It begins to exit at the first line of
 * its input, and finishes its work at the second.
 */
public final class BusyHolder {
    private BusyHolder() {}

    /** Takes the addresses of three members, and runs the third. */
    public static void main(String[] addresses) throws IOException, InterruptedException {
        ClusterNode node = Carousel.cluster("test")
                .members(addresses)
                .localAddress(addresses[2])
                .inMemory()
                .failureTimeout(Duration.ofSeconds(20))
                .revocationTimeout(Duration.ofMillis(100))
                .start();
        CompletableFuture<Void> finished = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(finished::join));
        try (LockHandle held = node.lock("work").acquire()) {
            System.out.println("holds " + held.fencingToken());
            System.in.read();
            new Thread(() -> System.exit(0)).start();
            System.in.read();
        } finally {
            finished.complete(null);
        }
    }
}
