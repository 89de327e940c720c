package carousel.itest.simulator;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.totem.Totem;
import carousel.api.service.NodeControl;
import carousel.api.totem.Lease;
import carousel.api.totem.Votes;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The part of {@link NodeControl} that the quorum service uses. It passes the calls to the ring, as the engine does. */
final class RingControl implements InvocationHandler {
    private final Supplier<ClusterConfiguration> configuration;
    private final @Nullable Totem ring;

    private RingControl(Supplier<ClusterConfiguration> configuration, @Nullable Totem ring) {
        this.configuration = configuration;
        this.ring = ring;
    }

    /**
     * Creates a control.
     *
     * @param ring null if the ring knows nothing of votes and leases, as in a daemon
     */
    static NodeControl of(Supplier<ClusterConfiguration> configuration, @Nullable Totem ring) {
        return (NodeControl) Proxy.newProxyInstance(
                NodeControl.class.getClassLoader(),
                new Class<?>[] {NodeControl.class},
                new RingControl(configuration, ring));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
        switch (method.getName()) {
            case "configuration" -> {
                return configuration.get();
            }
            case "lease" -> {
                return ring == null ? Lease.NOT_REQUIRED : ring.lease();
            }
            case "reportVotes" -> {
                if (ring != null) {
                    ring.setVotes((Votes) arguments[0]);
                }
            }
            case "reportQuorum" -> {
                if (ring != null) {
                    ring.setQuorate((Boolean) arguments[0]);
                }
            }
            default -> throw new UnsupportedOperationException(method.getName());
        }
        return null;
    }
}
