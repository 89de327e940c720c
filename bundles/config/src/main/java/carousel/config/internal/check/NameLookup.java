package carousel.config.internal.check;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.os.HostNames;
import carousel.api.process.ThreadPools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Resolves the missing entries of a {@link NameTable} concurrently, each on its own thread. A resolver call cannot be
 * cancelled, so a call that times out is abandoned with its thread and does not delay later lookups.
 */
public final class NameLookup {
    /** The timeout of name lookups. It allows for the 10 s that the resolver may take to try a second name server. */
    public static final long TIMEOUT_MILLIS = 20_000;

    private static final long IDLE_SECONDS = 1;

    private static final Logger LOG = SubsystemLog.of("MAIN");

    private final Supplier<HostNames> resolver;
    private final long timeoutMillis;
    private final Executor threads =
            ThreadPools.upTo(Integer.MAX_VALUE, "carousel-names", Duration.ofSeconds(IDLE_SECONDS));

    /**
     * @param resolver supplies the resolver, which may change between lookups
     * @param timeoutMillis the timeout for all queries together
     */
    public NameLookup(Supplier<HostNames> resolver, long timeoutMillis) {
        this.resolver = resolver;
        this.timeoutMillis = timeoutMillis;
    }

    /** A lookup result that is ready to be stored in the table. */
    private interface LookupResult {
        void storeIn(NameTable table);
    }

    /** Resolves the table's missing entries. Do not use the table until the returned future completes. */
    public CompletableFuture<Void> complete(NameTable table) {
        HostNames names = resolver.get();
        List<CompletableFuture<LookupResult>> results = Stream.concat(
                        table.missingAddresses().stream()
                                .map(name -> CompletableFuture.supplyAsync(() -> addresses(names, name), threads)),
                        table.missingNames().stream()
                                .map(address -> CompletableFuture.supplyAsync(() -> name(names, address), threads)))
                .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, timeoutMillis, TimeUnit.MILLISECONDS)
                .thenRun(() -> {
                    results.stream()
                            .filter(CompletableFuture::isDone)
                            .forEach(result -> result.join().storeIn(table));
                    table.markMissingAsUnanswered();
                });
    }

    /**
     * Resolves one name. The future has no timeout, so that a caller can limit its threads by waiting for the result
     * before it asks again.
     */
    public CompletableFuture<List<InetAddress>> lookUp(String name) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return resolver.get().addresses(name);
                    } catch (UnknownHostException e) {
                        return List.of();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                threads);
    }

    private static LookupResult addresses(HostNames names, String name) {
        try {
            List<InetAddress> found = names.addresses(name);
            return table -> table.setAddresses(name, found);
        } catch (UnknownHostException e) {
            return table -> table.setAddresses(name, List.of());
        } catch (IOException | RuntimeException e) {
            LOG.debug("No answer for {}", name, e);
            return table -> {}; // the name stays unresolved and is later marked as unanswered
        }
    }

    private static LookupResult name(HostNames names, InetAddress address) {
        try {
            String found = names.name(address);
            return table -> table.setName(address, Optional.of(found));
        } catch (IOException | RuntimeException e) {
            return table -> table.setName(address, Optional.empty());
        }
    }
}
