package carousel.embedded;

import carousel.api.process.ThreadPools;
import carousel.embedded.internal.Interrupts;
import carousel.embedded.internal.LibraryLog;
import carousel.framework.Directories;
import carousel.framework.LoopbackNetwork;
import carousel.framework.NetworkFaults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.stream.IntStream;

/**
 * A whole cluster in this JVM, for tests. Created by {@link Carousel#loopback}. Thread-safe.
 *
 * <p>{@link #kill}, {@link #stop}, {@link #restart}, {@link #partition} and {@link #heal} block until the cluster has
 * settled:
 *
 * <ul>
 *   <li>The running nodes that can reach each other are in one ring.
 *   <li>Locks and maps are available on each node that reaches a majority of the voters, and on no other node.
 * </ul>
 *
 * <p>They do not wait for listeners, or for the lock of a lost node to pass on. Wait for that with {@code acquire}, or
 * for the call of your listener. They throw {@link IllegalStateException} if the cluster is closed, the thread is
 * interrupted, or the cluster has not settled after 60 seconds. An unknown node id causes an {@link
 * IndexOutOfBoundsException}.
 */
public final class LoopbackCluster implements AutoCloseable {
    private final LoopbackNetwork network;
    private final NetworkFaults faults = new NetworkFaults();
    private final Path directory;
    private final List<LoopbackMember> members;
    private final Thread exitHook = new Thread(this::closeAtExit, "carousel-close");

    /** Guarded by this. */
    private boolean isClosed;

    private LoopbackCluster(int size, LoopbackNetwork network, Path directory) {
        this.network = network;
        this.directory = directory;
        members = IntStream.rangeClosed(1, size)
                .mapToObj(id -> new LoopbackMember(id, size, network, faults, directory.resolve("node" + id)))
                .toList();
    }

    static LoopbackCluster start(int size) {
        if (size < 1 || size > LoopbackNetwork.MAX_NODE_ID) {
            throw new IllegalArgumentException(
                    "The cluster has " + size + " nodes, expected 1 to " + LoopbackNetwork.MAX_NODE_ID + ".");
        }
        LoopbackCluster cluster = reserve(size);
        boolean started = false;
        try {
            cluster.startAll();
            cluster.awaitSettled();
            Runtime.getRuntime().addShutdownHook(cluster.exitHook);
            started = true;
            return cluster;
        } finally {
            if (!started) {
                cluster.close();
            }
        }
    }

    private static LoopbackCluster reserve(int size) {
        LoopbackNetwork network;
        try {
            network = LoopbackNetwork.reserve(size, 1);
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
        try {
            return new LoopbackCluster(size, network, Files.createTempDirectory("carousel-loopback"));
        } catch (IOException e) {
            network.close();
            throw new IllegalStateException("Cannot create a temporary directory for the nodes: " + e + ".", e);
        }
    }

    /**
     * Starts the nodes concurrently, which is faster. An interrupt does not end the wait, so no node is left behind.
     */
    private void startAll() {
        ExecutorService starters = ThreadPools.cached("carousel-start");
        try {
            CompletableFuture.allOf(members.stream()
                            .map(member -> CompletableFuture.runAsync(member::start, starters))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw new IllegalStateException("A node failed to start: " + e.getCause(), e);
        } finally {
            starters.shutdown();
        }
    }

    /** Returns all nodes as {@link #node} does, ordered by id. */
    public List<ClusterNode> nodes() {
        return members.stream().map(LoopbackMember::node).toList();
    }

    /**
     * Returns the node with the given id. A killed or stopped node is closed, and each {@link #restart} creates a new
     * object.
     *
     * @param id the node id, starting at 1
     * @throws IndexOutOfBoundsException if there is no such node
     */
    public ClusterNode node(int id) {
        return member(id).node();
    }

    private LoopbackMember member(int id) {
        if (id < 1 || id > members.size()) {
            throw new IndexOutOfBoundsException("There is no node " + id + ", expected 1 to " + members.size() + ".");
        }
        return members.get(id - 1);
    }

    /**
     * Simulates a crash. The node falls silent without a leave message, so its locks pass on only after their lease.
     * Its handles are lost, and its leaders are revoked. As in {@link ClusterNode#close}, their threads and callbacks
     * get up to 10 seconds to finish, but they cannot write any more. Does nothing to a node that is not running.
     */
    public synchronized void kill(int id) {
        checkOpen();
        member(id).kill();
        awaitSettled();
    }

    /** Stops a node cleanly with {@link ClusterNode#close}, so that it hands its locks over. */
    public synchronized void stop(int id) {
        checkOpen();
        member(id).close();
        awaitSettled();
    }

    /**
     * Starts a killed or closed node with its data, on its side of the current partition. The node needs no majority,
     * so a test can restart all nodes one after the other.
     *
     * @throws IllegalStateException if the node is running or does not start
     */
    public synchronized void restart(int id) {
        checkOpen();
        LoopbackMember member = member(id);
        if (member.node().isRunning()) {
            throw new IllegalStateException("Node " + id + " is already running. Kill or stop it first.");
        }
        member.close(); // A node that has exited by itself still holds its address and its directory.
        member.start();
        awaitSettled();
    }

    /**
     * Cuts all traffic between the sides, until {@link #heal} or the next partition replaces this one.
     *
     * @param sides sets of node ids. Nodes that are not listed form one additional side, so {@code
     *     partition(Set.of(3))} separates node 3 from the rest
     * @throws IllegalArgumentException if a node is on two sides
     */
    @SafeVarargs
    @SuppressWarnings("varargs") // The array is only read.
    public final synchronized void partition(Set<Integer>... sides) {
        checkOpen();
        for (Set<Integer> side : sides) {
            side.forEach(this::member);
        }
        faults.partition(List.of(sides));
        awaitSettled();
    }

    /** Removes the partition. Killed and stopped nodes stay down. */
    public synchronized void heal() {
        checkOpen();
        faults.heal();
        awaitSettled();
    }

    private void checkOpen() {
        if (isClosed) {
            throw new IllegalStateException("The cluster is closed.");
        }
    }

    private void awaitSettled() {
        try {
            Settling.await(nodes(), faults, Carousel.DEFAULT_TIMEOUT);
        } catch (InterruptedException e) {
            throw Interrupts.whileWaiting(e);
        }
    }

    /**
     * Closes all nodes that are still open, releases the addresses and deletes the data. Blocks until the nodes have
     * stopped. Further calls do nothing. A shutdown hook closes a cluster that is still open when the JVM exits.
     *
     * @throws IllegalStateException if a node does not stop or the data cannot be deleted; the rest is still done
     */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try {
            Runtime.getRuntime().removeShutdownHook(exitHook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down.
        }
        IllegalStateException failure = null;
        for (LoopbackMember member : members) {
            try {
                member.close();
            } catch (IllegalStateException e) {
                failure = e;
            }
        }
        network.close();
        try {
            Directories.deleteRecursively(directory);
        } catch (IOException e) {
            if (failure == null) {
                failure = new IllegalStateException("Cannot delete the directory " + directory + ": " + e + ".", e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void closeAtExit() {
        try {
            close();
        } catch (IllegalStateException e) {
            LibraryLog.LOGGER.warn("{}", e.getMessage());
        }
    }
}
