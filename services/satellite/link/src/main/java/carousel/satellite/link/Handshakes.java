package carousel.satellite.link;

import carousel.api.process.ThreadPools;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The threads that compute TLS handshakes. They leave half of the CPUs to the ring. The shared executor is unsuitable,
 * because it takes a backlog of handshakes for blocked tasks, and adds threads.
 */
public final class Handshakes {
    private static final Executor THREADS = ThreadPools.upTo(
            maxThreads(Runtime.getRuntime().availableProcessors()), "carousel-satellite-tls", Duration.ofSeconds(5));

    private Handshakes() {}

    /** Returns the executor, which queues tasks while all its threads are busy. Thread-safe. */
    public static Executor executor() {
        return THREADS;
    }

    static int maxThreads(int cpus) {
        return Math.max(1, cpus / 2);
    }
}
