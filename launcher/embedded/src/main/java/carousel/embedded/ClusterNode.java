package carousel.embedded;

import carousel.api.cfg.Cfg;
import carousel.api.cmap.Cmap;
import carousel.api.cpg.Cpg;
import carousel.api.knet.LinkStatus;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.Votequorum;
import carousel.api.totem.RingState;
import carousel.framework.NodeFramework;
import carousel.framework.NodeServices;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node that runs in this program, from its start to {@link #close}. May be used from any thread. */
public final class ClusterNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Carousel.class);
    private static final long POLL_MILLIS = 10;

    private final NodeFramework framework;
    private final NodeServices services;
    private final NodeHome home;
    private final Duration patience;
    private final Thread exitHook = new Thread(this::closeAtExit, "carousel-close");
    private boolean closed;

    private ClusterNode(NodeFramework framework, NodeHome home, Duration patience) {
        this.framework = framework;
        this.home = home;
        this.patience = patience;
        services = new NodeServices(framework::context);
    }

    /** Starts a node and returns when it is in a ring. The home is closed with it, also when it does not start. */
    static ClusterNode start(
            @Nullable String name, Path configuration, NodeHome home, Duration patience, boolean closeAtExit) {
        CountDownLatch inRing = new CountDownLatch(1);
        ClusterNode node = new ClusterNode(run(name, configuration, home, inRing), home, patience);
        boolean ready = false;
        try {
            node.framework.await(inRing, patience.toMillis(), "The node did not come into a ring");
            node.checkAddresses();
            if (closeAtExit) {
                Runtime.getRuntime().addShutdownHook(node.exitHook);
            }
            ready = true;
            return node;
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            if (!ready) {
                node.close();
            }
        }
    }

    private static NodeFramework run(@Nullable String name, Path configuration, NodeHome home, CountDownLatch inRing) {
        boolean runs = false;
        try {
            NettyPreload preload = new NettyPreload();
            ClassPathBundles bundles = new ClassPathBundles(Carousel.class.getClassLoader());
            NodeFramework framework = NodeFramework.start(
                    new NodeFramework.Identity(name, configuration, home.folder(), NodeFramework.PACKAGES),
                    bundles.parts(),
                    bundles,
                    context -> {
                        context.addBundleListener(preload);
                        new OsgiLog(context).open();
                        new JdkCrypto(context).open();
                        awaitReady(context, inRing);
                    });
            runs = true;
            return framework;
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            if (!runs) {
                home.close();
            }
        }
    }

    private static IllegalStateException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IllegalStateException("Interrupted while waiting for the node.", cause);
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

    /** A node whose addresses others have would be alone in a ring for ever, and look well. */
    private void checkAddresses() {
        NodeStatus status = status();
        for (LinkStatus link : status.links()) {
            if (link.isAddressTaken()) {
                throw new IllegalStateException("Node " + status.nodeName() + " cannot have its address: "
                        + link.problem() + ". End the other node or Corosync daemon there, or choose another port.");
            }
        }
    }

    /** Its node id. */
    public int id() {
        return status().nodeId();
    }

    /** Its name in the configuration; where addresses alone were given, its first address. */
    public String name() {
        return status().nodeName();
    }

    /** Process groups: messages that all members hear in the same order. */
    public Cpg cpg() {
        return service(Cpg.class);
    }

    /** Whether this node's part of the cluster may go on. */
    public Quorum quorum() {
        return service(Quorum.class);
    }

    /** The votes behind {@link #quorum}. */
    public Votequorum votequorum() {
        return service(Votequorum.class);
    }

    /** The node's configuration and other keys of its memory. */
    public Cmap cmap() {
        return service(Cmap.class);
    }

    /** Reloads of the configuration, links, other nodes. */
    public Cfg cfg() {
        return service(Cfg.class);
    }

    /**
     * How the node stands: ring, members, links.
     *
     * @throws IllegalStateException when it does not run any more
     */
    public NodeStatus status() {
        try {
            NodeStatus status = services.status();
            if (status == null) {
                throw ended("has no status");
            }
            return status;
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /**
     * Any service of the node's bundles, also of those that were installed later.
     *
     * @throws IllegalStateException when there is none, or the node does not run any more
     */
    public <T> T service(Class<T> type) {
        T found = services.find(type);
        if (found == null) {
            throw ended("has no service " + type.getName());
        }
        return found;
    }

    private IllegalStateException ended(String lack) {
        if (framework.exitStatus().isPresent()) {
            return new IllegalStateException("The node ended by itself with status "
                    + framework.exitStatus().getAsInt() + ": its log, by SLF4J, says why.");
        }
        return new IllegalStateException("The node " + lack + (framework.context() == null ? ": it was closed." : "."));
    }

    /**
     * Waits until so many nodes, this one included, are in one ring.
     *
     * @throws IllegalStateException when they are not in time ({@link NodeBuilder#patience}); the message says what is there instead
     */
    public void awaitMembers(int count) {
        long deadlineNanos = System.nanoTime() + patience.toNanos();
        try {
            while (!hasMembers(count)) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw new IllegalStateException("Within " + patience.toMillis() + " ms there were not " + count
                            + " members in a ring. The node is " + services.describe() + ".");
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private boolean hasMembers(int count) {
        NodeStatus status = status();
        return status.synchronised()
                && status.ring().state() == RingState.OPERATIONAL
                && status.ring().members().size() >= count;
    }

    /**
     * Installs a further bundle into the running node, and starts it: a transport, a service of the cluster. It takes Carousel's API from the program's
     * class path.
     *
     * @return the bundle, which can be updated and uninstalled
     * @throws IllegalStateException when it cannot be installed or started; it is uninstalled then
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
            throw new IllegalStateException("The bundle " + jar + " is not started: " + e.getMessage(), e);
        }
    }

    private static void uninstall(Bundle bundle) {
        try {
            bundle.uninstall();
        } catch (BundleException e) {
            LOG.warn("{} is not uninstalled: {}", bundle.getLocation(), e.getMessage());
        }
    }

    /**
     * The framework's own context, for those who know OSGi.
     *
     * @throws IllegalStateException when the node does not run any more
     */
    public BundleContext context() {
        BundleContext context = framework.context();
        if (context == null) {
            throw ended("does not run");
        }
        return context;
    }

    /**
     * Leaves the cluster in order: its sessions end, the others are told, and nothing of the node is left. The second call does nothing.
     *
     * @throws IllegalStateException when it does not stop
     */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            Runtime.getRuntime().removeShutdownHook(exitHook);
        } catch (IllegalStateException e) {
            // the program ends already
        }
        try {
            framework.stop();
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            home.close();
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
