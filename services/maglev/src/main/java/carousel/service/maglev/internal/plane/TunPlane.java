package carousel.service.maglev.internal.plane;

import carousel.api.maglev.DataPlane;
import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.Verdict;
import carousel.service.maglev.internal.packet.Forwarder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the packets that the kernel routes to a TUN device. It works on any Linux and handles every kind of packet.
 */
public final class TunPlane implements DataPlane, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private final Forwarder forwarder = new Forwarder();
    private final LongSupplier nanoTime;
    private @Nullable TunLoop loop;
    private @Nullable Routes routes;
    private String device = "";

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
        TunLoop running = loop;
        if (state.addresses().isEmpty()) {
            if (running != null) {
                running.persist(false);
            }
            close();
            return;
        }
        try {
            forwarder.install(state);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        String wanted = state.settings().device();
        boolean persistent = state.settings().persistent();
        Routes currentRoutes = routes;
        if (running == null || running.hasExited() || currentRoutes == null || !wanted.equals(device)) {
            close();
            loop = open(wanted, persistent);
            currentRoutes = new Routes(wanted);
            routes = currentRoutes;
            device = wanted;
        } else {
            running.persist(persistent);
        }
        currentRoutes.apply(state);
    }

    private TunLoop open(String name, boolean persistent) throws IOException {
        try {
            LibC.load();
        } catch (UnsatisfiedLinkError | NoClassDefFoundError e) {
            throw new IOException(
                    "JNA cannot load its native library (" + e.getMessage()
                            + "). Check that java.io.tmpdir is writable and not mounted noexec.",
                    e);
        }
        TunLoop opened = new TunLoop(TunDevice.open(name, persistent, PacketCalls::fastest), forwarder, nanoTime);
        opened.start();
        LOG.info("Forwarding packets through the TUN device {}", name);
        return opened;
    }

    /** Stops the thread and closes the device. A persistent device remains, with its routes. */
    @Override
    public synchronized void close() {
        if (loop != null) {
            loop.stop();
        }
        loop = null;
        routes = null;
        device = "";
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

    @Override
    public Verdict trace(ByteBuffer packet) {
        return forwarder.trace(packet, nanoTime.getAsLong());
    }
}
