package carousel.knet.internal;

import carousel.api.crypto.CryptoProvider;
import carousel.api.internal.knet.KnetFactory;
import carousel.api.transport.TransportProvider;
import java.util.List;
import java.util.Map;

/** Creates the link manager component with the given providers, without a framework. */
public final class AssembledKnet {
    private AssembledKnet() {}

    /** A factory whose link managers find exactly these providers. */
    public static KnetFactory of(List<TransportProvider> transports, List<CryptoProvider> cryptos) {
        KnetComponent component = new KnetComponent();
        transports.forEach(provider -> component.bindTransport(provider, Map.of()));
        cryptos.forEach(provider -> component.bindCrypto(provider, Map.of()));
        return component;
    }
}
