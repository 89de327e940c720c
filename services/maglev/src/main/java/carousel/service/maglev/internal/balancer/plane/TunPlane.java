package carousel.service.maglev.internal.balancer.plane;

import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.FlowKeeper;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.PlaneStatus;
import carousel.api.internal.maglev.SharedFlows;
import carousel.api.internal.maglev.Verdict;
import carousel.service.maglev.internal.balancer.packet.FlowStore;
import carousel.service.maglev.internal.balancer.packet.Forwarder;
import carousel.service.maglev.internal.balancer.packet.selection.BackendPath;
import carousel.service.maglev.internal.balancer.packet.selection.KnownFlow;
import carousel.service.maglev.internal.common.host.HostNetwork;
import carousel.service.maglev.internal.common.host.LibC;
import carousel.service.maglev.internal.common.host.Netlink;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the packets that the kernel routes to a TUN device. It works on any Linux and handles every kind of packet.
 */
public final class TunPlane implements DataPlane, FlowKeeper, FlowStore, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private final Forwarder forwarder = new Forwarder();
    private final MarkFilter filter = new MarkFilter();
    private final LongSupplier nanoTime;
    private @Nullable TunLoop loop;
    private String device = "";

    /** The state that the forwarder has, or null if the last installation failed. */
    private @Nullable ForwardingState installed;

    private volatile Map<InetAddress, BackendPath> paths = Map.of();

    /** Creates a plane that ages flows by the clock {@code nanoTime}. */
    public TunPlane(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    @Override
    public String name() {
        return "tun";
    }

    @Override
    public synchronized void install(ForwardingState state) throws IOException {
        installed = null;
        ForwardingSettings settings = state.settings();
        if (!device.isEmpty() && !device.equals(settings.device())) {
            remove(device);
        }
        if (Service.of(state).isEmpty()) {
            remove(settings.device());
            forwarder.clear();
            installed = state;
            return;
        }
        try {
            forwarder.install(state);
        } catch (IllegalArgumentException e) {
            removeDevice();
            throw new IOException(e.getMessage(), e);
        }
        repair(state, true, change -> {});
        // After a restart, a pinned XDP program knows the flows. Its plane shares them before the first reconciliation.
        if (loop != null && (!settings.persistent() || settings.interfaces().isEmpty())) {
            loop.start();
        }
        installed = state;
    }

    @Override
    public synchronized PlaneStatus reconcile(ForwardingState state) {
        List<String> repairs = new ArrayList<>();
        try {
            return restore(state, repairs::add);
        } catch (IOException e) {
            return PlaneStatus.failed(String.valueOf(e.getMessage()));
        } finally {
            if (!repairs.isEmpty()) {
                LOG.warn("The host's network settings had changed. Restored {}.", String.join(", ", repairs));
            }
        }
    }

    /** Installs and repairs the state. An existing device is read even if that fails. */
    private PlaneStatus restore(ForwardingState state, Consumer<String> changes) throws IOException {
        try {
            if (!state.equals(installed)) {
                install(state);
            }
            return loop == null && Service.of(state).isEmpty() ? PlaneStatus.IDLE : repair(state, false, changes);
        } finally {
            if (loop != null) {
                loop.start();
            }
        }
    }

    /**
     * Brings the device, the routes and the rest of the host's settings in line with the state.
     *
     * @param isNewState whether the kernel may have routes of an earlier state
     * @param changes receives a description of each thing that had to be set
     */
    private PlaneStatus repair(ForwardingState state, boolean isNewState, Consumer<String> changes) throws IOException {
        loadNativeCalls();
        String name = state.settings().device();
        try (Netlink netlink = Netlink.open(Netlink.Subsystem.ROUTING)) {
            HostNetwork host = HostNetwork.read(netlink);
            TunLoop running = loop;
            if (running == null || running.hasExited() || host.link(name) == null) {
                running = reopen(name, state.settings().persistent());
                changes.accept("the device " + name);
                host = HostNetwork.read(netlink);
            } else if (isNewState) {
                running.persist(state.settings().persistent());
            }
            HostSetup setup = new HostSetup(netlink, host, state, filter, changes);
            BackendRoutes routes = new BackendRoutes(netlink, host, state);
            paths = routes.paths();
            forwarder.setPaths(paths, nanoTime.getAsLong());
            PlaneStatus status = setup.apply(routes, running.direct(), isNewState);
            if (!state.settings().interfaces().isEmpty()) {
                routes.refreshNeighbours();
            }
            return status;
        }
    }

    public static void loadNativeCalls() throws IOException {
        try {
            LibC.load();
        } catch (UnsatisfiedLinkError | NoClassDefFoundError e) {
            throw new IOException(
                    "JNA cannot load its native library (" + e.getMessage()
                            + "). Check that java.io.tmpdir is writable and not mounted noexec.",
                    e);
        }
    }

    private TunLoop reopen(String name, boolean persistent) throws IOException {
        ForwardingState state = installed;
        removeDevice();
        TunLoop opened = new TunLoop(TunDevice.open(name, persistent, PacketCalls::fastest), forwarder, nanoTime);
        loop = opened;
        device = name;
        installed = state;
        LOG.info("Forwarding packets through the TUN device {}", name);
        return opened;
    }

    /** Removes the device, and what was set up for backends on this host. */
    private void remove(String name) {
        removeDevice();
        paths = Map.of();
        try {
            loadNativeCalls();
            try (Netlink netlink = Netlink.open(Netlink.Subsystem.ROUTING)) {
                new LocalBackends(netlink, HostNetwork.read(netlink), name, change -> {}).release();
            }
            MarkFilter.remove(name);
        } catch (IOException e) {
            LOG.warn("Cannot remove the addresses and rules of local backends: {}", e.getMessage());
        }
    }

    private void removeDevice() {
        if (loop != null) {
            try {
                loop.persist(false);
            } catch (IOException e) {
                LOG.debug("The TUN device has been deleted already", e);
            }
        }
        close();
    }

    @Override
    public void stop(ForwardingState state) {
        close();
    }

    /** Stops the thread and closes the device. A persistent device remains, with its routes. */
    @Override
    public synchronized void close() {
        if (loop != null) {
            loop.stop();
        }
        loop = null;
        installed = null;
        device = "";
    }

    @Override
    public synchronized boolean isForwarding() {
        return loop != null && !loop.hasExited();
    }

    @Override
    public Map<String, Long> counters() {
        Map<String, Long> counters = forwarder.counters(nanoTime.getAsLong());
        TunLoop running;
        String name;
        synchronized (this) {
            running = loop;
            name = device;
        }
        if (running != null) {
            running.report(counters);
            counters.put("io.rx_errors", UnreadPackets.of(name));
        }
        return counters;
    }

    /** Passes a packet to the kernel as if the device had received it. Does nothing while there is no device. */
    public synchronized void inject(ByteBuffer packet) {
        if (loop != null) {
            loop.inject(packet);
        }
    }

    @Override
    public Verdict trace(ByteBuffer packet) {
        return forwarder.trace(packet, nanoTime.getAsLong());
    }

    @Override
    public void share(SharedFlows flows) {
        forwarder.share(flows, nanoTime.getAsLong());
    }

    @Override
    public void release(SharedFlows flows) {
        forwarder.release(flows, nanoTime.getAsLong());
    }

    @Override
    public boolean isLocal(InetAddress backend) {
        return paths.getOrDefault(backend, BackendPath.UNKNOWN).isLocal();
    }

    @Override
    public List<KnownFlow> drainingFlows(int limit) {
        return forwarder.drainingFlows(limit, nanoTime.getAsLong());
    }

    @Override
    public int adopt(List<KnownFlow> flows) {
        return forwarder.adopt(flows, nanoTime.getAsLong());
    }
}
