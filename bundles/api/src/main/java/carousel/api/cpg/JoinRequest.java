package carousel.api.cpg;

import carousel.api.loop.EventLoop;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The group and the options for {@link Cpg#join(JoinRequest, GroupListener)}. Instances are immutable; each method
 * returns a modified copy.
 *
 * @param group the group to join
 * @param executor runs the listener, or null to use the cpg bundle's threads
 * @param loop the event loop if the listener is to be called directly during delivery, otherwise null
 * @param processId the unsigned process id to join with on behalf of another process, or 0 for this JVM
 * @param currentRing whether the listener receives the current ring immediately after its own join, instead of at the
 *     next ring change (libcpg's {@code CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF})
 */
public record JoinRequest(
        GroupName group,
        @Nullable Executor executor,
        @Nullable EventLoop loop,
        int processId,
        boolean currentRing) {
    /** Returns a request to join as this JVM, with the listener running on the cpg bundle's threads. */
    public static JoinRequest of(GroupName group) {
        return new JoinRequest(group, null, null, 0, false);
    }

    /** Returns a request with the default options. The name is validated by {@link GroupName#of(String)}. */
    public static JoinRequest of(String group) {
        return of(GroupName.of(group));
    }

    /**
     * Returns a copy that runs the listener on an executor, replacing any {@link #onLoop} setting. The executor may
     * have any number of threads; callbacks still run one at a time and in order.
     */
    public JoinRequest withExecutor(Executor newExecutor) {
        return new JoinRequest(group, newExecutor, null, processId, currentRing);
    }

    /**
     * Returns a copy that calls the listener directly on the event loop during delivery, without a queue, a copy or a
     * thread switch. This replaces any executor, and is meant for listeners that only forward messages.
     *
     * <p>The listener must not block, because the whole ring waits for it. A message buffer is valid only during the
     * call and must not be modified.
     *
     * @param nodeLoop the node's event loop. If the node later gets a different loop, the listener is still called on
     *     this one
     */
    public JoinRequest onLoop(EventLoop nodeLoop) {
        return new JoinRequest(group, null, nodeLoop, processId, currentRing);
    }

    /** Returns a copy that joins with the given process id. */
    public JoinRequest withProcessId(int newProcessId) {
        return new JoinRequest(group, executor, loop, newProcessId, currentRing);
    }

    /** Returns a copy with which the listener receives the current ring right after the session has joined. */
    public JoinRequest withCurrentRing() {
        return new JoinRequest(group, executor, loop, processId, true);
    }
}
