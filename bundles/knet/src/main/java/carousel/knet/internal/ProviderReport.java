package carousel.knet.internal;

import carousel.api.compression.CompressionProvider;
import carousel.api.crypto.CryptoProvider;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.api.internal.providers.ProviderStatus;
import carousel.api.transport.TransportProvider;
import carousel.knet.internal.compression.Compression;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.endpoint.SharedEndpoints;
import carousel.knet.internal.provider.ProviderFailures;
import carousel.knet.internal.provider.ProviderOrigin;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * Publishes which providers a link manager uses and which it lacks, and logs each change of a provider. The event loop
 * updates it, and any thread may read it.
 */
final class ProviderReport {
    private final SharedEndpoints endpoints;
    private final Compression compression;
    private final CryptoSlots crypto;
    private final ProviderFailures failures;
    private final Logger logger;
    private Set<Object> used = Set.of();
    private volatile List<ProviderStatus> statuses = List.of();
    private volatile List<Problem> problems = List.of();

    private record Entry(Object provider, String logPrefix, ProviderStatus status) {}

    ProviderReport(
            SharedEndpoints endpoints,
            Compression compression,
            CryptoSlots crypto,
            ProviderFailures failures,
            Logger logger) {
        this.failures = failures;
        this.endpoints = endpoints;
        this.compression = compression;
        this.crypto = crypto;
        this.logger = logger;
    }

    List<ProviderStatus> statuses() {
        return statuses;
    }

    List<Problem> problems() {
        return problems;
    }

    /** @param isStartupFinished false while the bundles of providers may still be starting */
    void update(ProviderSet providers, boolean isStartupFinished) {
        List<Entry> entries = entries(providers);
        Set<Object> nowUsed = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Entry entry : entries) {
            if (!entry.status.isInUse()) {
                continue;
            }
            nowUsed.add(entry.provider);
            ProviderOrigin origin = providers.origin(entry.provider);
            // The log of a start has only the crypto provider, because only that kind has several built-in providers.
            boolean isOfInterest = isStartupFinished || entry.provider instanceof CryptoProvider;
            if (isOfInterest && !used.contains(entry.provider) && !origin.equals(ProviderOrigin.UNKNOWN)) {
                logger.info("{}: Using {} from the bundle {}", entry.logPrefix, entry.status.name(), origin.bundle());
            }
        }
        used = nowUsed;
        statuses = entries.stream().map(Entry::status).toList();
        problems = isStartupFinished ? findProblems(entries) : List.of();
    }

    private List<Entry> entries(ProviderSet providers) {
        List<Entry> entries = new ArrayList<>();
        for (TransportProvider provider : providers.transports()) {
            entries.add(entry(
                    provider,
                    "transport",
                    TransportProvider.NAMESPACE,
                    TransportProvider::name,
                    endpoints::reasonUnused));
        }
        for (CompressionProvider provider : providers.compressions()) {
            entries.add(entry(
                    provider,
                    "compress",
                    CompressionProvider.NAMESPACE,
                    CompressionProvider::model,
                    compression::reasonUnused));
        }
        for (CryptoProvider provider : providers.cryptos()) {
            entries.add(
                    entry(provider, "crypto", CryptoProvider.NAMESPACE, CryptoProvider::model, crypto::reasonUnused));
        }
        return entries;
    }

    private <P> Entry entry(
            P provider, String logPrefix, String namespace, Function<P, String> names, Function<P, String> reasons) {
        String name = failures.nameOf(provider, names);
        String reason =
                failures.isDropped(provider) ? "it has failed: " + failures.cause(provider) : reasons.apply(provider);
        return new Entry(
                provider,
                logPrefix,
                new ProviderStatus(namespace, name, failures.origin(provider).bundleId(), reason));
    }

    /** Returns why a provider of a bundle was dropped. Call it on the event loop. */
    Optional<String> failureOf(ProviderSet providers, long bundleId) {
        return providers.all().stream()
                .filter(provider -> providers.origin(provider).bundleId() == bundleId)
                .filter(failures::isDropped)
                .map(failures::cause)
                .findFirst();
    }

    private List<Problem> findProblems(List<Entry> entries) {
        List<Problem> found = new ArrayList<>();
        Set<String> failedBundles = new HashSet<>();
        for (Entry entry : entries) {
            String bundle = failures.origin(entry.provider).bundle();
            if (failures.isDropped(entry.provider) && failedBundles.add(bundle)) {
                found.add(new Problem(
                        Severity.WARNING,
                        "provider_failed",
                        bundle,
                        "A provider of the bundle " + bundle + " has failed: "
                                + failures.cause(entry.provider).replaceFirst("\\.?$", "."),
                        "Replace or remove that bundle. \"carousel bundle:restart\" tries it again."));
            }
        }
        for (String name : endpoints.missingTransports()) {
            found.add(missing(
                    "transport " + name, "No bundle provides the transport " + name + ", so its links are down."));
        }
        if (!crypto.canReceive()) {
            found.add(missing("crypto", "No bundle provides the configured encryption."));
        }
        if (compression.missingProvider().isPresent()) {
            found.add(missing("compression", "No bundle provides the configured compression model."));
        }
        return List.copyOf(found);
    }

    private static Problem missing(String subject, String message) {
        return new Problem(
                Severity.WARNING,
                "provider_missing",
                subject,
                message,
                "Deploy or start a bundle that provides it. \"carousel providers\" lists the installed ones.");
    }
}
