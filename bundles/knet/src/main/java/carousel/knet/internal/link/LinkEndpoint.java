package carousel.knet.internal.link;

import java.net.InetSocketAddress;

/** The local address and transport that carry a link. */
public interface LinkEndpoint {
    boolean isOpen();

    /** Returns why the provider cannot open the endpoint; empty if it is open or there is no provider. */
    String problem();

    /** Updates the interface name in the local address. */
    void rename(InetSocketAddress renamed);

    /** Reconnects a link after its peer's address has changed. The link is not reported as down meanwhile. */
    void reconnect(Link link);
}
