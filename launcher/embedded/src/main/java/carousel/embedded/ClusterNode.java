package carousel.embedded;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cfg.Cfg;
import carousel.api.cmap.Cmap;
import carousel.api.cpg.Cpg;
import carousel.api.internal.config.ConfigurationReader;
import carousel.api.knet.LinkStatus;
import carousel.api.loop.EventLoop;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.Votequorum;
import carousel.api.totem.RingState;
import carousel.blocks.AvailabilityListener;
import carousel.blocks.Codec;
import carousel.blocks.Coordinator;
import carousel.blocks.DistributedCounter;
import carousel.blocks.DistributedLock;
import carousel.blocks.DistributedMap;
import carousel.blocks.LeaderElection;
import carousel.blocks.NotAppliedException;
import carousel.blocks.OutcomeUnknownException;
import carousel.blocks.Subscription;
import carousel.blocks.Transaction;
import carousel.blocks.admin.Administration;
import carousel.blocks.internal.host.HostedCoordinator;
import carousel.common.log.Futures;
import carousel.embedded.internal.ClassPathBundles;
import carousel.embedded.internal.Deadline;
import carousel.embedded.internal.Interrupts;
import carousel.embedded.internal.JdkCrypto;
import carousel.embedded.internal.LifecycleLog;
import carousel.embedded.internal.OptionalProviders;
import carousel.embedded.internal.OsgiLog;
import carousel.embedded.internal.members.MemberChanges;
import carousel.embedded.internal.members.RingMembers;
import carousel.framework.NodeFramework;
import carousel.framework.NodeServices;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node that runs in this application until {@link #close} is called. Thread-safe.
 *
 * <p>Locks, elections, maps and counters belong to the node's {@link #coordinator}, which describes their failures and
 * threads. Every embedded node stores and votes on them, even if its application uses none.
 *
 * <p>The methods that return a service or the node's state throw {@link IllegalStateException} once the node has
 * stopped. A blocking method that is interrupted throws the same exception and keeps the thread's interrupt status.
 */
public final class ClusterNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Carousel.class);
    private static final long POLL_MILLIS = 10;

    private final NodeFramework framework;
    private final NodeServices services;
    private final OptionalProviders providers;
    private final NodeHome home;
    private final Duration timeout;
    private final Thread exitHook = new Thread(this::closeAtExit, "carousel-close");
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private boolean closed;

    /** Null only while the node starts. */
    private volatile @Nullable Coordinator coordinator;

    /** Null if the node was started from a configuration file. */
    private volatile @Nullable MemberChanges changes;

    /** The names of the nodes in the last status that {@link #names} has received. */
    private volatile Map<Integer, String> knownNames = Map.of();

    private ClusterNode(NodeFramework framework, OptionalProviders providers, NodeHome home, Duration timeout) {
        this.framework = framework;
        this.providers = providers;
        this.home = home;
        this.timeout = timeout;
        services = new NodeServices(framework::context);
    }

    /**
     * Starts a node and blocks until it is in a ring. Closes {@code home} when the node closes or fails to start.
     *
     * @param check can reject the configuration with an exception, before the node exchanges any data
     */
    static ClusterNode start(
            @Nullable String name,
            Path configuration,
            NodeHome home,
            Deadline deadline,
            boolean closeAtExit,
            Consumer<ConfigurationReader> check) {
        CountDownLatch inRing = new CountDownLatch(1);
        OptionalProviders providers = new OptionalProviders();
        NodeFramework framework = run(name, configuration, home, deadline, providers, inRing);
        ClusterNode node = new ClusterNode(framework, providers, home, deadline.timeout());
        boolean ready = false;
        try {
            node.framework.await(
                    inRing,
                    deadline.remaining().toMillis(),
                    "The node did not join a ring within " + deadline.timeout().toMillis() + " ms.");
            NodeStatus status = node.awaitStatus(deadline);
            checkAddresses(status);
            check.accept(node.service(ConfigurationReader.class));
            LifecycleLog.open(status, node.quorum(), framework);
            node.openCoordinator(status);
            if (closeAtExit) {
                Runtime.getRuntime().addShutdownHook(node.exitHook);
            }
            ready = true;
            return node;
        } catch (InterruptedException e) {
            throw Interrupts.whileWaiting(e);
        } finally {
            if (!ready) {
                node.close();
            }
        }
    }

    private static NodeFramework run(
            @Nullable String name,
            Path configuration,
            NodeHome home,
            Deadline deadline,
            OptionalProviders providers,
            CountDownLatch inRing) {
        boolean started = false;
        try {
            NettyPreload preload = new NettyPreload();
            ClassPathBundles bundles = new ClassPathBundles(Carousel.class.getClassLoader());
            NodeFramework framework = NodeFramework.start(
                    new NodeFramework.Identity(
                            name,
                            configuration,
                            home.directory(),
                            home.dataDirectory().isEmpty(),
                            NodeFramework.PACKAGES),
                    bundles.parts(),
                    bundles,
                    context -> {
                        context.addBundleListener(preload);
                        new OsgiLog(context).open();
                        new JdkCrypto(context).open();
                        providers.register(context);
                        home.members().ifPresent(members -> members.injectFaults(context));
                        awaitReady(context, inRing);
                    },
                    deadline.remaining());
            started = true;
            return framework;
        } catch (InterruptedException e) {
            throw Interrupts.whileWaiting(e);
        } finally {
            if (!started) {
                home.close();
            }
        }
    }

    /** Waits longer than {@link #status}, so that a pause of the JVM does not fail a start. */
    private NodeStatus awaitStatus(Deadline deadline) throws InterruptedException {
        do {
            NodeStatus status = services.status();
            if (status != null) {
                return status;
            }
            checkRunning();
            Thread.sleep(POLL_MILLIS);
        } while (!deadline.hasPassed());
        throw unavailable("did not report its status");
    }

    private void openCoordinator(NodeStatus status) {
        knownNames = status.nodeNames();
        Coordinator opened = NodeCoordination.open(cpg(), status, home);
        coordinator = opened;
        HostedCoordinator hosted = HostedCoordinator.of(opened);
        hosted.watchdog().watchNode(this::isAlive, framework::abort);
        // The node must not stay in the other cluster's ring, where it would count toward the quorum.
        Futures.ignore(hosted.replica().closed().thenRun(() -> {
            if (hosted.replica().isInOtherCluster()) {
                framework.abort();
            }
        }));
        RingMembers ring = home.members().orElse(null);
        if (ring == null) {
            NodeCoordination.warnOfChanges(hosted);
            return;
        }
        ring.attach(service(Node.class), hosted);
        MemberChanges list = new MemberChanges(ring, hosted.replica(), timeout);
        changes = list;
        hosted.setNodeList(list);
    }

    /** Unlike {@link EventLoop#isAlive}, accepts a blocked loop, which may be waiting for the application's logger. */
    private boolean isAlive() {
        EventLoop loop = services.find(EventLoop.class);
        return framework.exitStatus().isEmpty() && loop != null && loop.tryExecute(() -> {});
    }

    /** Returns false once the node has begun to close, or has stopped by itself. */
    boolean isRunning() {
        return !isClosing.get() && framework.context() != null;
    }

    /** Throws an exception with the reason if the node has stopped by itself. */
    void checkRunning() {
        if (framework.exitStatus().isPresent()) {
            throw unavailable("has stopped");
        }
    }

    private static void awaitReady(BundleContext context, CountDownLatch ready) {
        try {
            new ServiceTracker<Node, Node>(
                    context,
                    context.createFilter("(&(objectClass=" + Node.class.getName() + ")(" + Node.READY + "=true))"),
                    null) {
                @Override
                public @Nullable Node addingService(ServiceReference<Node> reference) {
                    ready.countDown();
                    return null;
                }
            }.open();
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Fails if another process uses one of the node's addresses. Such a node would look healthy but stay alone forever.
     */
    private static void checkAddresses(NodeStatus status) {
        for (LinkStatus link : status.links()) {
            if (link.isAddressTaken()) {
                throw new IllegalStateException("Node " + status.nodeName() + " cannot bind its address: "
                        + link.problem() + ". Stop the node or Corosync daemon that uses it, or choose another port.");
            }
        }
    }

    /** Returns the node id. */
    public int id() {
        return status().nodeId();
    }

    /** Returns the node's name in the configuration, or its first address if only addresses were given. */
    public String name() {
        return status().nodeName();
    }

    /** Returns the lock with this name; see {@link Coordinator#lock}. */
    public DistributedLock lock(String name) {
        return coordinator().lock(name);
    }

    /** Returns the election with this name; see {@link Coordinator#leaderElection}. */
    public LeaderElection leaderElection(String name) {
        return coordinator().leaderElection(name);
    }

    /** Returns the map with this name; see {@link Coordinator#map}. */
    public <V> DistributedMap<V> map(String name, Codec<V> codec) {
        return coordinator().map(name, codec);
    }

    /** Returns the counter with this name; see {@link Coordinator#counter}. */
    public DistributedCounter counter(String name) {
        return coordinator().counter(name);
    }

    /** Starts an atomic write to several keys; see {@link Coordinator#transaction}. */
    public Transaction transaction() {
        return coordinator().transaction();
    }

    /** Returns the operations for inspecting, backing up and repairing locks and maps. Does not block. */
    public Administration administration() {
        return coordinator().administration();
    }

    /** Reports whether locks and maps are available now, and then each change. Does not block. */
    public Subscription onAvailabilityChange(AvailabilityListener listener) {
        return coordinator().onAvailabilityChange(listener);
    }

    /**
     * Reports the live members now, and then each change. Does not block.
     *
     * <p>All available members arrive at the same list, which includes those that do not vote. A member is dropped when
     * its locks pass on: when it closes, or after its lease if it fails. A node that is cut off reports an empty list.
     * The members learn of a change at different moments, so also take a lock for work that must never run twice.
     *
     * @param listener runs on the {@linkplain NodeBuilder#executor executor}. If it is slow, it skips to the latest
     *     list
     */
    public Subscription onMembersChange(MemberListener listener) {
        return HostedCoordinator.of(coordinator()).onNodesChange(ids -> listener.membersChanged(names(ids)));
    }

    private SortedMap<Integer, String> names(List<Integer> ids) {
        try {
            knownNames = ids.isEmpty() ? knownNames : status().nodeNames();
        } catch (IllegalStateException e) {
            LOG.debug("Using the last known names of the members: {}", e.getMessage());
        }
        SortedMap<Integer, String> names = new TreeMap<>();
        ids.forEach(id -> names.put(id, knownNames.getOrDefault(id, Integer.toUnsignedString(id))));
        return Collections.unmodifiableSortedMap(names);
    }

    /**
     * Blocks until locks and maps are available: this node has their state and reaches a majority of the voters.
     *
     * @throws IllegalStateException if the timeout expires or the node cannot take part; the message gives the reason
     */
    public void awaitAvailable(Duration duration) {
        try {
            coordinator().awaitAvailable(duration);
        } catch (CorosyncException e) {
            throw new IllegalStateException(e.getMessage(), e);
        } catch (InterruptedException e) {
            throw Interrupts.whileWaiting(e);
        }
    }

    /** Returns the member that holds this node's locks and maps, for its status and voters. The node closes it. */
    public Coordinator coordinator() {
        return Objects.requireNonNull(coordinator);
    }

    /**
     * Adds a node to the ring and makes it a voter. Blocks until the new node has received the state, for at most the
     * {@linkplain NodeBuilder#timeout timeout}, so start that node before or during this call. Repeating a call changes
     * nothing, and {@link #removeMember} undoes one that has failed.
     *
     * @param addresses one address per link
     * @throws IllegalArgumentException if the id or an address is invalid or belongs to another member
     * @throws NotAppliedException if nothing was changed, for example without a majority of the voters, or
     *     because this node was started from a configuration file
     * @throws OutcomeUnknownException if the change may be incomplete; repeat the call
     */
    public void addMember(int id, String... addresses) {
        changes().addMember(id, List.of(addresses));
    }

    /**
     * Adds a node to the ring like {@link #addMember}, but does not make it a voter and does not wait for it. The node
     * can use all locks and maps. A later {@code addMember} makes it a voter.
     */
    public void addNonVotingMember(int id, String... addresses) {
        changes().addNonVotingMember(id, List.of(addresses));
    }

    /**
     * Removes a node, which need not be running, from the voters and from the ring. Blocks and fails like {@link
     * #addMember}. A node that is still running first revokes its locks, as {@link #close} does. It then stays alone
     * until it is closed or added again.
     */
    public void removeMember(int id) {
        changes().removeMember(id);
    }

    /**
     * Gives a member new addresses, and keeps its id and its vote. Does not wait for that node, but otherwise blocks and
     * fails like {@link #addMember}. A node that still runs at the old addresses leaves the ring like a removed one, so
     * the other voters must be a majority until it has restarted.
     *
     * @param addresses one address per link
     * @throws IllegalArgumentException if there is no such member, or an address is invalid or belongs to another one
     */
    public void changeAddress(int id, String... addresses) {
        changes().changeAddress(id, List.of(addresses));
    }

    private MemberChanges changes() {
        MemberChanges available = changes;
        if (available == null) {
            throw new NotAppliedException(
                    CorosyncStatus.NOT_SUPPORTED,
                    "This node was started from a configuration file. Edit and reload that file to change the"
                            + " ring, and call Coordinator.addVoter or removeVoter to change the voters.");
        }
        return available;
    }

    /** Returns the process group service, which delivers messages to all members of a group in the same order. */
    public Cpg cpg() {
        return service(Cpg.class);
    }

    /** Returns the quorum service, which reports whether this node's partition is quorate. */
    public Quorum quorum() {
        return service(Quorum.class);
    }

    /** Returns the votequorum service, which manages the votes on which {@link #quorum} is based. */
    public Votequorum votequorum() {
        return service(Votequorum.class);
    }

    /** Returns the node's in-memory key-value store, which holds its configuration and runtime keys. */
    public Cmap cmap() {
        return service(Cmap.class);
    }

    /** Returns the administration service, which reloads the configuration and manages links and other nodes. */
    public Cfg cfg() {
        return service(Cfg.class);
    }

    /**
     * Returns the current state of the node: its ring, members and links. Blocks for up to 2 seconds.
     *
     * @throws IllegalStateException if the node has stopped or does not respond in time
     */
    public NodeStatus status() {
        try {
            NodeStatus status = services.status();
            if (status == null) {
                throw unavailable("did not report its status");
            }
            return status;
        } catch (InterruptedException e) {
            throw Interrupts.whileWaiting(e);
        }
    }

    /**
     * Returns a service of any of the node's bundles, including those added with {@link #install}.
     *
     * @throws IllegalStateException if there is no such service or the node has stopped
     */
    public <T> T service(Class<T> type) {
        T found = services.find(type);
        BundleContext context = framework.context();
        if (found == null && context != null) {
            providers.startAll(context);
            found = services.find(type);
        }
        if (found == null) {
            throw unavailable("has no service " + type.getName());
        }
        return found;
    }

    private IllegalStateException unavailable(String problem) {
        Coordinator opened = coordinator;
        if (opened != null && HostedCoordinator.of(opened).replica().isInOtherCluster()) {
            return new IllegalStateException(opened.status().reason());
        }
        if (framework.exitStatus().isPresent()) {
            return new IllegalStateException("The node exited with status "
                    + framework.exitStatus().getAsInt() + ". See its SLF4J log for the reason.");
        }
        return new IllegalStateException(
                "The node " + problem + (framework.context() == null ? ": it was closed." : "."));
    }

    /**
     * Blocks until the ring has at least {@code count} nodes, including this one, and its services have synchronised.
     *
     * @throws IllegalStateException if the node stops or the timeout ({@link NodeBuilder#timeout}, 60 seconds by
     *     default) expires; after a timeout the message describes the current state
     */
    public void awaitMembers(int count) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        try {
            while (!hasMembers(count)) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw new IllegalStateException(
                            "Timed out after " + timeout.toMillis() + " ms waiting for a ring of " + count
                                    + " nodes. The node is " + services.describe() + ".");
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            throw Interrupts.whileWaiting(e);
        }
    }

    private boolean hasMembers(int count) {
        NodeStatus status = status();
        return status.synchronised()
                && status.ring().state() == RingState.OPERATIONAL
                && status.ring().members().size() >= count;
    }

    /**
     * Installs and starts an additional bundle, such as a transport or a cluster service, in the running node. The
     * bundle uses Carousel's API from the application's class path.
     *
     * @return the bundle, which the caller can update or uninstall
     * @throws IllegalStateException if the bundle cannot be installed or started; it is not left installed
     */
    public Bundle install(Path jar) {
        Bundle bundle = null;
        try {
            bundle = context().installBundle("reference:" + jar.toAbsolutePath().toUri());
            bundle.start();
            return bundle;
        } catch (BundleException e) {
            if (bundle != null) {
                uninstall(bundle);
            }
            throw new IllegalStateException("Cannot start the bundle " + jar + ": " + e.getMessage(), e);
        }
    }

    private static void uninstall(Bundle bundle) {
        try {
            bundle.uninstall();
        } catch (BundleException e) {
            LOG.warn("Cannot uninstall the bundle {}: {}", bundle.getLocation(), e.getMessage());
        }
    }

    /**
     * Returns the context of the OSGi system bundle, for direct access to the framework.
     *
     * @throws IllegalStateException if the node has stopped
     */
    public BundleContext context() {
        BundleContext context = framework.context();
        if (context == null) {
            throw unavailable("is not running");
        }
        providers.startAll(context);
        return context;
    }

    /**
     * Leaves the cluster cleanly and blocks until the node has stopped. The node first revokes its locks, and waits for
     * their holders up to the {@linkplain NodeBuilder#revocationTimeout revocation timeout}. It then ends its sessions,
     * notifies the other nodes and releases its resources. It also does so on a thread whose interrupt status is set, and
     * keeps that status. Further calls do nothing.
     *
     * <p>While the JVM exits, as in any shutdown hook, a lock that is still in use after that timeout does not pass on.
     * The method then returns and leaves the node running. The lock passes on when its holder has finished, or as after
     * a crash.
     *
     * @throws IllegalStateException if the node does not stop in time, which is 15 seconds or more
     */
    @Override
    public void close() {
        boolean isFirst = !isClosing.getAndSet(true);
        Coordinator opened = coordinator;
        List<Coordinator> all = opened == null ? List.of() : withOthersOnThisNode(opened);
        if (!isFirst && all.stream().map(HostedCoordinator::of).anyMatch(HostedCoordinator::isInCallback)) {
            return; // The first caller waits for this callback, and stops the node afterwards.
        }
        // This waits for callbacks, which may call this method, so it holds no monitor.
        all.forEach(Coordinator::close);
        if (all.stream().map(HostedCoordinator::of).noneMatch(HostedCoordinator::keepsLockUntilExit)) {
            stop();
        }
    }

    /**
     * Adds the coordinators that the application has opened. They come first, because their holders may use the node's.
     */
    private List<Coordinator> withOthersOnThisNode(Coordinator own) {
        Cpg cpg = services.find(Cpg.class);
        List<Coordinator> all = new ArrayList<>(cpg == null ? List.of() : HostedCoordinator.openOn(cpg));
        all.remove(own);
        all.add(own);
        return all;
    }

    /** The shutdown hook stays until now, so that a JVM that exits during a close still waits for the callbacks. */
    private synchronized void stop() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            Runtime.getRuntime().removeShutdownHook(exitHook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down.
        }
        // An application often closes its node because it was interrupted. The port and directory must still be freed.
        boolean wasInterrupted = Thread.interrupted();
        try {
            framework.stop();
            if (coordinator != null) {
                // The voters drop their links to a pod that they remove, so its leave message must be sent first.
                home.members().ifPresent(RingMembers::leave);
            }
        } catch (InterruptedException e) {
            throw Interrupts.whileWaiting(e);
        } finally {
            home.close();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void closeAtExit() {
        try {
            close();
        } catch (IllegalStateException e) {
            LOG.warn("{}", e.getMessage());
        }
    }
}
