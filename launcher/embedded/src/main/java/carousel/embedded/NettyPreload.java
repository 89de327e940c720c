package carousel.embedded;

import carousel.api.process.ThreadPools;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.slf4j.LoggerFactory;

/**
 * Initialises Netty on a background thread while the framework starts, once per JVM. The start of the loop bundle is
 * delayed until this has finished: Netty's classes refer to each other, so two threads initialising them could
 * deadlock.
 */
final class NettyPreload implements SynchronousBundleListener {
    private static final String FIRST_USER = "carousel.loop";
    private static final List<String> CLASSES = List.of(
            "io.netty.channel.epoll.Epoll",
            "io.netty.buffer.PooledByteBufAllocator",
            "io.netty.buffer.ByteBufUtil",
            "io.netty.buffer.Unpooled",
            "io.netty.channel.SingleThreadIoEventLoop",
            "io.netty.channel.MultiThreadIoEventLoopGroup",
            "io.netty.channel.DefaultChannelId",
            "io.netty.channel.DefaultChannelPipeline",
            "io.netty.channel.ChannelOutboundBuffer");

    private static final CompletableFuture<Void> DONE = CompletableFuture.runAsync(
            NettyPreload::load, task -> ThreadPools.startWhenPossible("carousel-preload", task));

    /**
     * Checks Netty's version first, because a bundle would report a missing class only in the log.
     *
     * @throws IncompatibleNettyException if the application's Netty is too old
     */
    NettyPreload() {
        NettyVersion.check(NettyPreload.class.getClassLoader());
    }

    private static void load() {
        // Netty would initialise Java Flight Recorder for events that are disabled by default. That takes a fifth of a
        // node's startup time.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        for (String name : CLASSES) {
            try {
                Class.forName(name);
            } catch (ClassNotFoundException | LinkageError e) {
                // Another Netty version may lack this class. If it is needed, its first use reports the error.
                LoggerFactory.getLogger(Carousel.class).debug("Cannot preload {}", name, e);
            }
        }
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        if (event.getType() == BundleEvent.STARTING
                && FIRST_USER.equals(event.getBundle().getSymbolicName())) {
            DONE.join();
        }
    }
}
