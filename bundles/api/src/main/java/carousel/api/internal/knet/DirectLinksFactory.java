package carousel.api.internal.knet;

import carousel.api.config.ClusterConfiguration;
import carousel.api.loop.EventLoop;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Opens the link for {@code totem.transport: udp} or {@code udpu}. These transports send the ring's datagrams without
 * knet framing.
 */
@ProviderType
public interface DirectLinksFactory {
    /**
     * Opens the node's single link, initially without peers. The knet features of the result have no effect:
     * encryption, compression, heartbeats and channels.
     *
     * @param loop the event loop. The result must be used only on it, and the listener is called on it
     */
    Knet open(ClusterConfiguration configuration, EventLoop loop, KnetListener listener);
}
