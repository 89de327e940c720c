package carousel.launcher;

import carousel.common.log.Futures;
import carousel.logging.NodeLog;
import java.io.IOException;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the file {@code ready} in the state directory, which exists from the end of startup until the node stops.
 */
final class ReadyFile {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String READY_NODE = "(&(objectClass=carousel.api.node.Node)(carousel.ready=true))";

    private final StateDirectory stateDirectory;

    ReadyFile(StateDirectory stateDirectory) {
        this.stateDirectory = stateDirectory;
    }

    /**
     * Watches the node service by class name. The class path may have another copy of the API than the engine uses, so
     * the listener must not be limited to compatible services.
     */
    void watch(BundleContext context) {
        try {
            context.addServiceListener((AllServiceListener) this::nodeChanged, READY_NODE);
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
    }

    private void nodeChanged(ServiceEvent event) {
        boolean ready = event.getType() == ServiceEvent.REGISTERED || event.getType() == ServiceEvent.MODIFIED;
        // Run after the queued log lines, so that the startup log is complete when the file appears.
        Futures.logFailure(
                NodeLog.process().runAfterQueuedLines(() -> updateFile(ready)),
                LOGGER,
                "Updating the readiness file" + " in the state directory");
    }

    private void updateFile(boolean ready) {
        try {
            if (ready) {
                stateDirectory.write("ready", ProcessHandle.current().pid() + "\n");
            } else {
                stateDirectory.delete("ready");
            }
        } catch (IOException e) {
            LOGGER.error("Cannot update the file {}/ready: {}", stateDirectory.path(), NodeFailure.reason(e));
        }
    }
}
