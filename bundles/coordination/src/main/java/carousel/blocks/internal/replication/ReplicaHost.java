package carousel.blocks.internal.replication;

import carousel.api.cpg.CpgSession;
import java.util.concurrent.Executor;

/** The protocol's interface to its {@code GroupReplica}. Only the first three methods are thread-safe. */
public interface ReplicaHost {
    /** Runs a task on the protocol thread, unless the member has stopped. */
    void post(Runnable task);

    /** Does the same as {@link #post}, but may use the calling thread, which must hold no lock. */
    void dispatch(Runnable task);

    /** Makes the member stop, because one of its parts has failed. */
    void fail(String part, Throwable cause);

    /** Reports that a client of this member is about to get its result. */
    void ownCommandCommitted();

    /** Leaves the process group. No further event of the group follows. */
    void leave();

    /** Joins the process group again. */
    void join();

    /** Returns the latest session in the process group. */
    CpgSession session();

    /** Wraps a timer's task, so that the member fails if the task does. */
    Runnable guard(Runnable task);

    /** Wraps an executor, so that the tasks which wait for a blocked one do not count as lost. */
    Executor tracking(Executor target);
}
