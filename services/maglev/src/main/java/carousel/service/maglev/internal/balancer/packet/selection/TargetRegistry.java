package carousel.service.maglev.internal.balancer.packet.selection;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.BackendId;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.service.maglev.internal.balancer.packet.Encapsulator;
import carousel.service.maglev.internal.balancer.packet.counter.CounterRegistry;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Assigns the ids by which connection entries refer to backends. */
public final class TargetRegistry {
    private static final int GENERATIONS = 256;

    private record Slot(int id, int generation) {}

    private final CounterRegistry counters;
    private @Nullable Target[] byId = new Target[0];
    private Map<BackendId, Target> byKey = new HashMap<>();

    /** Released ids, reused oldest first, because their old connection entries are the most likely to have expired. */
    private final Deque<Slot> free = new ArrayDeque<>();

    private int used;
    private Map<InetAddress, BackendPath> paths = Map.of();

    public TargetRegistry(CounterRegistry counters) {
        this.counters = counters;
    }

    /** Returns the backend that a connection entry refers to, or null if it was removed. */
    public @Nullable Target get(int id, int generation) {
        Target target = id < byId.length ? byId[id] : null;
        return target != null && target.generation == generation ? target : null;
    }

    /** Returns the backend that an entry of another plane refers to, or null if this plane does not have it. */
    @Nullable
    Target get(@Nullable BackendId backend) {
        return byKey.get(backend);
    }

    /** Sets what the routing table specifies for the backends, by their addresses. */
    public void setPaths(Map<InetAddress, BackendPath> next) {
        if (!next.equals(paths)) {
            paths = next;
            forEach(target -> target.setPath(next.getOrDefault(target.backend.address(), BackendPath.UNKNOWN)));
        }
    }

    /** Starts to collect the backends of a new forwarding state. {@link Update#commit} removes all others. */
    public Update update(ForwardingSettings settings) {
        return new Update(settings);
    }

    /** The backends of a state that is being built. */
    public final class Update {
        private final ForwardingSettings settings;
        private final Map<BackendId, Target> next = new HashMap<>();
        private @Nullable Target[] nextById = byId;

        private Update(ForwardingSettings settings) {
            this.settings = settings;
        }

        /**
         * Returns the forwarding target for a backend.
         *
         * @throws IllegalArgumentException if this node has no tunnel address in the backend's address family
         */
        Target get(String pool, Backend backend) {
            BackendId key = BackendId.of(pool, backend);
            Encapsulator encapsulation =
                    backend.encapsulation() == Backend.Encapsulation.DIRECT ? null : tunnel(pool, backend);
            Target before = byKey.get(key);
            Slot slot = before == null ? slot() : new Slot(before.id, before.generation);
            Target target = new Target(pool, backend, slot.id(), slot.generation(), counters, encapsulation);
            if (before != null) {
                target.inheritPathMtu(before);
            }
            target.setPath(paths.getOrDefault(backend.address(), BackendPath.UNKNOWN));
            next.put(key, target);
            return target;
        }

        private Encapsulator tunnel(String pool, Backend backend) {
            InetAddress source = backend.address() instanceof Inet4Address ? settings.tunnel4() : settings.tunnel6();
            if (source == null) {
                throw new IllegalArgumentException(
                        "Backend " + backend.name() + " of pool " + pool
                                + " is unreachable, because this node has no tunnel address of its family. Set maglev.tunnel.ID or maglev.tunnel6.ID.");
            }
            return new Encapsulator(backend.encapsulation(), source, backend.address(), settings.guePort());
        }

        /**
         * Releases the ids of backends that are not in the new forwarding state. Packet forwarding uses the old targets
         * until {@link #publish} is called.
         */
        public void commit() {
            byKey.forEach((key, target) -> {
                if (!next.containsKey(key)) {
                    free.add(new Slot(target.id, (target.generation + 1) % GENERATIONS));
                }
            });
            nextById = new Target[used];
            next.values().forEach(target -> nextById[target.id] = target);
        }

        /** Makes the new targets visible. Must be fast, because packets are blocked meanwhile. */
        public void publish() {
            byId = nextById;
            byKey = next;
        }

        private Slot slot() {
            Slot slot = free.poll();
            return slot != null ? slot : new Slot(used++, 0);
        }
    }

    public void forEach(Consumer<Target> action) {
        byKey.values().forEach(action);
    }

    /** Returns an exclusive upper bound of the ids in use. */
    public int capacity() {
        return byId.length;
    }
}
