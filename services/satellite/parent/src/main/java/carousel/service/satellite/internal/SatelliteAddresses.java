package carousel.service.satellite.internal;

import carousel.api.internal.AddressSource;
import carousel.api.loop.EventLoop;
import carousel.api.process.ThreadPools;
import carousel.common.log.Futures;
import carousel.service.satellite.internal.config.Satellite;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides the configured addresses of satellites, which {@code corosync-cpgtool} prints next to their ids. */
record SatelliteAddresses(EventLoop loop, SatelliteService service) implements AddressSource {
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");
    /** Limits the DNS lookup, so that a tool does not hang on an unresponsive name server. */
    private static final long TIMEOUT_SECONDS = 2;

    @Override
    public CompletableFuture<List<InetAddress>> addresses(int nodeId) {
        CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
        // If the event loop has ended, the timeout completes the result.
        loop.tryExecute(() -> lookUp(nodeId, result));
        // The extra stage keeps the callers' continuations off the event loop.
        return result.completeOnTimeout(List.of(), TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApplyAsync(addresses -> addresses, ThreadPools.shared());
    }

    private void lookUp(int nodeId, CompletableFuture<List<InetAddress>> result) {
        Connections connections = service.connections();
        Satellite satellite = connections == null ? null : connections.satellite(nodeId);
        if (satellite == null) {
            result.complete(List.of());
            return;
        }
        Futures.logFailure(
                NameLookups.resolve(satellite.address(), () -> !result.isDone())
                        .thenAccept(found -> result.complete(
                                Optional.ofNullable(found.getAddress()).stream().toList())),
                LOG,
                "Resolving the address of a satellite");
    }
}
