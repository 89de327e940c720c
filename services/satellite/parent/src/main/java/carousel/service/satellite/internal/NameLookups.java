package carousel.service.satellite.internal;

import carousel.api.loop.EventLoop;
import carousel.api.process.ThreadPools;
import carousel.service.satellite.internal.config.Satellite;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the host names of satellites outside the event loop. A silent name server blocks a thread for many seconds,
 * so a name whose last lookup was slow uses other threads than the rest. Use an instance on the event loop only.
 */
final class NameLookups {
    /** A thread starts only while all others are busy, so this many exist only while a name server is silent. */
    private static final Executor THREADS = ThreadPools.upTo(256, "carousel-satellite-names", Duration.ofSeconds(1));

    private static final Executor SLOW_THREADS =
            ThreadPools.upTo(32, "carousel-satellite-slow-names", Duration.ofSeconds(1));

    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A result can wait this long for its connection attempt. The JVM caches an address for the same time. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final class Lookup {
        final InetSocketAddress name;

        @Nullable
        InetSocketAddress result;

        @Nullable
        Runnable then;

        long endNanos;

        Lookup(InetSocketAddress name) {
            this.name = name;
        }
    }

    private final EventLoop loop;
    private final UnaryOperator<InetSocketAddress> resolver;
    private final Executor threads;
    private final Executor slowThreads;

    /** The running lookups and the unused results, by satellite. */
    private final Map<Integer, Lookup> lookups = new HashMap<>();

    private final Set<Integer> slow = new HashSet<>();
    private volatile boolean isClosed;

    NameLookups(EventLoop loop) {
        this(loop, NameLookups::lookUp, THREADS, SLOW_THREADS);
    }

    NameLookups(EventLoop loop, UnaryOperator<InetSocketAddress> resolver, Executor threads, Executor slowThreads) {
        this.loop = loop;
        this.resolver = resolver;
        this.threads = threads;
        this.slowThreads = slowThreads;
    }

    /** Implements {@link Dialler#isResolved}. */
    boolean isResolved(Satellite satellite, @Nullable Runnable then) {
        if (!satellite.address().isUnresolved()) {
            return true;
        }
        Lookup lookup = lookups.get(satellite.nodeId());
        if (lookup == null
                || !lookup.name.equals(satellite.address())
                || (lookup.result != null && loop.nanoTime() - lookup.endNanos > MAX_AGE_NANOS)) {
            lookup = start(satellite);
        }
        if (lookup.result == null && then != null) {
            lookup.then = then;
        }
        return lookup.result != null;
    }

    private Lookup start(Satellite satellite) {
        int id = satellite.nodeId();
        Lookup lookup = new Lookup(satellite.address());
        lookups.put(id, lookup);
        (slow.contains(id) ? slowThreads : threads).execute(() -> {
            if (!isClosed) {
                long startNanos = loop.nanoTime();
                InetSocketAddress result = resolver.apply(lookup.name);
                boolean wasSlow = loop.nanoTime() - startNanos >= SLOW_NANOS;
                loop.tryExecute(() -> ended(id, lookup, result, wasSlow));
            }
        });
        return lookup;
    }

    private void ended(int satellite, Lookup lookup, InetSocketAddress result, boolean wasSlow) {
        lookup.result = result;
        lookup.endNanos = loop.nanoTime();
        // The JVM repeats a failure from its cache for 10 s, so only a quick success shows that the server responds.
        if (wasSlow) {
            slow.add(satellite);
        } else if (!result.isUnresolved()) {
            slow.remove(satellite);
        }
        if (lookup.then != null && !isClosed) {
            lookup.then.run();
        }
    }

    /**
     * Returns a satellite's address for one connection attempt. It is unresolved if the name is unknown, and null
     * unless {@link #isResolved} has returned true.
     */
    @Nullable
    InetSocketAddress take(Satellite satellite) {
        if (!satellite.address().isUnresolved()) {
            return satellite.address();
        }
        Lookup lookup = lookups.remove(satellite.nodeId());
        return lookup != null && lookup.name.equals(satellite.address()) ? lookup.result : null;
    }

    /** Skips the lookups that have not started. */
    void close() {
        isClosed = true;
    }

    /**
     * Resolves an address once. The result is still unresolved if the name is unknown. Thread-safe.
     *
     * @param isWanted checked when a thread is free; if false, the lookup is skipped
     */
    static CompletableFuture<InetSocketAddress> resolve(InetSocketAddress address, BooleanSupplier isWanted) {
        return address.isUnresolved()
                ? CompletableFuture.supplyAsync(() -> isWanted.getAsBoolean() ? lookUp(address) : address, THREADS)
                : CompletableFuture.completedFuture(address);
    }

    private static InetSocketAddress lookUp(InetSocketAddress name) {
        return new InetSocketAddress(name.getHostString(), name.getPort());
    }
}
