package carousel.shell.internal.view;

import carousel.api.compression.CompressionProvider;
import carousel.api.crypto.CryptoProvider;
import carousel.api.service.ClusterService;
import carousel.api.transport.TransportProvider;
import java.util.Locale;

/**
 * An extension that a bundle provides to the node, with the bundle's symbolic name, version, id and state. The provider
 * can be used only if its OSGi service is registered.
 */
record Provider(
        Kind kind, String name, String bundle, String version, long bundleId, String state, boolean registered) {
    /** The extension points of a node. */
    enum Kind {
        TRANSPORT(TransportProvider.NAMESPACE),
        COMPRESSION(CompressionProvider.NAMESPACE),
        CRYPTO(CryptoProvider.NAMESPACE),
        SERVICE(ClusterService.NAMESPACE);

        private final String namespace;

        Kind(String namespace) {
            this.namespace = namespace;
        }

        /** Returns the namespace of the bundle capability. */
        String namespace() {
            return namespace;
        }

        /** Returns the name shown in tables. */
        String title() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
