package carousel.service.satellite.internal;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Resolves the host names of satellites outside the event loop, because a name server can take seconds. */
final class NameLookups {
    private static final int MAX_THREADS = 4;
    private static final Executor THREADS = threads();

    private NameLookups() {}

    private static Executor threads() {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                MAX_THREADS,
                MAX_THREADS,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("carousel-satellite-names", true));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    /**
     * Resolves an address. The result is still unresolved if the name is unknown.
     *
     * @param isWanted checked when a thread is free; if false, the lookup is skipped
     */
    static CompletableFuture<InetSocketAddress> resolve(InetSocketAddress address, BooleanSupplier isWanted) {
        return address.isUnresolved()
                ? CompletableFuture.supplyAsync(
                        () -> isWanted.getAsBoolean()
                                ? new InetSocketAddress(address.getHostString(), address.getPort())
                                : address,
                        THREADS)
                : CompletableFuture.completedFuture(address);
    }
}
