package carousel.service.maglev.internal.control;

import carousel.api.maglev.DataPlane;
import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.Pool;
import carousel.api.maglev.VirtualAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the lookup tables and installs forwarding states in the data planes, off the event loop. If several states
 * queue up, only the newest is installed. Planes are updated in order of ranking, lowest first.
 */
public final class Installer {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** The time that routers get to withdraw a route before packets for its address are dropped. */
    private static final long WITHDRAWAL_MILLIS = 2000;

    /** The timeout for {@code maglev.hook} to withdraw the routes of the virtual addresses. */
    private static final long HOOK_TIMEOUT_SECONDS = 10;

    private record Request(int nodeId, AgreedState agreed, Configuration configuration) {}

    /** A plane's OSGi service ranking and id. Of two planes with equal rankings, the older one ranks higher. */
    private record Rank(int ranking, long serviceId) {}

    private final Executor thread;
    private final RouteAnnouncer announcer;
    private final AtomicReference<@Nullable Request> next = new AtomicReference<>();

    /** Guarded by itself. Only the installer thread installs states in the planes. */
    private final TreeMap<Rank, DataPlane> planes =
            new TreeMap<>(Comparator.comparingInt(Rank::ranking).thenComparingLong(rank -> -rank.serviceId()));

    private final Map<String, String> problems = new ConcurrentSkipListMap<>();

    // Written only by the installer thread.

    private @Nullable StateFactory factory;
    private int factoryNode;
    private volatile @Nullable ForwardingState current;
    private volatile Map<String, PoolReport> pools = Map.of();

    /** {@code thread} must run tasks one at a time. The tasks may block. */
    public Installer(Executor thread, RouteAnnouncer announcer) {
        this.thread = thread;
        this.announcer = announcer;
    }

    RouteAnnouncer announcer() {
        return announcer;
    }

    /** Schedules the installation of the agreed state. Does not block. */
    void install(int nodeId, AgreedState agreed, Configuration configuration) {
        if (next.getAndSet(new Request(nodeId, agreed, configuration)) == null) {
            execute(this::installNext);
        }
    }

    private void execute(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("The service has stopped", e);
        }
    }

    private void installNext() {
        Request request = next.getAndSet(null);
        if (request == null) {
            return;
        }
        if (factory == null || factoryNode != request.nodeId()) {
            factory = new StateFactory(request.nodeId());
            factoryNode = request.nodeId();
        }
        StateFactory states = factory;
        ForwardingState state = states.build(request.agreed(), request.configuration());
        planes().forEach(plane -> install(plane, state));
        pools = states.reports();
        current = state;
        announce(state);
    }

    /** Returns the planes, lowest ranking first. */
    public List<DataPlane> planes() {
        synchronized (planes) {
            return List.copyOf(planes.values());
        }
    }

    private void install(DataPlane plane, ForwardingState state) {
        try {
            plane.install(state);
            problems.remove(plane.name());
        } catch (IOException | RuntimeException | LinkageError e) {
            String message = String.valueOf(e.getMessage());
            if (!message.equals(problems.put(plane.name(), message))) {
                LOG.error("Cannot update the data plane {}: {}", plane.name(), message);
            }
        }
    }

    /** Retries the planes whose last installation failed, because the cause may have been fixed. */
    void retry() {
        execute(() -> {
            ForwardingState state = current;
            if (state != null && !problems.isEmpty()) {
                planes().stream()
                        .filter(plane -> problems.containsKey(plane.name()))
                        .forEach(plane -> install(plane, state));
                announce(state);
            }
        });
    }

    /** Announces the addresses whose packets can be forwarded to at least one backend. */
    private void announce(ForwardingState state) {
        Set<InetAddress> served = new HashSet<>();
        if (planes().stream().anyMatch(plane -> !problems.containsKey(plane.name()) && plane.isForwarding())) {
            for (VirtualAddress address : state.addresses()) {
                Pool pool = state.pools().get(address.pool());
                Pool fallback = pool == null || pool.fallback() == null
                        ? null
                        : state.pools().get(pool.fallback());
                if (hasSlots(pool) || hasSlots(fallback)) {
                    served.add(address.address());
                }
            }
        }
        announcer.setAddresses(served);
    }

    private static boolean hasSlots(@Nullable Pool pool) {
        return pool != null && pool.table().size() > 0;
    }

    /** Adds a data plane and installs the current state in it. */
    public void add(DataPlane plane, int ranking, long serviceId) {
        synchronized (planes) {
            planes.put(new Rank(ranking, serviceId), plane);
        }
        execute(() -> {
            ForwardingState state = current;
            if (state != null && planes().contains(plane)) {
                install(plane, state);
                announce(state);
            }
        });
    }

    /** Removes a data plane. The others continue. */
    public void remove(DataPlane plane) {
        synchronized (planes) {
            planes.values().removeIf(plane::equals);
        }
        execute(() -> {
            problems.remove(plane.name());
            ForwardingState state = current;
            if (state != null) {
                announce(state);
            }
        });
    }

    /** Returns the installed state, or null before the first one. */
    public @Nullable ForwardingState current() {
        return current;
    }

    /** Returns a summary of each lookup table of the current state, by pool name. */
    public Map<String, PoolReport> pools() {
        return pools;
    }

    /** Returns the error of each plane whose last installation failed, by plane name. */
    public Map<String, String> problems() {
        return problems;
    }

    /** Reads the counters of all planes on the installer thread and passes them to {@code reader}. */
    void readCounters(Consumer<Map<String, Long>> reader) {
        execute(() -> reader.accept(counters()));
    }

    /** Returns the counters, summed over all planes. */
    public Map<String, Long> counters() {
        Map<String, Long> sums = new TreeMap<>();
        planes().forEach(plane -> plane.counters().forEach((name, count) -> sums.merge(name, count, Long::sum)));
        return sums;
    }

    /**
     * Schedules the shutdown of forwarding: withdraws the routes of the virtual addresses, gives routers time to react,
     * and then empties the data planes. Does nothing if the planes are configured to outlive the node (persistent).
     */
    public void stop() {
        execute(() -> {
            ForwardingState state = current;
            if (state == null || state.settings().persistent()) {
                return;
            }
            try {
                if (announcer.withdrawAll().get(HOOK_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                    TimeUnit.MILLISECONDS.sleep(WITHDRAWAL_MILLIS);
                }
            } catch (TimeoutException | ExecutionException e) {
                LOG.error(
                        "maglev.hook did not withdraw the routes within {} s, so routers may still send packets to this node.",
                        HOOK_TIMEOUT_SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            ForwardingState empty =
                    new ForwardingState(state.epoch(), state.settings(), List.of(), state.pools(), state.balancers());
            planes().forEach(plane -> install(plane, empty));
        });
    }
}
