package carousel.launcher;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * Handles the signals that operators send to a node (config reference 3). Unlike in Corosync, SIGQUIT is not handled:
 * the JVM reserves it for printing a thread dump.
 */
final class Signals {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final Marker NOTICE = MarkerFactory.getMarker("notice");

    private final AtomicBoolean stopping = new AtomicBoolean();

    private Signals() {}

    /**
     * Installs the signal handlers. The JVM runs each on a new thread.
     *
     * @param dump logs the node's state
     */
    static void listen(Runnable dump) {
        Signals signals = new Signals();
        org.jline.utils.Signals.register("TERM", signals::stop);
        org.jline.utils.Signals.register("INT", signals::stop);
        org.jline.utils.Signals.register("HUP", signals::stop);
        org.jline.utils.Signals.register("USR2", dump);
    }

    private void stop() {
        if (stopping.compareAndSet(false, true)) {
            LOGGER.info(NOTICE, "Node was shut down by a signal");
            System.exit(0);
        }
    }
}
