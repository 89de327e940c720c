package carousel.blocks.internal.replication.raft;

import java.nio.ByteBuffer;

/** What the protocol needs from the {@link GroupReplica} around it. All methods are thread-safe. */
interface ReplicaHost {
    /** Runs a task on the protocol thread, unless the member has left. */
    void post(Runnable task);

    /** Makes the member leave the group, because one of its parts has failed. */
    void fail(String part, Throwable cause);

    /** Leaves the process group. */
    void leave();

    /** Sends a message to the group. */
    void multicast(ByteBuffer message);
}
