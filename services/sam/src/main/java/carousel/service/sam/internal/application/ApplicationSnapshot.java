package carousel.service.sam.internal.application;

import carousel.api.sam.ApplicationStatus.State;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The state that an application keeps when its supervisor or its settings are replaced. An instance is one run of the
 * application's process.
 *
 * @param stateAfter the state to enter when the stopping instance has exited; null if no instance is stopping
 * @param publishedPid the pid in the application's cmap keys; 0 for none
 * @param number the number of the latest instance
 * @param data the data that the application has stored
 * @param process the running instance
 * @param guard the helper process that terminates the application if the node dies
 * @param isMonitored whether the instance has started its work and is being monitored
 * @param failures the number of consecutive failed instances
 * @param restarts the number of restarts
 */
public record ApplicationSnapshot(
        State state,
        @Nullable State stateAfter,
        long publishedPid,
        int number,
        ByteBuffer data,
        @Nullable Process process,
        @Nullable Process guard,
        boolean isMonitored,
        int failures,
        long restarts,
        String lastFailure) {
    public static final ApplicationSnapshot NONE =
            new ApplicationSnapshot(State.STOPPED, null, 0, 0, ByteBuffer.allocate(0), null, null, false, 0, 0, "");
}
