package carousel.blocks;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A counter shared by the members of a group, for example to generate order numbers.
 *
 * <p>The value is kept only in memory, so it returns to 0 when all members restart. See {@link ReplicatedState} for
 * partitions, restarts and callback threads. Thread-safe.
 *
 * @deprecated use {@link Coordinator#counter}, which can keep its value on disk
 */
@Deprecated(since = "0.3.0")
public final class ReplicatedCounter implements AutoCloseable {
    private final Sum sum = new Sum();
    private final ReplicatedState state;

    ReplicatedCounter(Function<StateMachine, ReplicatedState> stateFactory) {
        state = stateFactory.apply(sum);
    }

    /**
     * Joins the group that shares a counter. A new counter starts at 0. Wait for {@link #ready} before using it.
     *
     * @param name the name of the counter and of its process group
     * @param size the number of nodes that run a member when the group is complete; must be the same on all members
     */
    public static ReplicatedCounter join(Cpg cpg, String name, int size) {
        return new ReplicatedCounter(sum -> ReplicatedState.joinWithMajority(cpg, name, size, sum));
    }

    /** Returns a future that completes when the counter accepts changes. See {@link ReplicatedState#ready}. */
    public CompletableFuture<Void> ready() {
        return state.ready();
    }

    /** Returns the local value, which may be out of date. It is 0 until this member has received the state. */
    public long get() {
        return sum.value;
    }

    /**
     * Adds to the counter atomically.
     *
     * @return a future with the new value. If all deltas are positive, each call gets a different value, unless state
     *     is lost as the class comment describes. It fails as for {@link ReplicatedState#submit}
     */
    public CompletableFuture<Long> add(long delta) {
        return state.submit(ByteBuffer.allocate(Long.BYTES).putLong(delta).flip())
                .thenApply(response -> ByteBuffer.wrap(response).getLong());
    }

    /** See {@link ReplicatedState#continueAfterLoss}. */
    public CompletableFuture<Void> continueAfterLoss() {
        return state.continueAfterLoss();
    }

    /** Leaves the group. */
    @Override
    public void close() {
        state.close();
    }

    private static final class Sum implements StateMachine {
        /** Written by one thread at a time. */
        private volatile long value;

        @Override
        public byte[] apply(GroupMember sender, long stamp, ByteBuffer delta) {
            long next = value + delta.getLong();
            value = next;
            return save();
        }

        @Override
        public byte[] save() {
            return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
        }

        @Override
        public void load(byte[] saved) {
            value = ByteBuffer.wrap(saved).getLong();
        }
    }
}
