package carousel.api.internal.os;

import java.io.IOException;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Controls the scheduling and memory locking of this process, so that the node responds on time (section {@code system}
 * in corosync.conf(5)). A bundle that registers this service provides the capability {@code
 * carousel.os;name=process-control}.
 */
@ProviderType
public interface ProcessControl {
    /**
     * Locks every page that this process has touched or will touch into memory, using {@code mlockall} with {@code
     * MCL_ONFAULT}. Pages that are only reserved, like most of a JVM's heap, are not faulted in, so memory use does not
     * grow.
     *
     * @throws MemoryLimitException if the limit on locked memory cannot be removed; nothing is locked in that case
     * @throws SystemCallException if locking fails for another reason
     */
    void lockMemory() throws IOException;

    /**
     * Enables real-time round-robin scheduling for the calling thread, and for the JVM threads that it waits for during
     * garbage collection.
     *
     * <p>The quick JIT compiler and the JVM's housekeeping threads share locks with the caller, so they get the same
     * priority. No other thread is affected, including threads that the caller starts.
     *
     * @return the priority that was set, which is the system's maximum
     * @throws SchedulingRefusedException if the system denies real-time scheduling
     */
    int scheduleInRealTime() throws SchedulingRefusedException;

    /**
     * Sets the nice value of the calling thread (setpriority(2)).
     *
     * @param nice from -20 (highest priority) to 19
     * @throws SystemCallException if the system denies the change
     */
    void setNice(int nice) throws IOException;

    /**
     * Moves the process to the root control group, where real-time scheduling is not restricted. This supports cgroup
     * v1 with the CPU controller, and cgroup v2.
     *
     * @return false if the system has neither
     * @throws IOException if the process cannot be moved
     */
    boolean moveToRootCgroup() throws IOException;

    /** Thrown when memory cannot be locked because of the process's resource limit. */
    final class MemoryLimitException extends IOException {
        private static final long serialVersionUID = 1;

        /** Creates an exception from the failed attempt to raise the limit. */
        public MemoryLimitException(SystemCallException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** Thrown when the system denies real-time scheduling. */
    final class SchedulingRefusedException extends IOException {
        private static final long serialVersionUID = 1;

        private final int priority;

        /** Creates an exception for the priority that was requested. */
        public SchedulingRefusedException(int priority, SystemCallException cause) {
            super(cause.getMessage(), cause);
            this.priority = priority;
        }

        /** Returns the priority that was requested. */
        public int priority() {
            return priority;
        }
    }
}
