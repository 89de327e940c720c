package carousel.api.internal.knet;

import carousel.api.knet.KnetSettings;
import carousel.api.loop.EventLoop;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Opens link managers, which send datagrams to other nodes over redundant links. The knet bundle registers this
 * service, and discovers the transport, compression and crypto providers itself.
 */
@ProviderType
public interface KnetFactory {
    /**
     * Opens a link manager, initially without hosts.
     *
     * @param loop the event loop. The result must be used only on it, and the listener is called on it
     * @throws IllegalArgumentException if a setting is out of range; the message names the setting
     */
    Knet open(KnetSettings settings, EventLoop loop, KnetListener listener);
}
