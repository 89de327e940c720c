package carousel.embedded.internal.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.internal.LoopbackAddresses;
import carousel.api.internal.os.JvmResolver;
import carousel.api.process.ThreadPools;
import carousel.embedded.internal.LibraryLog;
import carousel.embedded.internal.members.Announcement.Contact;
import carousel.framework.FaultInjector;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Exchanges {@link Announcement}s with other nodes over TCP. Thread-safe.
 *
 * <p>The ring cannot do this: a node with an outdated list has no links to the new members, so it cannot complete the
 * membership protocol with them, and members drop the packets of a node that they do not list.
 */
final class ListExchange implements AutoCloseable {
    /** The interval at which the members of a changed list call a missing member. */
    static final long CALL_MILLIS = 200;

    private static final long LISTEN_NANOS = TimeUnit.MILLISECONDS.toNanos(3 * CALL_MILLIS);
    private static final Logger LOG = LibraryLog.LOGGER;
    private static final int CONNECT_TIMEOUT_MILLIS = 1000;
    private static final int CLOSE_TIMEOUT_SECONDS = 5;
    private static final int MAX_REQUEST_BYTES = 1024;
    private static final int MAX_CONCURRENT_REQUESTS = 32;
    private static final int MAX_REQUESTS_PER_ADDRESS = 8;
    private static final int MAX_CALLERS = 32;

    /** @param accepting completes when no thread uses the socket any more */
    private record Listener(ServerSocket socket, CompletableFuture<Void> accepting) {}

    private final String cluster;
    private final int port;
    private final ListFrames frames;
    private final @Nullable FaultInjector faults;
    private final Supplier<Announcement> own;
    private final BiConsumer<String, Contact> receiver;
    private final ExecutorService threads = ThreadPools.cached("carousel-lists");

    /** The client's address for each request in progress. Guarded by itself. */
    private final List<InetAddress> requests = new ArrayList<>();

    /** The hosts with a fetch in flight. One fetch per host limits the threads that a stalled name server can block. */
    private final Set<String> fetching = ConcurrentHashMap.newKeySet();

    /** The addresses that have sent a valid request. Guarded by itself. */
    private final Set<String> callers = new HashSet<>();

    /** The address of the served socket. Requests come from it, so that their recipient can call back. */
    private volatile @Nullable InetSocketAddress ownAddress;

    private volatile @Nullable Listener listener;
    private volatile long listenEndNanos = System.nanoTime();

    /**
     * @param faults the simulated faults of a test, or null
     * @param own returns this node's current announcement
     * @param receiver gets the host that was called, or the caller's name, and the contact, on any thread
     */
    ListExchange(
            String cluster,
            int port,
            ListFrames frames,
            @Nullable FaultInjector faults,
            Supplier<Announcement> own,
            BiConsumer<String, Contact> receiver) {
        this.own = own;
        this.receiver = receiver;
        this.cluster = cluster;
        this.port = port;
        this.frames = frames;
        this.faults = faults;
    }

    /** Responds to requests until this object or the socket is closed. */
    void serve(ServerSocket server) {
        ownAddress = new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
        listenEndNanos = System.nanoTime() + LISTEN_NANOS;
        listener = new Listener(server, inBackground(() -> accept(server)));
    }

    private void accept(ServerSocket server) {
        while (!server.isClosed() && !threads.isShutdown()) {
            try {
                dispatch(server.accept());
            } catch (IOException e) {
                // A lasting error, such as a lack of file descriptors, must not make this thread spin.
                LockSupport.parkNanos(server.isClosed() ? 0 : TimeUnit.MILLISECONDS.toNanos(100));
            }
        }
    }

    boolean isServing() {
        return ownAddress != null;
    }

    private void dispatch(Socket client) throws IOException {
        if (isCut(new InetSocketAddress(client.getInetAddress(), client.getPort()))
                || !admit(client.getInetAddress())) {
            client.close();
            return;
        }
        try {
            threads.execute(() -> respond(client));
        } catch (RejectedExecutionException e) {
            client.close(); // The node is closing.
        }
    }

    private boolean isCut(InetSocketAddress peer) {
        InetSocketAddress local = ownAddress;
        return faults != null && local != null && faults.isCut(local, peer);
    }

    /** The limit per address keeps one host from occupying all connections. */
    private boolean admit(InetAddress address) {
        synchronized (requests) {
            return requests.size() < MAX_CONCURRENT_REQUESTS
                    && Collections.frequency(requests, address) < MAX_REQUESTS_PER_ADDRESS
                    && requests.add(address);
        }
    }

    private void respond(Socket client) {
        try (client) {
            if (new String(frames.read(client, MAX_REQUEST_BYTES), UTF_8).equals(cluster)) {
                synchronized (callers) {
                    if (callers.size() < MAX_CALLERS) {
                        callers.add(client.getInetAddress().getHostAddress());
                    }
                }
                client.setTcpNoDelay(true);
                write(client, own.get());
                boolean knowsThisNode = readFlag(client);
                MemberList list = readList(client);
                Announcement theirs = Announcement.decode(list, frames.read(client, MemberList.MAX_BYTES));
                boolean isVerified = resolves(theirs.name(), client.getInetAddress());
                receiver.accept(theirs.name(), new Contact(theirs, isVerified, knowsThisNode));
                writeFlag(client, isVerified);
            }
        } catch (IOException e) {
            LOG.debug("The call from {} has ended early: {}", client.getInetAddress(), e.getMessage());
        } finally {
            synchronized (requests) {
                requests.remove(client.getInetAddress());
            }
        }
    }

