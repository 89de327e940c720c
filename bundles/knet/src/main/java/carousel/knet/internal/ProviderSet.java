package carousel.knet.internal;

import carousel.api.compression.CompressionProvider;
import carousel.api.crypto.CryptoProvider;
import carousel.api.transport.TransportProvider;
import carousel.knet.internal.provider.ProviderOrigin;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A snapshot of the available providers. Each list is ordered by ranking, highest first.
 *
 * @param origins returns the bundle of a provider
 */
record ProviderSet(
        List<TransportProvider> transports,
        List<CompressionProvider> compressions,
        List<CryptoProvider> cryptos,
        Function<Object, ProviderOrigin> origins) {
    static final ProviderSet NONE = new ProviderSet(List.of(), List.of(), List.of());

    ProviderSet {
        transports = List.copyOf(transports);
        compressions = List.copyOf(compressions);
        cryptos = List.copyOf(cryptos);
    }

    ProviderSet(
            List<TransportProvider> transports, List<CompressionProvider> compressions, List<CryptoProvider> cryptos) {
        this(transports, compressions, cryptos, provider -> ProviderOrigin.UNKNOWN);
    }

    ProviderOrigin origin(Object provider) {
        return origins.apply(provider);
    }

    List<Object> all() {
        List<Object> all = new ArrayList<>(transports);
        all.addAll(compressions);
        all.addAll(cryptos);
        return all;
    }
}
