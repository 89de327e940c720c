package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.FlowKeeper;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.PlaneStatus;
import carousel.api.internal.maglev.Verdict;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.os.SystemCallException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards packets in the kernel, on the configured network interfaces. With {@code maglev.persistent}, forwarding
 * continues after this process exits. The next process finds the BPF objects in the directory where they are pinned,
 * and takes over without interrupting traffic.
 *
 * <p>If the plane cannot install a state, it detaches the program, so that no packet follows an outdated table.
 */
public final class XdpPlane implements DataPlane, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private static final int MAX_BUCKETS = 1 << 22;

    /** The minimum size, so that the table keeps the low bits that {@code ConnectionHash.FLOW_BITS} specifies. */
    private static final int MIN_BUCKETS = 128;

    /** The time without a call of {@link #reconcile} after which a pinned program assumes that the node has stopped. */
    private static final long ATTENDANCE_NANOS = 3_000_000_000L;

    /** The delay before a failed installation is repeated for the same interfaces. Loading the program is expensive. */
    private static final long RETRY_NANOS = 4_000_000_000L;

    /** An installation: its input, its time and its error, which is null if the program is loaded or not wanted. */
    private record Attempt(
            ForwardingState state,
            List<NetworkPort> ports,
            long nanos,
            @Nullable String error) {}

    private final Path pinFileSystem;
    private final LongSupplier nanoTime;
    private final int processors;
    private final boolean vethPeersReady;
    private @Nullable KernelState kernel;
    private @Nullable Attachments attachments;
    private @Nullable ForwardingSettings settings;
    private @Nullable FlowKeeper keeper;
    private @Nullable Attempt attempt;
    private boolean isClosed;

    /** The interfaces on which the program runs. */
    private List<String> attached = List.of();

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

    /** Shares the flows with the plane that takes the packets which this one passes on. */
    public synchronized void connect(FlowKeeper next) {
        if (keeper != null) {
            disconnect(keeper);
        }
        keeper = next;
        if (kernel != null) {
            next.share(kernel.sharedFlows());
        }
    }

    /** Stops sharing flows with a plane, unless another has replaced it. */
    public synchronized void disconnect(FlowKeeper old) {
        if (old.equals(keeper)) {
            if (kernel != null) {
                old.release(kernel.sharedFlows());
            }
            keeper = null;
        }
    }

    @Override
    public synchronized void install(ForwardingState state) throws IOException {
        List<String> problems = new ArrayList<>();
        attempt = null;
        follow(state, problems);
        if (kernel != null && attached.isEmpty()) {
            throw new IOException(problems.get(0));
        }
    }

    @Override
    public synchronized PlaneStatus reconcile(ForwardingState state) {
        List<String> problems = new ArrayList<>();
        try {
            follow(state, problems);
        } catch (IOException e) {
            return PlaneStatus.failed(String.valueOf(e.getMessage()));
        }
        boolean isRunning = !attached.isEmpty();
        return new PlaneStatus(
                attached,
                state.addresses().stream()
                        .filter(address -> isRunning && !state.poolOf(address).isTranslated())
                        .map(VirtualAddress::address)
                        .collect(Collectors.toSet()),
                Set.of(),
                problems,
                isRunning && state.settings().persistent());
    }

    /**
     * Brings the program, its tables and its links in line with the state and the host's interfaces.
     *
     * @param problems receives the reason for each interface on which the program does not run
     * @throws IOException if the program cannot run at all; it is then detached
     */
    private void follow(ForwardingState state, List<String> problems) throws IOException {
        // A pass of the reconcile loop can arrive after close(). It would attach a program that is never updated.
        if (isClosed) {
            throw new IOException("The XDP bundle has stopped.");
        }
        boolean isWanted =
                !state.addresses().isEmpty() && !state.settings().interfaces().isEmpty();
        List<NetworkPort> ports = List.of();
        if (isWanted) {
            loadOrUnpin(state.settings());
            ports = NetworkPort.find(state.settings().interfaces(), problems::add);
        }
        long now = nanoTime.getAsLong();
        Attempt last = attempt;
        boolean isUnchanged =
                last != null && last.state().equals(state) && last.ports().equals(ports);
        if (last != null && isUnchanged && last.error() != null && now - last.nanos() < RETRY_NANOS) {
            throw new IOException(last.error());
        }
        try {
            if (last == null || !isUnchanged || last.error() != null) {
                if (isWanted) {
                    installTables(state, ports, problems);
                } else {
                    detachAndUnpin(pinDirectory(state.settings()), null);
                }
            }
            maintain(ports, problems);
            // The tables depend on the mode in which the program runs on each interface, which attaching decides.
            if (isWanted && !isUnchanged) {
                ports = followAttachedModes(state, ports, problems);
            }
            attempt = new Attempt(state, ports, now, null);
        } catch (IOException | RuntimeException e) {
            IOException failure = explained(e);
            attempt = new Attempt(state, ports, now, String.valueOf(failure.getMessage()));
            try {
                detachAndUnpin(pinDirectory(state.settings()), null);
            } catch (IOException other) {
                failure.addSuppressed(other);
            }
            throw failure;
        }
    }

    /** Installs the tables again if the interfaces differ from {@code before}, and returns the interfaces. */
    private List<NetworkPort> followAttachedModes(
            ForwardingState state, List<NetworkPort> before, List<String> problems) throws IOException {
        List<NetworkPort> ports = NetworkPort.find(state.settings().interfaces(), reportedBefore -> {});
        if (ports.isEmpty() || ports.equals(before)) {
            return before;
        }
        installTables(state, ports, problems);
        maintain(ports, new ArrayList<>());
        return ports;
    }

    /** Loads libbpf. Without it, a program that an earlier process has pinned could never be updated. */
    private void loadOrUnpin(ForwardingSettings wanted) throws IOException {
        try {
            load();
        } catch (IOException e) {
            Pins.remove(pinDirectory(wanted));
            throw e;
        }
    }

    private static IOException explained(Exception cause) {
        if (cause instanceof SystemCallException e) {
            return withRemedy(e);
        }
        if (cause instanceof FileSystemException e) {
            return new IOException(
                    "Cannot pin the XDP program in " + e.getFile()
                            + ". Run the node as root, or create that directory for the node's user.",
                    e);
        }
        return cause instanceof IOException e ? e : new IOException(cause.getMessage(), cause);
    }

    private void installTables(ForwardingState state, List<NetworkPort> ports, List<String> problems)
            throws IOException {
        if (state.settings().persistent()) {
            Pins.requireFileSystem(pinFileSystem);
        }
        if (ports.isEmpty()) {
            throw new IOException(problems.get(0));
        }
        if (!updateRunningProgram(state)) {
            loadNewProgram(state);
        }
    }

    /** Repairs the pins and links of a loaded program, and updates what changes without a new state. */
    private void maintain(List<NetworkPort> ports, List<String> problems) throws IOException {
        KernelState running = kernel;
        Attachments links = attachments;
        ForwardingSettings current = settings;
        if (running == null || links == null || current == null) {
            return;
        }
        if (current.persistent()) {
            running.program().restorePins(Pins.maps(pinDirectory(current)));
        }
        running.attendUntil(attendedUntilNanos(current));
        if (keeper != null) {
            running.setLocalBackends(keeper::isLocal);
        }
        running.expirePathMtus();
        attached = links.attach(running.program().entry("maglev"), ports, problems::add);
        running.releasePreviousState(); // only now does no earlier program use the backends' rows
    }

    /**
     * Returns until when the program can rely on the next plane. Without that plane, the program must reply to
     * oversized packets itself. Otherwise a client could connect, but its first full-sized segment would never arrive.
     */
    private long attendedUntilNanos(ForwardingSettings current) {
        if (!(keeper instanceof DataPlane next && next.isForwarding())) {
            return KernelState.UNATTENDED;
        }
        return current.persistent() ? nanoTime.getAsLong() + ATTENDANCE_NANOS : KernelState.ALWAYS_ATTENDED;
    }

    /** Installs the forwarding state in the running XDP program. Returns false if a new program must be loaded. */
    private boolean updateRunningProgram(ForwardingState state) throws IOException {
        ForwardingSettings before = settings;
        ForwardingSettings wanted = state.settings();
        KernelState running = kernel;
        if (running == null
                || before == null
                || !sharesPinDirectory(before, wanted)
                || before.connections() != wanted.connections()
                || !running.install(state)) {
            return false;
        }
        settings = wanted;
        return true;
    }

    private static boolean sharesPinDirectory(ForwardingSettings one, ForwardingSettings other) {
        return one.persistent() == other.persistent() && one.device().equals(other.device());
    }

    /**
     * Loads a new program and moves the flows to it. {@link #maintain} then replaces the previous program, which may
     * belong to an earlier process.
     */
    private void loadNewProgram(ForwardingState state) throws IOException {
        ForwardingSettings wanted = state.settings();
        KernelState before = settings != null && sharesPinDirectory(settings, wanted) ? kernel : null;
        Path pinDirectory = pinDirectory(wanted);
        Path maps = wanted.persistent() ? Pins.createMaps(pinDirectory) : null;
        int buckets = buckets(wanted);
        if (maps != null) {
            XdpProgram.unpinIfResized(maps, buckets);
        }
        KernelState next = new KernelState(state, buckets, nanoTime, maps, before);
        try {
            if (!next.install(state)) {
                throw new IllegalStateException("The forwarding state does not fit into the XDP program's tables,"
                        + " although they were sized for it.");
            }
            if (before == null) {
                detachAndUnpin(pinDirectory, maps); // two programs cannot share an interface
                attachments = new Attachments(maps == null ? null : pinDirectory, vethPeersReady);
            }
        } catch (IOException | RuntimeException e) {
            next.close();
            throw e;
        }
        if (before != null) {
            next.growFrom(before);
        }
        if (keeper != null) {
            keeper.share(next.sharedFlows());
        }
        if (before != null) {
            before.close();
        }
        kernel = next;
        settings = wanted;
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
        return (int) Math.min(MAX_BUCKETS, Math.max(MIN_BUCKETS, connections / ConnectionTable.CONNECTIONS_PER_BUCKET));
    }

    /**
     * Detaches the XDP program and discards its state, including any BPF objects that an earlier process pinned.
     *
     * @param next the directory in which BPF objects will be pinned from now on
     * @param pinned the path of the maps that are already pinned there for the next program; null if there are none
     */
    private void detachAndUnpin(Path next, @Nullable Path pinned) throws IOException {
        Path before = settings == null ? next : pinDirectory(settings);
        try {
            if (attachments != null) {
                attachments.retainOnly(List.of());
            }
        } finally {
            unload();
        }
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
            case LibC.EINVAL, LibC.ENOSYS -> "It requires Linux 6.1 or newer with BPF support.";
            default -> "Packets are forwarded in user space instead.";
        };
        return new IOException(
                "The kernel rejected the XDP program: " + e.getMessage() + ". " + remedy + " The kernel is Linux "
                        + System.getProperty("os.version") + ".",
                e);
    }

    @Override
    public synchronized boolean isForwarding() {
        return !attached.isEmpty();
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
            return kernel == null || attached.isEmpty() ? new Verdict.Passed() : Tracer.trace(kernel, packet);
        } catch (IOException e) {
            LOG.warn("Cannot trace the packet through the XDP program: {}", e.getMessage());
            return new Verdict.Passed();
        }
    }

    /** Removes expired connections. Call about every ten minutes, and at least every twenty. */
    public synchronized void sweep() {
        if (kernel != null) {
            kernel.sweep();
        }
    }

    /** Releases the XDP program. With {@code maglev.persistent}, it keeps forwarding in the kernel. */
    @Override
    public synchronized void close() {
        isClosed = true;
        unload();
        attempt = null;
    }

    private void unload() {
        if (attachments != null) {
            attachments.close();
        }
        if (kernel != null) {
            if (keeper != null) {
                keeper.release(kernel.sharedFlows());
            }
            kernel.close();
        }
        attachments = null;
        attached = List.of();
        kernel = null;
        settings = null;
    }
}
