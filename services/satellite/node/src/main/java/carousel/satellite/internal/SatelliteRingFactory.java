package carousel.satellite.internal;

import carousel.api.cfg.ReloadResult;
import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.internal.knet.Knet;
import carousel.api.internal.knet.KnetFactory;
import carousel.api.internal.knet.KnetListener;
import carousel.api.internal.totem.RingStore;
import carousel.api.internal.totem.Totem;
import carousel.api.internal.totem.TotemFactory;
import carousel.api.internal.totem.TotemListener;
import carousel.api.internal.totem.TotemNetwork;
import carousel.api.knet.KnetSettings;
import carousel.api.loop.EventLoop;
import carousel.api.totem.TotemSettings;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** Replaces the totem and knet bundles, so that the engine can run a satellite like a ring member. */
@Component(
        name = "carousel.satellite.internal.SatelliteComponent",
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {SatelliteRingFactory.class, KnetFactory.class, TotemFactory.class},
        immediate = true)
public final class SatelliteRingFactory implements KnetFactory, TotemFactory {
    private final ParentLink parent = new ParentLink();
    private volatile @Nullable ReloadResult lastReload;

    @Override
    public Knet open(KnetSettings settings, EventLoop loop, KnetListener listener) {
        return Knet.withoutLinks(
                Map.of(CpgWireFormat.DATAGRAM_CHANNEL, receiver -> ParentChannel.open(parent, receiver)));
    }

    @Override
    public Totem open(
            TotemSettings settings, EventLoop loop, TotemNetwork network, RingStore store, TotemListener listener) {
        return new SatelliteRing(settings.nodeId(), loop, listener, parent);
    }

    /** Returns the result of this satellite's last reload, or null before the first. */
    @Nullable
    ReloadResult lastReload() {
        return lastReload;
    }

    void reloaded(ReloadResult result) {
        lastReload = result;
    }

    ParentLink parent() {
        return parent;
    }
}
