package carousel.service.maglev.xdp.internal;

import carousel.api.maglev.DataPlane;
import carousel.api.maglev.ForwardingSettings;
import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.Verdict;
import carousel.api.os.SystemCallException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards packets in the kernel, on the configured network interfaces. With {@code maglev.persistent}, forwarding
 * continues after this process exits. The next process finds the BPF objects in the directory where they are pinned,
 * and takes over without interrupting traffic.
 */
public final class XdpPlane implements DataPlane, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private static final int MAX_BUCKETS = 1 << 22;

    private final Path pinFileSystem;
    private final LongSupplier nanoTime;
    private final int processors;
    private final boolean vethPeersReady;
    private @Nullable KernelState kernel;
    private @Nullable Attachments attachments;
    private @Nullable ForwardingSettings settings;

    /**
     * Creates a plane that does nothing until the first state is installed.
     *
     * @param pinFileSystem the mount point of a BPF file system
     * @param nanoTime the system's monotonic clock
     * @param processors the number of CPUs that receive packets
     */
    public XdpPlane(Path pinFileSystem, LongSupplier nanoTime, int processors) {
        this(pinFileSystem, nanoTime, processors, false);
    }

    /**
     * Creates a plane for networks in which veth interfaces stand in for physical ones.
     *
     * @param vethPeersReady whether the veth peers have NAPI enabled, so that the program can run in native mode
     */
    public XdpPlane(Path pinFileSystem, LongSupplier nanoTime, int processors, boolean vethPeersReady) {
        this.pinFileSystem = pinFileSystem;
        this.nanoTime = nanoTime;
        this.processors = processors;
        this.vethPeersReady = vethPeersReady;
    }

    @Override
    public String name() {
        return "xdp";
    }

    @Override
    public synchronized void install(ForwardingState state) throws IOException {
        try {
            if (state.addresses().isEmpty() || state.settings().interfaces().isEmpty()) {
                detachAndUnpin(pinDirectory(state.settings()), null);
            } else if (!updateRunningProgram(state)) {
                loadNewProgram(state);
            }
        } catch (SystemCallException e) {
            throw withRemedy(e);
        } catch (FileSystemException e) {
            throw new IOException(
                    "Cannot pin the XDP program in " + e.getFile()
                            + ". Run the node as root, or create that directory for the node's user.",
                    e);
        }
    }

    /** Installs the forwarding state in the running XDP program. Returns false if a new program must be loaded. */
    private boolean updateRunningProgram(ForwardingState state) throws IOException {
        ForwardingSettings before = settings;
        ForwardingSettings wanted = state.settings();
        KernelState running = kernel;
        Attachments links = attachments;
        if (running == null
                || links == null
                || before == null
                || !sharesPinDirectory(before, wanted)
                || before.connections() != wanted.connections()) {
            return false;
        }
        // Attaching may fail, so do it before the forwarding state changes.
        links.attach(running.program().entry("maglev"), wanted.interfaces());
        try {
            if (!running.install(state)) {
                return false;
            }
        } catch (IOException e) {
            links.retainOnly(before.interfaces());
            throw e;
        }
        running.releasePreviousState();
        links.retainOnly(wanted.interfaces());
        settings = wanted;
        return true;
    }

    private static boolean sharesPinDirectory(ForwardingSettings one, ForwardingSettings other) {
        return one.persistent() == other.persistent() && one.device().equals(other.device());
    }

    /** Loads a new program and replaces the previous one, which may belong to an earlier process. */
    private void loadNewProgram(ForwardingState state) throws IOException {
        load();
        ForwardingSettings wanted = state.settings();
        boolean sharesPinDirectory = settings != null && sharesPinDirectory(settings, wanted);
        Path pinDirectory = pinDirectory(wanted);
        Path maps = wanted.persistent() ? Pins.maps(pinFileSystem, pinDirectory) : null;
        int buckets = buckets(wanted);
        if (maps != null) {
            XdpProgram.unpinIfResized(maps, buckets);
        }
        KernelState next = new KernelState(state, buckets, nanoTime, maps, sharesPinDirectory ? kernel : null);
        Attachments links = sharesPinDirectory && attachments != null
                ? attachments
                : new Attachments(maps == null ? null : pinDirectory, vethPeersReady);
        try {
            if (!next.install(state)) {
                throw new IllegalStateException("The forwarding state does not fit into the XDP program's tables,"
                        + " although they were sized for it.");
            }
            if (!sharesPinDirectory) {
                detachAndUnpin(pinDirectory, maps); // two programs cannot share an interface
            }
            links.attach(next.program().entry("maglev"), wanted.interfaces());
        } catch (IOException e) {
            next.close();
            if (!sharesPinDirectory) {
                links.close();
            }
            throw e;
        }
        next.releasePreviousState();
        if (kernel != null) {
            kernel.close();
        }
        kernel = next;
        attachments = links;
        settings = wanted;
        links.retainOnly(wanted.interfaces());
    }

    /** Loads libbpf on demand. A failure is retried on each call, because the library may have been installed since. */
    static void load() throws IOException {
        try {
            LibBpf.load();
        } catch (LinkageError e) {
            throw new IOException(
                    "Cannot load the XDP program, because libbpf is not available ("
                            + String.valueOf(e.getMessage()).lines().findFirst().orElse("")
                            + "). Install the package libbpf1.",
                    e);
        }
    }

    private Path pinDirectory(ForwardingSettings of) {
        return Pins.directory(pinFileSystem, of.device());
    }

    private int buckets(ForwardingSettings of) {
        long connections = (long) of.connections() * Integer.highestOneBit(Math.max(1, 2 * processors - 1));
        return (int) Math.min(MAX_BUCKETS, Math.max(1, connections / ConnectionTable.CONNECTIONS_PER_BUCKET));
    }

    /**
     * Detaches the XDP program and discards its state, including any BPF objects that an earlier process pinned.
     *
     * @param next the directory in which BPF objects will be pinned from now on
     * @param pinned the path of the maps that are already pinned there for the next program; null if there are none
     */
    private void detachAndUnpin(Path next, @Nullable Path pinned) throws IOException {
        Path before = settings == null ? next : pinDirectory(settings);
        if (attachments != null) {
            attachments.retainOnly(List.of());
        }
        close();
        if (!before.equals(next)) {
            Pins.remove(before);
        }
        if (pinned == null) {
            Pins.remove(next);
        }
    }

    static IOException withRemedy(SystemCallException e) {
        String remedy = switch (e.errno()) {
            case LibC.EPERM -> "Run the node as root, or with the capabilities CAP_BPF, CAP_NET_ADMIN and CAP_PERFMON.";
            case LibC.ENOMEM -> "Give the node more memory, or reduce maglev.connections.";
            case LibC.EINVAL, LibC.ENOSYS -> "It requires Linux 5.11 or newer with BPF support.";
            default -> "Packets are forwarded in user space instead.";
        };
        return new IOException("The kernel rejected the XDP program: " + e.getMessage() + ". " + remedy, e);
    }

    @Override
    public synchronized boolean isForwarding() {
        return kernel != null;
    }

    @Override
    public synchronized Map<String, Long> counters() {
        try {
            return kernel == null ? Map.of() : Counters.of(kernel);
        } catch (IOException e) {
            LOG.warn("Cannot read the XDP program's counters: {}", e.getMessage());
            return Map.of();
        }
    }

    @Override
    public synchronized Verdict trace(ByteBuffer packet) {
        try {
            return kernel == null ? new Verdict.Passed() : Tracer.trace(kernel, packet);
        } catch (IOException e) {
            LOG.warn("Cannot trace the packet through the XDP program: {}", e.getMessage());
            return new Verdict.Passed();
        }
    }

    /** Removes expired connections. Call about every ten minutes, and at least every half hour. */
    public synchronized void sweep() {
        if (kernel != null) {
            kernel.sweep();
        }
    }

    /** Releases the XDP program. With {@code maglev.persistent}, it keeps forwarding in the kernel. */
    @Override
    public synchronized void close() {
        if (attachments != null) {
            attachments.close();
        }
        if (kernel != null) {
            kernel.close();
        }
        attachments = null;
        kernel = null;
        settings = null;
    }
}
