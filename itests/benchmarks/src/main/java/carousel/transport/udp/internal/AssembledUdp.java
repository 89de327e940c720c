package carousel.transport.udp.internal;

import carousel.api.transport.TransportProvider;
import carousel.os.internal.LibCSocketErrors;

/** Creates the UDP transport component with its optional service, without a framework. */
public final class AssembledUdp {
    private AssembledUdp() {}

    /** A provider that reads the error queues of its sockets. */
    public static TransportProvider provider() {
        UdpTransportProvider provider = new UdpTransportProvider();
        provider.bindSocketErrors(new LibCSocketErrors());
        return provider;
    }
}
