package carousel.itest.support;

import carousel.api.node.NodeStatus;
import carousel.api.quorum.QuorumState;
import carousel.framework.FaultInjector;
import carousel.framework.LoopbackNetwork;
import carousel.framework.NodeFramework;
import carousel.framework.NodeServices;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;

/** A node of a {@link TestCluster}. The same object represents the node across restarts. Thread-safe. */
public final class TestNode {
    private final int id;
    private final Path directory;
    private final LoopbackNetwork network;
    private final Duration timeout;
    private final NodeServices services = new NodeServices(this::findContext);
    private volatile @Nullable NodeFramework framework;
    private volatile @Nullable BundleContext attached;

    /** Belongs to the latest run of the node. */
    private @Nullable FaultInjector faults;

    TestNode(int id, Path directory, LoopbackNetwork network, Duration timeout) {
        this.id = id;
        this.directory = directory;
        this.network = network;
        this.timeout = timeout;
    }

    /** Returns the node id, starting at 1. */
    public int id() {
        return id;
    }

    /** Returns the node's name in the configuration, such as {@code node1}. */
    public String name() {
        return TestCluster.name(id);
    }

    /** Returns the path of the node's {@code corosync.conf}. */
    public Path configuration() {
        return directory.resolve("corosync.conf");
    }

    /** Returns the node's state directory, which survives restarts and is deleted with the cluster. */
    public Path state() {
        return directory.resolve("state");
    }

    /**
     * Returns the node's address on a link.
     *
     * @param link the link number, 0 to 7; the link need not be configured yet
     */
    public InetAddress address(int link) {
        return network.address(id, link);
    }

    /** Returns whether the node's framework is running or, for an external node, whether it has been attached. */
    public boolean isRunning() {
        return findContext() != null;
    }

    /**
     * Waits for a service of the node and returns it. The service is invalid after the node has stopped.
     *
     * @param type a type from Carousel's API or from a package that the plan shares
     * @throws AssertionError if the service does not appear within the plan's timeout
     */
    public <T> T service(Class<T> type) {
        Await.until(
                name() + " to have the service " + type.getName(),
                timeout,
                () -> services.find(type) != null,
                this::describe);
        T found = services.find(type);
        if (found == null) {
            throw new AssertionError(
                    "The service " + type.getName() + " of " + name() + " was unregistered just after it appeared.");
        }
        return found;
    }

    /** Returns the node's current state, or null if the node is not running or this thread is interrupted. */
    public @Nullable NodeStatus status() {
        try {
            return services.status();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    /** Returns the node's quorum state, or {@link QuorumState#UNDECIDED} if the node is not running. */
    public QuorumState quorum() {
        return services.quorum();
    }

    /**
     * Returns the context of the node's system bundle, which can install bundles and find services.
     *
     * @throws IllegalStateException if the node is not running
     */
    public BundleContext context() {
        BundleContext found = findContext();
        if (found == null) {
            throw new IllegalStateException(describe());
        }
        return found;
    }

    private @Nullable BundleContext findContext() {
        NodeFramework running = framework;
        return running == null ? attached : running.context();
    }

    /** Describes the node's state for a failure message. */
    String describe() {
        NodeFramework running = framework;
        if (running != null && running.exitStatus().isPresent()) {
            return name() + " exited with status " + running.exitStatus().getAsInt()
                    + " (see its SLF4J log for the reason)";
        }
        try {
            String bundleFailures =
                    running == null || running.errors().isEmpty() ? "" : "; bundles failed: " + running.errors();
            return name() + " is " + services.describe() + bundleFailures;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return name() + " could not be queried, because this thread was interrupted";
        }
    }

    /** Connects this object to a node that runs in another OSGi container, and queries it through this context. */
    void attach(BundleContext context) {
        attached = context;
    }

    @Nullable
    NodeFramework framework() {
        return framework;
    }

    /** Records that the node has started. */
    void framework(NodeFramework running, FaultInjector injector) {
        faults = injector;
        framework = running;
    }

    /** Drops all further packets to and from the node. */
    void disconnect() {
        if (faults != null) {
            faults.disconnect();
        }
    }

    void markStopped() {
        framework = null;
    }

    @Override
    public String toString() {
        return name();
    }
}
