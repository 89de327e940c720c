package carousel.service.maglev.internal.common.reconcile;

import carousel.service.maglev.internal.common.host.NetlinkWatcher;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs the reconcile loop whenever the kernel's network state changes, once this node has an address to serve. */
public final class NetworkEvents implements ReconcileStep, AutoCloseable {
    private final Runnable reconcile;
    private @Nullable NetlinkWatcher watcher;
    private boolean isClosed;

    /** {@code reconcile} is called on the watcher's thread and must not block. */
    public NetworkEvents(Runnable reconcile) {
        this.reconcile = reconcile;
    }

    @Override
    public synchronized List<Problem> reconcile(AddressReadiness readiness) {
        boolean isNeeded = !readiness.state().addresses().isEmpty()
                || !readiness.configuration().floating().isEmpty();
        if (isNeeded && watcher == null && !isClosed) {
            try {
                watcher = new NetlinkWatcher(reconcile);
            } catch (IOException e) {
                return List.of(new Problem(
                        "netlink",
                        "Cannot subscribe to network events (" + e.getMessage()
                                + "), so repairs take up to a second. Allow the node to use AF_NETLINK."));
            }
        }
        return List.of();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (watcher != null) {
            watcher.close();
        }
    }
}
