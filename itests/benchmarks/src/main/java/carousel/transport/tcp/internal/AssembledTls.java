package carousel.transport.tcp.internal;

import carousel.api.transport.TransportProvider;

/** The transport's component with a key, as it has one from a node. */
public final class AssembledTls {
    private AssembledTls() {}

    /** A provider for those that have this key. */
    public static TransportProvider provider(byte[] clusterKey) {
        return new TlsTransportProvider(clusterKey);
    }
}
