package carousel.service.satellite.internal;

import carousel.api.process.ThreadPools;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** Resolves the host names of satellites outside the event loop, because a name server can take seconds. */
final class NameLookups {
    private static final int MAX_THREADS = 4;
    private static final Executor THREADS =
            ThreadPools.upTo(MAX_THREADS, "carousel-satellite-names", Duration.ofSeconds(1));

    private NameLookups() {}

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
