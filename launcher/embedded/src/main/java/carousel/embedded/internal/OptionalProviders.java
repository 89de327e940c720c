package carousel.embedded.internal;

import carousel.api.process.ThreadPools;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.slf4j.LoggerFactory;

/**
 * Starts a provider's bundle only when the configuration or a packet names it, because most applications use none. The
 * bundles request that through the same {@code carousel.demand} services as in a standalone node. Thread-safe.
 */
public final class OptionalProviders {
    /** The words that start each bundle. */
    private static final Map<String, List<String>> WORDS = Map.of(
            "carousel.compression.lz4", List.of("lz4", "lz4hc"),
            "carousel.compression.lzma", List.of("lzma"),
            "carousel.compression.lzo2", List.of("lzo2"),
            "carousel.compression.zlib", List.of("zlib"),
            "carousel.compression.zstd", List.of("zstd"),
            // Encryption always has a hash.
            "carousel.crypto.jce", List.of("md5", "sha1", "sha256", "sha384", "sha512", "nss", "openssl", "gcrypt"),
            "carousel.transport.sctp", List.of("sctp"),
            "carousel.transport.tcp", List.of("tcp", "tls"));

    /** The bundles that have not been started yet. A bundle that the application stops later stays stopped. */
    private final Set<String> waiting = ConcurrentHashMap.newKeySet();

    /** Creates an instance for one framework. */
    public OptionalProviders() {
        waiting.addAll(WORDS.keySet());
    }

    static boolean includes(String symbolicName) {
        return WORDS.containsKey(symbolicName);
    }

    /** Registers the services. The one for the event loop does not block. */
    public void register(BundleContext system) {
        Consumer<String> wait = text -> start(system, named(text));
        Consumer<String> background = text -> {
            List<String> names = named(text);
            if (!names.isEmpty()) {
                ThreadPools.shared().execute(() -> start(system, names));
            }
        };
        system.registerService(Consumer.class, wait, FrameworkUtil.asDictionary(Map.of("carousel.demand", "wait")));
        system.registerService(
                Consumer.class, background, FrameworkUtil.asDictionary(Map.of("carousel.demand", "background")));
    }

    /** Starts all remaining bundles, for an application that uses the framework directly. */
    public void startAll(BundleContext system) {
        start(system, List.copyOf(waiting));
    }

    private List<String> named(String text) {
        List<String> words = Arrays.asList(text.toLowerCase(Locale.ROOT).split("[^a-z0-9]+", -1));
        return waiting.stream()
                .filter(name -> !Collections.disjoint(words, WORDS.getOrDefault(name, List.of())))
                .toList();
    }

    private void start(BundleContext system, List<String> names) {
        for (String name : names) {
            try {
                Bundle bundle = system.getBundle(ClassPathBundles.SCHEME + name);
                if (bundle != null) {
                    bundle.start();
                }
            } catch (BundleException | IllegalStateException e) {
                LoggerFactory.getLogger(OptionalProviders.class).error("Cannot start {}: {}", name, e.getMessage());
            }
            waiting.remove(name);
        }
    }
}
