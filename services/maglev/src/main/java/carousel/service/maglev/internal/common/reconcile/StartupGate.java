package carousel.service.maglev.internal.common.reconcile;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.service.maglev.internal.common.agreement.AgreedState;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes the agreed state to the data planes, but holds it back at startup until there is quorum or a timeout expires.
 * Persistent planes keep forwarding while the node is down, and their state may be newer than the node's configuration
 * file. Use only on the event loop.
 */
public final class StartupGate {
    /** The status message shown while the node waits for quorum before it updates the data planes. */
    public static final String WAITING =
            "Waiting up to 10 s for quorum. Until then, persistent data planes keep forwarding with the tables from"
                    + " the node's previous run.";

    private static final long QUORUM_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record State(AgreedState agreed, MaglevSettings configuration) {}

    private final int nodeId;
    private final Installer installer;
    private final LoopTimer timeout;
    private boolean isOpen;

    /** The agreed state that is held back until there is quorum, or null. */
    private @Nullable State waiting;

    public StartupGate(int nodeId, EventLoop loop, Installer installer) {
        this.nodeId = nodeId;
        this.installer = installer;
        timeout = loop.newTimer(this::expired);
    }

    public void apply(AgreedState agreed, MaglevSettings configuration) {
        if (isOpen || agreed.version() > 0 || !configuration.persistent()) {
            open(agreed, configuration);
            return;
        }
        waiting = new State(agreed, configuration);
        if (!timeout.isRunning()) {
            timeout.start(QUORUM_TIMEOUT_NANOS);
        }
    }

    private void open(AgreedState agreed, MaglevSettings configuration) {
        isOpen = true;
        waiting = null;
        timeout.cancel();
        installer.install(nodeId, agreed, configuration);
    }

    private void expired() {
        if (waiting != null) {
            open(waiting.agreed(), waiting.configuration());
        }
    }

    public boolean isWaiting() {
        return waiting != null;
    }

    public void stop() {
        timeout.cancel();
    }
}
