package carousel.api.sam;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the status of a supervised application.
 *
 * @param name the name of the application
 * @param state the lifecycle state
 * @param instance the number of the latest instance: 1 for the first process, 2 for the next, and 0 before the first
 * @param processId the id of the application's process, or 0 if there is none
 * @param supervisorId the process id of the guard, a helper process that kills the application if the node dies, or 0
 *     if there is none. It stays the same across restarts, and is the PID in the keys {@code resources.process.PID}
 * @param restarts the number of restarts after a failure
 * @param lastFailure why the application last failed or cannot be started; empty if it has never failed
 * @param user the configured user; empty for the node's user
 * @param singleton where the application runs in the cluster; null if it is not a singleton
 * @param disks the block devices that move with a singleton; empty on a witness
 */
public record ApplicationStatus(
        String name,
        State state,
        int instance,
        long processId,
        long supervisorId,
        long restarts,
        String lastFailure,
        String user,
        @Nullable SingletonStatus singleton,
        List<DiskStatus> disks) {

    /** Creates the status of an application without disks. */
    public ApplicationStatus(
            String name,
            State state,
            int instance,
            long processId,
            long supervisorId,
            long restarts,
            String lastFailure,
            String user,
            @Nullable SingletonStatus singleton) {
        this(name, state, instance, processId, supervisorId, restarts, lastFailure, user, singleton, List.of());
    }

    /** Returns a copy with a different failure reason. */
    public ApplicationStatus withLastFailure(String reason) {
        return new ApplicationStatus(
                name, state, instance, processId, supervisorId, restarts, reason, user, singleton, disks);
    }

    /** Returns a copy with different disks. */
    public ApplicationStatus withDisks(List<DiskStatus> newDisks) {
        return new ApplicationStatus(
                name,
                state,
                instance,
                processId,
                supervisorId,
                restarts,
                lastFailure,
                user,
                singleton,
                List.copyOf(newDisks));
    }

    /** Returns the state to display. Unlike {@link #state}, it is STARTING until a singleton counts as healthy. */
    public State displayedState() {
        boolean isUnproven = singleton != null && singleton.phase() == SingletonStatus.Phase.STARTING;
        return state == State.RUNNING && isUnproven ? State.STARTING : state;
    }

    /** The lifecycle state of an application. */
    public enum State {
        /** The application was stopped or has exited cleanly. */
        STOPPED,
        /** The process is running, but has not yet reported that it is ready. See {@link Health.Heartbeat}. */
        STARTING,
        /** The application is running and ready. */
        RUNNING,
        /** The application requires quorum, and the node is not quorate. */
        WAITING_FOR_QUORUM,
        /** The application has failed and will be restarted after a delay. */
        PAUSING,
        /** The application has been signalled to stop and has not exited yet. */
        STOPPING,
        /** The application has failed and will not be restarted automatically, or it cannot be started. */
        FAILED,
        /** The application is a singleton that this node is ready to run, but does not run now. Shown as idle. */
        STANDBY
    }
}
