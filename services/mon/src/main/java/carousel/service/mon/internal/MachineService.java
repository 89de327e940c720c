package carousel.service.mon.internal;

import carousel.api.cmap.Icmap;
import carousel.api.internal.service.AbstractClusterService;
import carousel.api.service.ServiceContext;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The base of the services that monitor the local machine and send no messages. The cmap service may be bound or
 * unbound on any thread.
 */
abstract class MachineService extends AbstractClusterService {
    private final Logger log;
    private volatile @Nullable Icmap map;
    private volatile @Nullable ServiceContext context;

    MachineService(int id, String name, String description, Logger log) {
        super(id, name, description);
        this.log = log;
    }

    /** Starts the service when the node and its cmap are available. Called on the event loop. */
    abstract void start(ServiceContext node, Icmap keys);

    /** Stops the service before the node or cmap goes away. Called on the event loop, even if it never started. */
    abstract void stop();

    /** Called on the event loop after {@link #stop}, when the service leaves its node. */
    void detached() {
        // Nothing to do by default, because stop() has already released the service's state.
    }

    final void bind(Icmap newMap) {
        map = newMap;
        onLoop(this::restart);
    }

    final void unbind(Icmap oldMap) {
        if (oldMap.equals(map)) {
            map = null;
            onLoop(this::restart);
        }
    }

    /** Runs a task on the event loop. Drops it if the service is not attached to a node. */
    final void onLoop(Runnable task) {
        ServiceContext node = context;
        if (node != null) {
            node.loop().tryExecute(task);
        }
    }

    /** Restarts the service after one of its dependencies has changed. Call on the event loop. */
    final void restart() {
        stop();
        Icmap keys = map;
        ServiceContext node = context;
        if (keys != null && node != null) {
            start(node, keys);
        }
    }

    @Override
    public final boolean needsBarrier() {
        return false;
    }

    @Override
    public final void attach(ServiceContext node) {
        context = node;
        restart();
    }

    @Override
    public final void detach() {
        context = null;
        stop();
        detached();
    }

    @Override
    public final void deliver(int function, int senderNodeId, ByteBuffer message) {
        log.warn("Dropped a message of unknown type {} from node {}", function, Integer.toUnsignedString(senderNodeId));
    }
}
