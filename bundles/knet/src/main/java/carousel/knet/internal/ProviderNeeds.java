package carousel.knet.internal;

import carousel.api.compression.CompressionProvider;
import carousel.api.crypto.CryptoProvider;
import carousel.api.transport.TransportProvider;
import carousel.knet.internal.compression.Compression;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.endpoint.SharedEndpoints;
import carousel.knet.internal.link.HostTable;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.PeerHost;
import carousel.knet.internal.provider.ProviderFailures;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Works out what a link manager would lose without the providers of some bundles. Use it on the event loop only. */
record ProviderNeeds(
        HostTable hosts,
        CryptoSlots crypto,
        ProviderFailures failures,
        SharedEndpoints endpoints,
        Compression compression) {
    /** See {@link carousel.api.internal.ProviderLosses}. */
    List<String> lossesWithout(ProviderSet providers, Set<Long> bundleIds) {
        List<String> losses = new ArrayList<>();
        List<CryptoProvider> cryptos = failures.named(providers.cryptos(), CryptoProvider::model);
        Set<String> transports =
                lostNames(providers.transports(), TransportProvider::name, endpoints::reasonUnused, bundleIds);
        List<String> isolated = Stream.of(hosts.all())
                .filter(host -> dependsOn(host, transports))
                .map(host -> Integer.toString(host.id))
                .toList();
        if (!isolated.isEmpty()) {
            losses.add("its last link to " + (isolated.size() == 1 ? "node " : "nodes ") + String.join(", ", isolated));
        }
        if (inUse(cryptos, crypto::reasonUnused, bundleIds).findAny().isPresent()
                && !crypto.wouldWorkWith(remaining(cryptos, bundleIds))) {
            losses.add("its only provider of the configured encryption");
        }
        for (String model :
                lostNames(providers.compressions(), CompressionProvider::model, compression::reasonUnused, bundleIds)) {
            losses.add("its only provider of the compression model " + model);
        }
        return losses;
    }

    /** Returns whether all links that are up have these transports. If no link is up, all links count. */
    private static boolean dependsOn(PeerHost host, Set<String> transports) {
        List<Link> all = List.of(host.links());
        List<Link> up = all.stream().filter(Link::isConnected).toList();
        return !all.isEmpty()
                && (up.isEmpty() ? all : up)
                        .stream()
                                .allMatch(link ->
                                        transports.contains(link.settings().transport()));
    }

    /** Returns the transports or models that are in use from these bundles, and that no other bundle provides. */
    private <P> Set<String> lostNames(
            List<P> providers, Function<P, String> names, Function<P, String> reasonUnused, Set<Long> bundleIds) {
        List<String> kept = remaining(providers, bundleIds).stream()
                .map(provider -> failures.nameOf(provider, names))
                .toList();
        return inUse(failures.named(providers, names), reasonUnused, bundleIds)
                .map(provider -> failures.nameOf(provider, names))
                .filter(name -> !kept.contains(name))
                .collect(Collectors.toSet());
    }

    private <P> Stream<P> inUse(List<P> providers, Function<P, String> reasonUnused, Set<Long> bundleIds) {
        return providers.stream()
                .filter(provider -> bundleIds.contains(failures.origin(provider).bundleId()))
                .filter(provider -> reasonUnused.apply(provider).isEmpty());
    }

    private <P> List<P> remaining(List<P> providers, Set<Long> bundleIds) {
        return providers.stream()
                .filter(provider -> !failures.isDropped(provider)
                        && !bundleIds.contains(failures.origin(provider).bundleId()))
                .toList();
    }
}
