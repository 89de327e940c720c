package carousel.service.sam.internal;

import carousel.api.cmap.Icmap;
import carousel.api.loop.EventLoop;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The context that all supervised applications share.
 *
 * @param loop the supervisor's loop
 * @param map supplies the configuration map, or null while it is unavailable
 * @param isQuorate supplies whether the node is quorate
 */
record Surroundings(
        EventLoop loop, Host host, Probes probes, Supplier<@Nullable Icmap> map, BooleanSupplier isQuorate) {
    /** Passes a task from another thread to the loop. Drops it if the loop has stopped. */
    void onLoop(Runnable task) {
        var unused = loop.tryExecute(task);
    }
}
