package carousel.engine.internal.reload;

import carousel.api.config.LoggingConfiguration;
import carousel.api.internal.SubsystemLog;
import carousel.common.log.Futures;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;

/** Applies new logging settings outside the event loop, because that opens log files. */
public final class LogChanges implements RunningConfiguration.Log {
    private static final Logger LOG = SubsystemLog.of("MAIN");

    private final FileOperations files;
    private final RunningConfiguration.Log targets;

    public LogChanges(FileOperations files, RunningConfiguration.Log targets) {
        this.files = files;
        this.targets = targets;
    }

    /**
     * Applies the logging settings on another thread, and waits briefly for the result. A failure during that wait is
     * thrown; a later failure is only logged.
     */
    @Override
    public void apply(LoggingConfiguration settings) throws IOException {
        CompletableFuture<LoggingConfiguration> applied =
                files.run("Opening the log files", FileOperations.Wait.SHORT, () -> {
                    targets.apply(settings);
                    return settings;
                });
        if (!applied.isDone()) {
            Futures.whenDone(applied, LOG, "Reporting the log change", (result, failure) -> {
                if (failure != null) {
                    LOG.error(
                            "{}. The new logging settings are not applied, and the previous ones remain in"
                                    + " effect.",
                            Futures.cause(failure).getMessage());
                }
            });
            return;
        }
        try {
            applied.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }
}
