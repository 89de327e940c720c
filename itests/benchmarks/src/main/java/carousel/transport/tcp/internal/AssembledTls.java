package carousel.transport.tcp.internal;

import carousel.api.transport.TransportProvider;

/** Creates the TLS transport component with a key, without a framework. */
public final class AssembledTls {
    private AssembledTls() {}

    /** A provider for those that have this key. */
    public static TransportProvider provider(byte[] clusterKey) {
        return new TlsTransportProvider(clusterKey);
    }
}
