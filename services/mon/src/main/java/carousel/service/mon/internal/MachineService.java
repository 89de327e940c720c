package carousel.service.mon.internal;

import carousel.api.cmap.Icmap;
import carousel.api.service.ClusterService;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A service that looks after its own machine: it sends no messages. The map may come and go, on any thread. */
abstract class MachineService implements ClusterService {
    private final Logger log;
    private volatile @Nullable Icmap map;
    private volatile @Nullable ServiceContext context;

    MachineService(Logger log) {
        this.log = log;
    }

    /** There is a node and its map; on the loop. */
    abstract void start(ServiceContext node, Icmap keys);

    /** One of them goes, or another comes; on the loop. Called also when nothing was begun. */
    abstract void stop();

    /** Called on the loop after {@link #stop}, when the service leaves its node. */
    void detached() {
        // Most state depends on the map and is released in end().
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

    /** For what other threads tell; without a node it does not matter. */
    final void onLoop(Runnable task) {
        ServiceContext node = context;
        if (node != null) {
            var unused = node.loop().tryExecute(task);
        }
    }

    /** What the service works with may be another one: it begins again. On the loop. */
    final void restart() {
        stop();
        Icmap keys = map;
        ServiceContext node = context;
        if (keys != null && node != null) {
            start(node, keys);
        }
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
        log.warn("Dropped message {} of node {}: unknown", function, Integer.toUnsignedString(senderNodeId));
    }

    @Override
    public final void syncInit(List<Integer> transitional, List<Integer> members, RingId ring) {
        // the machine is its own
    }

    @Override
    public final boolean syncProcess() {
        return true;
    }

    @Override
    public final void syncActivate() {
        // nothing was agreed on
    }

    @Override
    public final void syncAbort() {
        // nothing was begun
    }

    @Override
    public void synchronised() {
        // it did not wait for that
    }

    @Override
    public final void sendQueueAvailable() {
        // nothing waits
    }
}
