package carousel.ipc.internal.server;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SystemConfiguration.IpcType;
import carousel.api.internal.CmapRange;
import carousel.api.internal.OrderedStatistics;
import carousel.api.internal.os.LocalSockets;
import carousel.api.internal.os.RegionPool;
import carousel.api.internal.os.SharedMemory;
import carousel.api.internal.os.SystemCallException;
import carousel.api.ipc.IpcService;
import carousel.api.loop.EventLoop;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.ipc.internal.message.MappingLimit;
import carousel.ipc.internal.message.TextBytes;
import carousel.loop.NettyEventLoop;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a socket for each {@link IpcService} while the node runs, and controls which clients may connect. It publishes
 * the counters {@code stats.ipcs.*} (services reference 5).
 */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = StatisticsSource.class, immediate = true)
@Capability(namespace = "carousel.ipc", attribute = "name=libqb")
public final class IpcServer implements OrderedStatistics {
    private static final Logger LOG = LoggerFactory.getLogger("QB");
    private static final Logger MAIN_LOG = LoggerFactory.getLogger("MAIN");
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    static final int EADDRINUSE = 98;

    /** The highest id of Corosync's own services. */
    private static final int MAX_STANDARD_ID = 7;

    private final EventLoop loop;
    private final Node node;
    private final SharedMemory memory;
    private final LocalSockets sockets;
    private final ServiceAddresses addresses;
    private final @Nullable String instance;
    private final BundleContext bundle;
    private final RegionPool chunks;
    private final Admission admission;
    private final OrphanedBuffers orphanedBuffers;
    private final List<CmapListener> keyListeners = new CopyOnWriteArrayList<>();
    private final IpcStatistics statistics = new IpcStatistics();
    private final ConnectionLimit connectionLimit =
            new ConnectionLimit(Runtime.getRuntime().maxMemory(), MappingLimit.read());

    /** The socket of each registered service, even if it could not be opened. Event loop only. */
    private final Map<IpcService, ServiceSocket> services = new LinkedHashMap<>();

    /** The configured IPC type, or null until the configuration has been read. Event loop only. */
    private @Nullable IpcType type;

    /** Tracks the unread events of all clients; null until the server has started. Event loop only. */
    private @Nullable EventBacklog backlog;

    /**
     * Whether the node may run although another cluster engine has the client sockets. True for nodes on loopback
     * addresses, which share one host in tests and demonstrations. Event loop only.
     */
    private boolean mayShareHost;

    private long connectionNumber;
    private boolean stopped;

    @Activate
    public IpcServer(
            @Reference EventLoop loop,
            @Reference Node node,
            @Reference SharedMemory memory,
            @Reference LocalSockets sockets,
            BundleContext bundle) {
        this.loop = loop;
        this.node = node;
        this.memory = memory;
        this.sockets = sockets;
        addresses = new ServiceAddresses(sockets);
        admission = new Admission(
                () -> node.status().thenApply(NodeStatus::synchronised),
                () -> node.configuration().thenApply(ClusterConfiguration::access),
                loop);
        this.bundle = bundle;
        chunks = new RegionPool(memory::allocate, EventMemory.MAX_SPARE_BYTES, loop);
        orphanedBuffers = new OrphanedBuffers(SHARED_MEMORY, loop, Clock.systemUTC());
        instance = bundle.getProperty("carousel.state");
    }

    /** Starts the server after the available services are bound, so that their sockets open together. */
    @Activate
    void activate() {
        if (!IpcRequirements.isServerEnabled(bundle)) {
            LOG.info("The sockets for C clients are disabled");
            return;
        }
        BacklogLimits limits;
        try {
            limits = BacklogLimits.read(bundle::getProperty);
        } catch (IllegalArgumentException e) {
            IpcRequirements.failStart(node, String.valueOf(e.getMessage()));
            return;
        }
        String problem = IpcRequirements.loopProblem(loop);
        if (problem == null) {
            if (instance != null) { // clean up first: a killed node's files may fill /dev/shm
                new StaleConnectionFiles(SHARED_MEMORY, Path.of(instance)).clear();
            }
            problem = IpcRequirements.sharedMemoryProblem(memory, SHARED_MEMORY);
        }
        if (problem != null) {
            IpcRequirements.failStart(node, problem);
            return;
        }
        // Open the sockets before the first ring forms, so that an early client gets TRY_AGAIN instead of a failed
        // connection.
        node.delayStartUntil(node.configuration().thenAcceptAsync(configuration -> start(configuration, limits), loop));
    }

