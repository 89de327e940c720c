package carousel.totem.internal;

import carousel.api.internal.totem.RingStore;
import carousel.api.internal.totem.Totem;
import carousel.api.internal.totem.TotemFactory;
import carousel.api.internal.totem.TotemListener;
import carousel.api.internal.totem.TotemNetwork;
import carousel.api.loop.EventLoop;
import carousel.api.totem.TotemSettings;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** Creates ring members for the engine. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, immediate = true)
public final class TotemComponent implements TotemFactory {
    private final SequenceStart start;

    /** Creates a factory whose rings start with Corosync's sequence numbers. */
    public TotemComponent() {
        this(SequenceStart.ZERO);
    }

    /** Creates a factory with other initial sequence numbers, for wraparound tests. */
    public TotemComponent(SequenceStart start) {
        this.start = start;
    }

    @Override
    public Totem open(
            TotemSettings settings, EventLoop loop, TotemNetwork network, RingStore store, TotemListener listener) {
        SettingsCheck.check(settings);
        return new RingMember(settings, loop, network, store, listener, start);
    }
}
