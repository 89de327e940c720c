package carousel.service.maglev.internal.balancer.plane;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Pool;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A virtual address that the TUN plane forwards, with its pool and fallback pool. */
record Service(InetAddress address, Pool pool, @Nullable Pool fallback) {
    /** Returns the services of a state, without those that use NAT. */
    static List<Service> of(ForwardingState state) {
        return state.addresses().stream()
                .map(address -> {
                    Pool pool = state.poolOf(address);
                    String fallback = pool.fallback();
                    return new Service(
                            address.address(),
                            pool,
                            fallback == null ? null : state.pools().get(fallback));
                })
                .filter(service -> !service.pool().isTranslated())
                .toList();
    }

    /** Returns the pool that gets new flows now. */
    Pool activePool() {
        return pool.table().size() == 0 && fallback != null ? fallback : pool;
    }

    static boolean getsPackets(Backend backend) {
        return backend.state() != Backend.State.DOWN;
    }
}
