package carousel.service.notify.internal;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Resolves the addresses of members to host names, as {@code corosync-notifyd} does. The name server often fails
 * together with a member, so the wait is limited.
 */
final class HostNameResolver {
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(1);

    private final UnaryOperator<String> resolver;
    private final Executor executor;
    private final Duration timeout;
    private final Map<String, String> lastKnown = new ConcurrentHashMap<>();

    /** Guarded by this. At most one thread waits for each address. */
    private final Map<String, CompletableFuture<String>> lookups = new HashMap<>();

    /** @param resolver returns the name, or the address if there is none; may block */
    HostNameResolver(UnaryOperator<String> resolver, Executor executor, Duration timeout) {
        this.resolver = resolver;
        this.executor = executor;
        this.timeout = timeout;
    }

    /** Returns the name. If the lookup fails or times out, returns the last known name, or else the address. */
    synchronized CompletableFuture<String> of(String address) {
        CompletableFuture<String> lookup = lookups.get(address);
        if (lookup == null || lookup.isDone()) {
            lookup = CompletableFuture.supplyAsync(() -> resolve(address), executor);
            lookups.put(address, lookup);
        }
        return lookup.copy()
                .completeOnTimeout(lastKnown.getOrDefault(address, address), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private String resolve(String address) {
        String name = resolver.apply(address);
        if (!name.equals(address)) {
            lastKnown.put(address, name);
        }
        return lastKnown.getOrDefault(address, address);
    }

    static String reverseLookup(String address) {
        try {
            InetAddress parsed = InetAddress.getAllByName(address)[0];
            String name = parsed.getCanonicalHostName();
            return name.equals(parsed.getHostAddress()) ? address : name;
        } catch (UnknownHostException e) {
            return address;
        }
    }
}
