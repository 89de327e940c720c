package carousel.shell.internal.server;

import carousel.api.process.DaemonThreads;
import carousel.api.process.ThreadPools;
import carousel.api.process.ThreadStartException;
import carousel.common.log.LogLimiter;
import carousel.shell.internal.interpreter.CommandResolver;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.felix.service.command.CommandProcessor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts shell clients on a Unix domain socket and gives each a session. */
final class ShellServer implements AutoCloseable {
    static final int MAX_CONNECTIONS = 16;

    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private static final long ACCEPT_RETRY_NANOS = Duration.ofMillis(500).toNanos();

    private final LogLimiter failureLog = LogLimiter.every(Duration.ofSeconds(10));
    private final CommandProcessor processor;
    private final Supplier<CommandResolver> commands;
    private final Completer completer;
    private final Supplier<String> hello;
    private final ShellSocket socket;
    private final PeerCheck peerCheck;
    private final Set<ShellClientHandler> connections = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** Starts listening immediately. {@code hello} supplies the greeting for each new client. */
    ShellServer(
            Path state,
            CommandProcessor processor,
            Supplier<CommandResolver> commands,
            Completer completer,
            Supplier<String> hello)
            throws IOException {
        this.processor = processor;
        this.commands = commands;
        this.completer = completer;
        this.hello = hello;
        this.socket = ShellSocket.open(state);
        this.peerCheck = new PeerCheck(socket.path());
        ThreadPools.startWhenPossible("carousel-shell", this::accept);
    }

    private void accept() {
        while (true) {
            try {
                SocketChannel client = socket.channel().accept();
                if (!admit(client)) {
                    client.close();
                }
            } catch (ClosedChannelException e) {
                LOG.debug("The shell server has stopped");
                return;
            } catch (IOException e) {
                warn(e);
                LockSupport.parkNanos(ACCEPT_RETRY_NANOS); // The process may be out of file descriptors.
            }
        }
    }

    private void warn(Exception failure) {
        if (failureLog.tryAcquire(System.nanoTime())) {
            LOG.warn("Cannot serve a shell connection: {}", failure.getMessage());
        }
    }

    private boolean admit(SocketChannel client) {
        if (connections.size() >= MAX_CONNECTIONS) {
            LOG.warn("Rejected a shell connection: the limit of {} connections is reached", MAX_CONNECTIONS);
            return false;
        }
        try {
            if (!peerCheck.admits(client)) {
                LOG.warn("Rejected a shell connection: only root and the node's user may connect");
                return false;
            }
        } catch (IOException e) {
            LOG.debug("Rejected a shell connection: {}", e.getMessage());
            return false;
        }
        ShellClientHandler connection = new ShellClientHandler(client, processor, commands, completer, hello);
        connections.add(connection);
        if (closed) {
            connections.remove(connection);
            return false;
        }
        try {
            DaemonThreads.start("carousel-shell-connection", () -> serve(connection));
        } catch (ThreadStartException e) {
            warn(e);
            connections.remove(connection);
            return false;
        }
        return true;
    }

    private void serve(ShellClientHandler connection) {
        try {
            connection.run();
        } catch (ThreadStartException e) {
            warn(e);
            connection.close();
        } finally {
            connections.remove(connection);
        }
    }

    @Override
    public void close() throws IOException {
        closed = true;
        socket.close();
        connections.forEach(ShellClientHandler::close);
    }
}
