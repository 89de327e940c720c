package carousel.sample.transport.tcp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The thread that serves the sockets of one endpoint. All connection code runs on it and therefore needs no locks. */
final class NetworkThread {
    /** The interval at which connections check their timeouts. */
    static final long TICK_MILLIS = 50;

    /**
     * The maximum number of connections. It is far above the size of a ring, because any host can connect and occupy a
     * connection until that is closed as idle.
     */
    private static final int MAX_CONNECTIONS = 512;

    /** Handles the socket events and timer ticks of one connection. */
    interface Connection {
        void ready(SelectionKey key) throws IOException;

        /** Handles a failure of this connection. Other connections are not affected. */
        void failed(IOException reason);

        /** Resumes sending or receiving if packets have been queued or a buffer has become free. */
        void flush() throws IOException;

        void tick(long nowNanos) throws IOException;

        /** Writes what the socket accepts without blocking, and closes it. */
        void shutDown();
    }

    private final TcpEndpoint endpoint;
    private final Selector selector;
    private final ServerSocketChannel server;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean awake = new AtomicBoolean();
    private final List<Connection> connections = new ArrayList<>();
    private volatile boolean stopped;

    NetworkThread(TcpEndpoint endpoint) throws IOException {
        this.endpoint = endpoint;
        selector = Selector.open();
        server = ServerSocketChannel.open();
    }

    InetSocketAddress listen(InetSocketAddress local) throws IOException {
        try {
            server.configureBlocking(false);
            server.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            server.bind(local);
            server.register(selector, SelectionKey.OP_ACCEPT);
            return (InetSocketAddress) server.getLocalAddress();
        } catch (IOException | RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    void start(InetSocketAddress local) {
        Thread thread = new Thread(this::run, "carousel-tcp-" + local.getPort());
        thread.setDaemon(true);
        try {
            thread.start();
        } catch (OutOfMemoryError e) { // The process has reached its limit of threads.
            close();
            throw e;
        }
    }

    /** Runs a task on the network thread. Can be called from any thread. */
    void execute(Runnable task) {
        tasks.add(task);
        wakeUp();
    }

    /** Makes the thread check its tasks and queues soon. Makes a system call only if the thread may be sleeping. */
    void wakeUp() {
        if (!awake.getAndSet(true)) {
            selector.wakeup();
        }
    }

    /** Stops the thread after the tasks that were submitted earlier. */
    void end() {
        execute(() -> stopped = true);
    }

    private void run() {
        try {
            long nextTick = System.nanoTime();
            while (!stopped) {
                selector.select(this::ready, TICK_MILLIS);
                awake.set(false); // Reset before checking, so that later work wakes the thread again.
                runTasks();
                each(Connection::flush);
                long now = System.nanoTime();
                if (now - nextTick >= 0) {
                    nextTick = now + TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS);
                    each(connection -> connection.tick(now));
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("The selector of transport tcp failed.", e);
        } finally {
            end(server); // Close the server first, so that peers that reconnect immediately are refused.
            List.copyOf(connections).forEach(Connection::shutDown);
            close();
        }
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    private interface Step {
        void with(Connection connection) throws IOException;
    }

    private void each(Step step) {
        for (int i = connections.size() - 1; i >= 0; i--) { // Backwards, because a connection may remove itself.
            attempt(connections.get(i), step);
        }
    }

    private static void attempt(Connection connection, Step step) {
        try {
            step.with(connection);
        } catch (IOException e) {
            connection.failed(e);
        } catch (CancelledKeyException e) {
            // The connection has just been closed.
        }
    }

    private void ready(SelectionKey key) {
        if (key.attachment() instanceof Connection connection) {
            attempt(connection, ready -> ready.ready(key));
        } else {
            accept();
        }
    }

    private void accept() {
        try {
            SocketChannel accepted = server.accept();
            if (accepted != null) {
                take(accepted);
            }
        } catch (IOException e) {
            // The peer has disconnected, or there are no free file descriptors. The peer retries.
        }
    }

    private void take(SocketChannel accepted) throws IOException {
        if (connections.size() >= MAX_CONNECTIONS) {
            accepted.close();
            return;
        }
        try {
            endpoint.apply(accepted);
            new IncomingConnection(endpoint, accepted).start();
        } catch (IOException e) {
            accepted.close();
            throw e;
        }
    }

    SelectionKey register(SocketChannel channel, int operations, Connection connection) throws IOException {
        return channel.register(selector, operations, connection);
    }

    void add(Connection connection) {
        connections.add(connection);
    }

    void remove(Connection connection) {
        connections.remove(connection);
    }

    List<Connection> connections() {
        return connections;
    }

    /** Closes the server socket immediately. A registered channel releases its port only at the next select. */
    private void end(ServerSocketChannel channel) {
        try {
            channel.close();
            selector.selectNow();
        } catch (IOException e) {
            throw new IllegalStateException("A socket of transport tcp cannot be closed.", e);
        }
    }

    private void close() {
        stopped = true;
        try {
            server.close();
            selector.close();
        } catch (IOException e) {
            throw new IllegalStateException("A socket of transport tcp cannot be closed.", e);
        }
    }
}
