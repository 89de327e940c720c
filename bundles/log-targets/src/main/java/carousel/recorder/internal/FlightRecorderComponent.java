package carousel.recorder.internal;

import carousel.api.internal.log.FlightRecorder;
import carousel.api.os.FileErrors;
import carousel.common.log.Futures;
import carousel.logging.NodeLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the log while {@code logging.blackbox} is on. Turning it off discards the recording.
 *
 * <p>The recording is stored in a file in the state directory. If the process crashes or is killed, the next process
 * converts that file to a flight data (blackbox) file.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {FlightRecorder.class, FlightRecorderComponent.class})
public final class FlightRecorderComponent implements FlightRecorder {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String RECORDING_FILE = "flight-recorder";

    private final NodeLog log;
    private final @Nullable Path state;

    /** Guarded by this. Only the log thread uses the recording's contents. */
    private @Nullable FlightRecording recording;

    @Activate
    public FlightRecorderComponent(BundleContext context) {
        this(NodeLog.process(), directory(context.getProperty("carousel.state")));
    }

    /** @param state the state directory; null to record only in memory */
    FlightRecorderComponent(NodeLog log, @Nullable Path state) {
        this.log = log;
        this.state = state;
    }

    private static @Nullable Path directory(@Nullable String name) {
        return name == null ? null : Path.of(name);
    }

    /** Starts recording, or stops and discards the recording. Does nothing if already in that state. */
    synchronized CompletableFuture<Void> record(boolean enabled) {
        if (enabled == (recording != null)) {
            return CompletableFuture.completedFuture(null);
        }
        FlightRecording before = recording;
        if (before != null) {
            recording = null;
            Futures.logFailure(log.record(null), LOGGER, "Stopping the flight recorder");
            return log.runAfterQueuedLines(before::close);
        }
        SegmentStore store = new MemorySegmentStore();
        Path directory = state;
        if (directory != null) {
            Futures.logFailure(
                    log.runAfterQueuedLines(() -> recoverPreviousRecording(directory)),
                    LOGGER,
                    "Recovering the flight data of the previous process");
            store = new FileSegmentStore(directory.resolve(RECORDING_FILE));
        }
        FlightRecording started = new FlightRecording(store);
        recording = started;
        return log.record(started);
    }

    private static void recoverPreviousRecording(Path directory) {
        Path previous = directory.resolve(RECORDING_FILE);
        if (!Files.exists(previous)) {
            return; // the previous process exited cleanly
        }
        try {
            RecoveredFlightData data = RecoveredFlightData.read(previous, FlightRecording.SEGMENT_BYTES);
            if (data != null) {
                LocalDateTime time =
                        LocalDateTime.ofInstant(Instant.ofEpochMilli(data.lastEpochMillis()), ZoneId.systemDefault());
                Path file = FlightDataFile.write(directory, data, data.processId(), time);
                LOGGER.info("Process {} did not exit cleanly. Its flight data is in {}", data.processId(), file);
            }
            Files.delete(previous);
        } catch (IOException e) {
            LOGGER.warn(
                    "The previous process did not exit cleanly, and its flight data cannot be written to {}: {}",
                    directory,
                    FileErrors.numberedReason(e));
        }
    }

    @Override
    public synchronized CompletableFuture<Path> dump(Path directory) {
        FlightRecording current = recording;
        CompletableFuture<Path> written = new CompletableFuture<>();
        return log.runAfterQueuedLines(() -> written.complete(write(directory, current)))
                .thenCompose(done -> written);
    }

    private static Path write(Path directory, @Nullable FlightRecording recording) {
        try {
            return FlightDataFile.write(
                    directory, recording, ProcessHandle.current().pid(), LocalDateTime.now(ZoneId.systemDefault()));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "The flight data cannot be written to " + directory + ": " + FileErrors.numberedReason(e), e);
        }
    }
}
