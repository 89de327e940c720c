package carousel.ipc.internal.server;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.os.LocalSockets;
import carousel.api.internal.os.SharedMemory;
import carousel.api.loop.EventLoop;
import carousel.api.node.Node;
import carousel.loop.NettyEventLoop;
import carousel.text.value.Booleans;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails the start of a node that cannot serve C clients. This is a component of its own because {@link IpcServer} is
 * never activated when the native services are missing.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {},
        immediate = true)
public final class IpcRequirements {
    private static final Logger LOG = LoggerFactory.getLogger("QB");
    private static final String SERVER_PROPERTY = "carousel.ipc.server";

    private static final String NO_NATIVE_SERVICES =
            "the bundle carousel.native is not running or cannot load JNA's native library.";
    private static final long NATIVE_START_TIMEOUT_SECONDS = 20;

    /** The size of the three ring buffers that Corosync's libraries request for one connection. */
    private static final int CONNECTION_BYTES = 3 << 20;

    @Activate
    public IpcRequirements(BundleContext bundle, @Reference Node node) {
        if (!isServerEnabled(bundle) || hasNativeServices(bundle)) {
            return;
        }
        if (isNativeBundleAboutToStart(bundle)) {
            node.delayStartUntil(awaitNativeServices(bundle));
        } else {
            failStart(node, NO_NATIVE_SERVICES);
        }
    }

    private static boolean hasNativeServices(BundleContext bundle) {
        return bundle.getServiceReference(SharedMemory.class) != null
                && bundle.getServiceReference(LocalSockets.class) != null;
    }

    /**
     * Returns whether the bundle carousel.native is marked to start but is not active yet. This can happen after an
     * OSGi refresh, which restarts bundles in any order.
     */
    private static boolean isNativeBundleAboutToStart(BundleContext bundle) {
        return Arrays.stream(bundle.getBundles())
                .anyMatch(other -> "carousel.native".equals(other.getSymbolicName())
                        && other.getState() != Bundle.ACTIVE
                        && other.adapt(BundleStartLevel.class).isPersistentlyStarted());
    }

    private static CompletableFuture<Boolean> awaitNativeServices(BundleContext bundle) {
        CompletableFuture<Boolean> available = new CompletableFuture<>();
        Runnable check = () -> {
            if (!available.isDone() && hasNativeServices(bundle)) {
                available.complete(true);
            }
        };
        bundle.addServiceListener(event -> check.run()); // OSGi removes the listener when this bundle stops.
        check.run();
        return available
                .orTimeout(NATIVE_START_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionallyCompose(timeout -> CompletableFuture.failedFuture(failure(NO_NATIVE_SERVICES)));
    }

    static boolean isServerEnabled(BundleContext bundle) {
        return !Booleans.isOff(bundle.getProperty(SERVER_PROPERTY));
    }

    /** Returns why the event loop cannot serve the sockets, or null if it can. */
    static @Nullable String loopProblem(EventLoop loop) {
        if (!Epoll.isAvailable()) {
            Throwable cause = Epoll.unavailabilityCause();
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            return "Netty's native epoll library is not available (" + cause + ").";
        }
        return loop instanceof NettyEventLoop
                ? null
                : "the node's event loop is not based on Netty, which the client" + " sockets require.";
    }

    /**
     * Tests shared memory by creating and deleting a file of the size that one client connection needs. Returns the
     * reason if that fails, otherwise null.
     */
    static @Nullable String sharedMemoryProblem(SharedMemory memory, Path directory) {
        try (ConnectionDirectory probe = new ConnectionDirectory(directory, 0, 0)) {
            Path file = probe.file("qb-probe");
            int unchangedOwner = -1;
            memory.create(file, CONNECTION_BYTES, unchangedOwner, unchangedOwner, true)
                    .close();
            ConnectionDirectory.delete(file);
            return null;
        } catch (IOException e) {
            return directory + " cannot hold the " + (CONNECTION_BYTES >> 20) + " MiB of one connection (" + e + ").";
        }
    }

    /**
     * Makes the node's startup fail. Also logs the reason, because the failure has no effect if the node has already
     * started.
     */
    static void failStart(Node node, String reason) {
        LOG.error("C clients cannot connect: {}", reason);
        node.delayStartUntil(CompletableFuture.failedFuture(failure(reason)));
    }

    static CorosyncException failure(String reason) {
        return new CorosyncException(
                CorosyncStatus.FAILED_OPERATION,
                "C clients cannot connect: " + reason + " Fix the cause, or set the framework property "
                        + SERVER_PROPERTY + "=false to run without C clients.");
    }
}