    /**
     * Returns up to 32 addresses that have requested this node's list. Blocks until the port has been open for three
     * times {@link #CALL_MILLIS}. That time has usually passed when the node has started its bundles.
     */
    Set<String> awaitCallers() {
        while (listenEndNanos - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(listenEndNanos - System.nanoTime());
        }
        synchronized (callers) {
            return Set.copyOf(callers);
        }
    }

    /**
     * Calls every address of these hosts except this node's own, without blocking. Hosts that do not respond are skipped.
     *
     * @return a future that completes when all hosts have been tried
     */
    CompletableFuture<Void> call(Collection<String> hosts) {
        return call(hosts, host -> {});
    }

    /** Also reports each host that has responded, after the receiver has got the contact. */
    CompletableFuture<Void> call(Collection<String> hosts, Consumer<String> responded) {
        return CompletableFuture.allOf(hosts.stream()
                .filter(fetching::add)
                .map(host -> inBackground(() -> callHost(host, responded)))
                .toArray(CompletableFuture[]::new));
    }

    private void callHost(String host, Consumer<String> responded) {
        try {
            // The calls run concurrently, so that an outdated address does not delay the others.
            CompletableFuture.allOf(JvmResolver.addresses(host).stream()
                            .map(address -> LoopbackAddresses.usable(address, port))
                            .filter(address -> !address.equals(ownAddress) && !isCut(address))
                            .map(address -> inBackground(() -> callAddress(host, address, responded)))
                            .toArray(CompletableFuture[]::new))
                    .join();
        } catch (UnknownHostException e) {
            LOG.debug("Cannot fetch the member list from {}, which has no address", host);
        } finally {
            fetching.remove(host);
        }
    }

    private void callAddress(String host, InetSocketAddress address, Consumer<String> responded) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            InetSocketAddress source = ownAddress;
            if (source != null && source.getAddress().getClass().isInstance(address.getAddress())) {
                socket.bind(new InetSocketAddress(source.getAddress(), 0));
            }
            socket.connect(address, CONNECT_TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            frames.write(socket, cluster.getBytes(UTF_8));
            receiver.accept(host, converse(host, socket));
            responded.accept(host);
        } catch (IOException e) {
            LOG.debug("Cannot fetch the member list from {}: {}", address, e.getMessage());
        }
    }

    private Contact converse(String host, Socket socket) throws IOException {
        MemberList list = readList(socket);
        Announcement theirs = Announcement.decode(list, frames.read(socket, MemberList.MAX_BYTES));
        boolean isVerified = theirs.name().equals(host) || resolves(theirs.name(), socket.getInetAddress());
        try {
            writeFlag(socket, isVerified);
            write(socket, own.get());
            return new Contact(theirs, isVerified, readFlag(socket));
        } catch (IOException e) {
            return new Contact(theirs, isVerified, false); // For example, the other node's name server is slow.
        }
    }

    private void write(Socket socket, Announcement announcement) throws IOException {
        frames.write(socket, announcement.list().encode());
        frames.write(socket, announcement.encodeDetails());
    }

    private MemberList readList(Socket socket) throws IOException {
        MemberList list = MemberList.decode(frames.read(socket, MemberList.MAX_BYTES));
        if (!list.cluster().equals(cluster)) {
            throw new IOException("the list belongs to a cluster with another name");
        }
        return list;
    }

    private void writeFlag(Socket socket, boolean flag) throws IOException {
        frames.write(socket, new byte[] {(byte) (flag ? 1 : 0)});
    }

    private boolean readFlag(Socket socket) throws IOException {
        byte[] frame = frames.read(socket, MAX_REQUEST_BYTES);
        return frame.length > 0 && frame[0] == 1;
    }

    private boolean resolves(String name, InetAddress address) {
        try {
            return JvmResolver.addresses(name).stream()
                    .anyMatch(known ->
                            LoopbackAddresses.usable(known, port).getAddress().equals(address));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Runs a task that may block on a name server. Does nothing once this object is closed. */
    CompletableFuture<Void> inBackground(Runnable task) {
        try {
            return CompletableFuture.runAsync(task, threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(null);
        }
    }

    /**
     * Closes the served socket, and blocks until its port is free. The kernel keeps the port until the accepting thread
     * has woken up, so a node that restarts immediately could otherwise not serve its list.
     */
    @Override
    public void close() {
        threads.shutdownNow();
        Listener served = listener;
        if (served == null) {
            return;
        }
        try {
            served.socket().close();
        } catch (IOException e) {
            LOG.warn("Cannot close {}: {}", served.socket(), e.toString());
        }
        served.accepting()
                .completeOnTimeout(null, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
