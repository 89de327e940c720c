package carousel.loop.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.os.SuspendClock;
import carousel.loop.NettyEventLoop;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.Future;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.slf4j.Logger;

/**
 * The node's event loop on one Netty thread, using epoll where available. It also works without OSGi: construct it, use
 * it and close it.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        immediate = true,
        service = {EventLoop.class, NettyEventLoop.class})
public final class NodeEventLoop implements NettyEventLoop, AutoCloseable {
    private static final Logger LOGGER = SubsystemLog.of("MAIN");
    private static final String THREAD_NAME = "carousel-loop";
    /** How long {@link #close} waits for a stuck task, not counting time in which the process waits for a CPU. */
    private static final long STOP_TIMEOUT_SECONDS = 3;

    /** Corosync's exit status for a fatal error that is not caused by the configuration (config reference 3). */
    private static final int FATAL_STATUS = 15;

    // The JVM's messages distinguish a full heap from a lack of threads or direct memory, which a node survives.
    private static final String HEAP_FULL = "Java heap space";
    private static final String GC_OVERHEAD = "GC overhead";

    private static final int PAGE_BYTES = 8192;
    /** Makes the allocator's chunks 1 MiB: enough for the receive buffers and one iteration's packets, yet small. */
    private static final int CHUNK_ORDER = 7;

    private static final int SMALL_CACHE_ENTRIES = 64;
    private static final int NORMAL_CACHE_ENTRIES = 32;

    /**
     * The buffer pool. It has a single arena, because only one thread uses it. It belongs to the event loop rather than
     * to a transport, so that replacing a transport does not leak a pool.
     */
    private final ByteBufAllocator allocator = new PooledByteBufAllocator(
            true, 0, 1, PAGE_BYTES, CHUNK_ORDER, SMALL_CACHE_ENTRIES, NORMAL_CACHE_ENTRIES, false);

    private final SuspendClock suspendClock = SuspendClock.system();
    private final boolean epoll;
    private final EventLoopGroup group;
    private final io.netty.channel.EventLoop netty;
    private final LongSupplier loadAwareNanos;
    private final LoopLivenessProbe livenessProbe;
    private volatile boolean closing;

    /** Creates an event loop on epoll, or else on NIO. If its thread dies, that is logged but the JVM keeps running. */
    public NodeEventLoop() {
        this(null, null);
    }

    /**
     * Creates a loop on epoll, or on NIO if epoll is unavailable.
     *
     * @param exit terminates the process if the loop dies; otherwise the process would keep running outside any ring
     * @param loadAwareNanos a clock that pauses while the process waits for a CPU; the default is {@link System#nanoTime}
     */
    @Activate
    public NodeEventLoop(
            @Reference(target = "(carousel.exit=true)", cardinality = ReferenceCardinality.OPTIONAL) @Nullable
                    IntConsumer exit,
            @Reference(target = "(carousel.time=own)", cardinality = ReferenceCardinality.OPTIONAL) @Nullable
                    LongSupplier loadAwareNanos) {
        this(epollProblem() == null, exit, loadAwareNanos == null ? System::nanoTime : loadAwareNanos);
        if (epoll) {
            LOGGER.info("The event loop runs on epoll.");
        } else {
            LOGGER.info("The event loop runs on NIO, because epoll is unavailable: {}", epollProblem());
        }
    }

    private NodeEventLoop(boolean epoll, @Nullable IntConsumer exit, LongSupplier loadAwareNanos) {
        this.epoll = epoll;
        this.loadAwareNanos = loadAwareNanos;
        IoHandlerFactory handlers = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        group = new LoopGroup(loop -> newThread(loop, exit), handlers);
        netty = group.next();
        livenessProbe = new LoopLivenessProbe(netty, loadAwareNanos);
        // Netty starts its thread with the first task. If that is denied, the loop must fail, not its first user.
        netty.execute(() -> {});
    }

    /** Creates a loop on NIO, even if epoll is available. */
    public static NodeEventLoop onNio() {
        return onNio(null, System::nanoTime);
    }

    static NodeEventLoop onNio(@Nullable IntConsumer exit, LongSupplier loadAwareNanos) {
        return new NodeEventLoop(false, exit, loadAwareNanos);
    }

    /**
     * Stops the thread and closes all remaining channels. Waits for the thread, unless called on the loop itself. Gives
     * up after 3 seconds if a task is stuck.
     */
    @Override
    @Deactivate
    public void close() {
        closing = true;
        Future<?> terminated = group.shutdownGracefully(0, STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        long beginNanos = loadAwareNanos.getAsLong();
        while (!netty.inEventLoop() && !terminated.awaitUninterruptibly(1, TimeUnit.SECONDS)) {
            if (loadAwareNanos.getAsLong() - beginNanos >= TimeUnit.SECONDS.toNanos(STOP_TIMEOUT_SECONDS)) {
                LOGGER.warn(
                        "The event loop did not stop within {} s because a task is still running.",
                        STOP_TIMEOUT_SECONDS);
                return;
            }
        }
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long suspendedNanos() {
        return suspendClock.suspendedNanos();
    }

    @Override
    public boolean inEventLoop() {
        return netty.inEventLoop();
    }

    @Override
    public void execute(Runnable task) {
        Objects.requireNonNull(task, "task");
        netty.execute(() -> runLogged(task));
    }

    @Override
    public boolean isAlive() {
        return !netty.isTerminated() && livenessProbe.isResponsive();
    }

    @Override
    public LoopTimer newTimer(Runnable task) {
        return new NettyTimer(this, Objects.requireNonNull(task, "task"));
    }

    @Override
    public io.netty.channel.EventLoop netty() {
        return netty;
    }

    @Override
    public DatagramChannel newDatagramChannel(SocketProtocolFamily family) {
        // For a conditional expression, the verifier would load the classes of epoll, which may be absent.
        DatagramChannel channel;
        if (epoll) {
            channel = new EpollDatagramChannel(family);
        } else {
            channel = new NioDatagramChannel(family);
        }
        channel.config().setAllocator(allocator);
        return channel;
    }

    @Override
    public SocketChannel newSocketChannel(SocketProtocolFamily family) {
        SocketChannel channel;
        if (epoll) {
            channel = new EpollSocketChannel(family);
        } else {
            channel = new NioSocketChannel(SelectorProvider.provider(), family);
        }
        channel.config().setAllocator(allocator);
        return channel;
    }

    @Override
    public ServerSocketChannel newServerSocketChannel(SocketProtocolFamily family) {
        ServerSocketChannel channel;
        if (epoll) {
            channel = new EpollServerSocketChannel(family);
        } else {
            channel = new NioServerSocketChannel(SelectorProvider.provider(), family);
        }
        channel.config().setAllocator(allocator);
        return channel;
    }

    /** Runs a task and logs its failure instead of passing it to the loop. */
    @SuppressWarnings("CatchingUnchecked") // The event loop must survive a failing task.
    static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            LOGGER.error("A task on the event loop failed.", e);
        } catch (OutOfMemoryError e) {
            report(e);
        }
    }

    /** Passes an error to {@link #uncaught}. Netty would only log it. */
    static void report(OutOfMemoryError error) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
    }

    /** A full heap ends a task at an arbitrary point, for example before it restarts its timer. */
    private void uncaught(Throwable failure, @Nullable IntConsumer exit) {
        String message = failure instanceof OutOfMemoryError ? failure.getMessage() : null;
        try {
            LOGGER.error("A task on the event loop failed.", failure);
        } finally {
            if (message != null && (message.startsWith(HEAP_FULL) || message.startsWith(GC_OVERHEAD))) {
                terminated(exit);
            }
        }
    }

    /** Runs on the loop's own thread. Netty would need a new thread to call a listener of its termination future. */
    private void terminated(@Nullable IntConsumer exit) {
        if (closing) {
            return;
        }
        try {
            LOGGER.error("The event loop has died.");
            if (exit != null) {
                LOGGER.error("Corosync Cluster Engine exiting with status {} at NodeEventLoop.", FATAL_STATUS);
            }
        } finally {
            if (exit != null) {
                exit.accept(FATAL_STATUS);
            }
        }
    }

    private Thread newThread(Runnable loop, @Nullable IntConsumer exit) {
        Runnable watched = () -> {
            try {
                loop.run();
            } finally {
                terminated(exit);
            }
        };
        Thread thread = new FastThreadLocalThread(watched, THREAD_NAME);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((_, failure) -> uncaught(failure, exit));
        return thread;
    }

    /** Returns why epoll is unavailable, or null if it is available. */
    private static @Nullable String epollProblem() {
        try {
            return Epoll.isAvailable() ? null : reason(Epoll.unavailabilityCause());
        } catch (LinkageError e) { // An application that embeds a node may exclude Netty's epoll classes.
            return reason(e);
        }
    }

    /** Describes the root cause, which Netty wraps several times. */
    private static String reason(Throwable cause) {
        Throwable innermost = cause;
        while (innermost.getCause() != null) {
            innermost = innermost.getCause();
        }
        return innermost.toString();
    }
}
