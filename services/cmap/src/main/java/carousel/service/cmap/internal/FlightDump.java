package carousel.service.cmap.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.log.FlightRecorder;
import carousel.common.log.Futures;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes the flight data (blackbox) when a client changes {@code runtime.blackbox.dump_flight_data}. Corosync finishes
 * the file before it responds, and {@code corosync-blackbox} reads the file immediately after the response.
 */
final class FlightDump {
    private static final Logger LOG = SubsystemLog.of("CMAP");

    private final NodeAccess node;
    private volatile @Nullable FlightRecorder recorder;
    private volatile CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

    FlightDump(NodeAccess node) {
        this.node = node;
    }

    synchronized void bind(FlightRecorder service) {
        recorder = service;
    }

    /** Unbinds the recorder, unless another one has replaced it. */
    synchronized void unbind(FlightRecorder service) {
        if (service.equals(recorder)) {
            recorder = null;
        }
    }

    /** Starts the dump. Must be called before the client that changed the key gets its response. */
    void start() {
        FlightRecorder current = recorder;
        if (current == null) {
            LOG.warn(
                    "Cannot dump the flight data (blackbox): the bundle carousel.recorder is not installed or not active");
            return;
        }
        last = node.queryAsync(control -> current.dump(control.stateDirectory()))
                .handle(FlightDump::logFailure);
    }

    private static <T> @Nullable Void logFailure(@Nullable T file, @Nullable Throwable failure) {
        if (failure != null) {
            LOG.error("{}", Futures.cause(failure).getMessage());
        }
        return null;
    }

    /** Returns a future that completes when the latest dump has finished or failed. */
    CompletableFuture<Void> done() {
        return last;
    }
}