    @Deactivate
    void deactivate() {
        onLoop(() -> {
            stopped = true;
            services.values().forEach(ServiceSocket::close);
            services.clear();
            orphanedBuffers.close();
            chunks.close();
        });
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindCmap(Cmap map) {
        admission.setMap(map);
    }

    void unbindCmap(Cmap map) {
        admission.forgetMap(map);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE)
    void bindService(IpcService service) {
        try {
            loop.execute(() -> {
                ServiceSocket socket = new ServiceSocket(service, this);
                services.put(service, socket);
                if (type != null && !stopped) {
                    open(List.of(socket));
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("The event loop has stopped", e);
        }
    }

    void unbindService(IpcService service) {
        onLoop(() -> {
            ServiceSocket socket = services.remove(service);
            if (socket != null) {
                socket.close();
                // Another service with the same name may be waiting for the socket.
                services.values().stream()
                        .filter(other -> other.name().equals(socket.name()) && !other.isOpen() && !stopped)
                        .findFirst()
                        .ifPresent(other -> open(List.of(other)));
            }
        });
    }

    private void start(ClusterConfiguration configuration, BacklogLimits limits) {
        type = configuration.system().ipcType();
        backlog = new EventBacklog(loop, limits, new EventMemory(chunks));
        mayShareHost = configuration.local().addresses().values().stream().allMatch(InetAddress::isLoopbackAddress);
        if (!stopped) {
            open(services.values());
        }
    }

    /**
     * Opens sockets, and logs one line for each reason of failure. A missing socket of Corosync's services fails the start
     * of the node.
     */
    private void open(Collection<ServiceSocket> sockets) {
        Map<String, List<String>> failures = new LinkedHashMap<>();
        boolean taken = false;
        String fatal = null;
        for (ServiceSocket socket : sockets) {
            String reason;
            boolean isTaken = false;
            try {
                socket.open();
                continue;
            } catch (IOException e) {
                isTaken = errno(e, 0) == EADDRINUSE;
                reason = e.getMessage() + (isTaken ? ". Is another cluster engine running?" : "");
            } catch (RuntimeException e) {
                LOG.debug("Cannot open the socket {}", socket.name(), e);
                reason = e.toString();
            }
            failures.computeIfAbsent(reason, any -> new ArrayList<>()).add(socket.name());
            taken |= isTaken;
            if (fatal == null && isRequired(socket) && !(isTaken && mayShareHost)) {
                fatal = "the socket " + socket.name() + " cannot be opened: " + reason + (isTaken ? "" : ".");
            }
        }
        failures.forEach(
                (reason, names) -> LOG.error("C clients cannot connect to {}: {}", String.join(", ", names), reason));
        if (taken) { // Report this first, so that it decides the exit status if a link address is also in use.
            node.delayStartUntil(CompletableFuture.failedFuture(new CorosyncException(
                    CorosyncStatus.EXIST,
                    "Another cluster engine is using the client sockets. Stop that engine first.")));
        }
        if (fatal != null) {
            node.delayStartUntil(CompletableFuture.failedFuture(IpcRequirements.failure(fatal)));
        }
    }

    /**
     * Returns whether the node cannot start without this socket. That is so if it belongs to one of Corosync's standard
     * services and no other socket with its name is open.
     */
    private boolean isRequired(ServiceSocket socket) {
        return socket.serviceId() <= MAX_STANDARD_ID
                && services.values().stream()
                        .noneMatch(other -> other.isOpen() && other.name().equals(socket.name()));
    }

    /** Runs a task on the event loop and waits, so that a service's sessions close before its dependencies go away. */
    private void onLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
            return;
        }
        CountDownLatch done = new CountDownLatch(1);
        try {
            loop.execute(() -> {
                task.run();
                done.countDown();
            });
            if (!loop.await(done)) {
                LOG.warn("Cannot close the client connections, because the event loop has stopped or is blocked");
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("The event loop has stopped", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    // ---- called by ServiceSocket, on the event loop

    NettyEventLoop loop() {
        return (NettyEventLoop) loop;
    }

    ServiceAddresses addresses() {
        return addresses;
    }

    Admission admission() {
        return admission;
    }

    ConnectionLimit connectionLimit() {
        return connectionLimit;
    }

    void logDenied(int userId, int groupId) {
        MAIN_LOG.error(
                "Denied connection attempt from {}:{}",
                Integer.toUnsignedString(userId),
                Integer.toUnsignedString(groupId));
    }

    ClientChannels openChannels(String service, ClientIdentity client, int descriptor, ClientChannels.Listener listener)
            throws IOException {
        ConnectionDirectory directory = new ConnectionDirectory(SHARED_MEMORY, client.processId(), descriptor);
        return type == IpcType.SOCKET
                ? new SocketChannels(memory, sockets, loop(), directory, service, client, listener)
                : new SharedMemoryChannels(memory, directory, service, client);
    }

    ClientConnection connection(
            IpcService service,
            ClientIdentity client,
            ClientChannels channels,
            EpollDomainSocketChannel setup,
            Consumer<ClientConnection> gone) {
        String prefix = IpcStatistics.PREFIX + "service" + service.id() + "."
                + Integer.toUnsignedString(client.processId()) + ".0x" + Long.toHexString(++connectionNumber) + ".";
        return new ClientConnection(
                service,
                client,
                loop,
                channels,
                new SetupChannel(setup, loop),
                Objects.requireNonNull(backlog, "A client connected before the IPC server had started."),
                new ConnectionStatistics(prefix, processName(client.processId())),
                gone);
    }

    private static String processName(int processId) {
        try {
            // The kernel truncates the name to 15 bytes, possibly within a character.
            byte[] name = Files.readAllBytes(Path.of("/proc", Integer.toUnsignedString(processId), "comm"));
            return TextBytes.read(name, name.length).strip();
        } catch (IOException e) {
            return ""; // the process has already exited
        }
    }

    /** Returns the errno of a failed system call, even if its exception was wrapped. */
    static int errno(IOException failure, int defaultErrno) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof SystemCallException call ? call.errno() : defaultErrno;
    }

    void connected(ClientConnection connection) {
        connectionLimit.connected(connection.processId());
        statistics.add(connection.statistics());
        LOG.debug("Process {} is connected", connection.processId());
        keys(connection)
                .forEach((key, value) -> notifyKeyListeners(new CmapEvent(CmapEvent.Kind.ADD, key, value, null)));
    }

    void disconnected(ClientConnection connection) {
        connectionLimit.disconnected(connection.processId());
        statistics.remove(connection.statistics());
        orphanedBuffers.scheduleCleanup();
        LOG.debug("Process {} has disconnected", connection.processId());
        keys(connection)
                .forEach((key, value) -> notifyKeyListeners(new CmapEvent(CmapEvent.Kind.DELETE, key, null, value)));
    }

    private static SortedMap<String, CmapValue> keys(ClientConnection connection) {
        SortedMap<String, CmapValue> keys = new TreeMap<>();
        connection.statistics().put(keys);
        return keys;
    }

    private void notifyKeyListeners(CmapEvent event) {
        keyListeners.forEach(listener -> listener.changed(event));
    }

    // ---- statistics

    @Override
    public String prefix() {
        return IpcStatistics.PREFIX;
    }

    @Override
    public String clearName() {
        return "ipc";
    }

    @Override
    public NavigableMap<String, CmapValue> read(CmapRange range) {
        return statistics.read(range);
    }

    @Override
    public boolean announcesKeys() {
        return true;
    }

    @Override
    public CmapTrack trackKeys(CmapListener listener) {
        keyListeners.add(listener);
        return () -> keyListeners.remove(listener);
    }

    @Override
    public CompletionStage<Void> clear() {
        return CompletableFuture.runAsync(statistics::clear, loop);
    }
}
