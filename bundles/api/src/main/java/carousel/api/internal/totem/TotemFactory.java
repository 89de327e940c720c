package carousel.api.internal.totem;

import carousel.api.loop.EventLoop;
import carousel.api.totem.TotemSettings;
import org.osgi.annotation.versioning.ProviderType;

/** Creates ring members. The totem bundle registers this service. */
@ProviderType
public interface TotemFactory {
    /**
     * Creates a ring member, without starting it.
     *
     * @param loop the event loop. The result must be used only on it, and the network and the listener are called on it
     * @param store persists the ring sequence number across restarts
     * @throws IllegalArgumentException if a setting is out of range; the message names the setting
     */
    Totem open(TotemSettings settings, EventLoop loop, TotemNetwork network, RingStore store, TotemListener listener);
}
