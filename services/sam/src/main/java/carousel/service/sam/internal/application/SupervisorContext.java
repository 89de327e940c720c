package carousel.service.sam.internal.application;

import carousel.api.cmap.Icmap;
import carousel.api.loop.EventLoop;
import carousel.api.totem.Lease;
import carousel.service.sam.internal.application.probe.HealthProbes;
import carousel.service.sam.internal.host.ProcessHost;
import carousel.service.sam.internal.io.ChildEndpoints;
import carousel.service.sam.internal.stop.KillLog;
import carousel.service.sam.internal.stop.StopRecord;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The context that all supervised applications share.
 *
 * @param loop the supervisor's event loop
 * @param map supplies the configuration map, or null while it is unavailable
 * @param isQuorate supplies whether the node is quorate at the time of the call
 * @param mayStart supplies whether the node is quorate, and no notification of an earlier loss can still arrive
 * @param lease supplies the node's current lease
 * @param endpoints the sockets of applications that run as another user
 * @param kills records the applications that had to be killed
 * @param beforeStart lets other bundles prepare the host before each start of an instance
 * @param stateChanged called whenever the state of an application has changed
 */
public record SupervisorContext(
        EventLoop loop,
        ProcessHost host,
        HealthProbes probes,
        Supplier<@Nullable Icmap> map,
        BooleanSupplier isQuorate,
        BooleanSupplier mayStart,
        Supplier<Lease> lease,
        ChildEndpoints endpoints,
        KillLog kills,
        Runnable beforeStart,
        Runnable stateChanged) {
    /** Returns a record for the next stop of an application. {@code killed} receives the description of a kill. */
    StopRecord newStopRecord(String name, Consumer<String> killed) {
        return new StopRecord(loop, each -> host.units().takeKill(each), kills, name, killed);
    }

    /** Passes a task from another thread to the event loop. Drops it if the event loop has stopped. */
    public void onLoop(Runnable task) {
        loop.tryExecute(task);
    }
}
