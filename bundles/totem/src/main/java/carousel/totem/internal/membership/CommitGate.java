package carousel.totem.internal.membership;

import carousel.api.loop.LoopTimer;
import carousel.api.totem.RingState;
import carousel.api.totem.Votes.Rule;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.RingTransitions;
import carousel.totem.internal.lease.LeaseKeeper;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Delays the commit of a ring while a node outside that ring may still be quorate (protocol rules O-4, O-9). Every way
 * of removing a member ends in a commit, so this is the only check. The commit is retried when the wait is over.
 */
public final class CommitGate {
    /** Repeats the step that the gate has delayed. */
    public interface Retry {
        /** Proposes the ring, if this node is its representative and the candidates still agree. */
        void proposal();

        /** Processes the commit token of another representative again. */
        void commitToken(ByteBuffer token);
    }

    private final RingContext context;
    private final RingTransitions states;
    private final LeaseKeeper leaseKeeper;
    private final Retry retry;
    private final LoopTimer timer;

    /** The commit token that waits here, if another member is the representative. */
    private @Nullable ByteBuffer waitingToken;

    private long tokenSeenNanos;

    /** Set if the owner has excluded a member since the last ring was installed. */
    private boolean hasExclusion;

    public CommitGate(RingContext context, RingTransitions states, LeaseKeeper leaseKeeper, Retry retry) {
        this.context = context;
        this.states = states;
        this.leaseKeeper = leaseKeeper;
        this.retry = retry;
        timer = context.newTimer(this::waitEnded);
    }

    /** Returns whether this node may commit a ring of these members now. If not, schedules another attempt. */
    public boolean admits(NodeSet ring) {
        long waitNanos = Math.max(leaseKeeper.waitNanos(ring), corosyncWaitNanos(ring));
        if (waitNanos <= 0) {
            return true;
        }
        if (!timer.isRunning()) {
            RingContext.LOG.debug(
                    "Waiting {} ms before committing a ring of {}, because other nodes may still be quorate.",
                    TimeUnit.NANOSECONDS.toMillis(waitNanos),
                    ring);
        }
        timer.start(waitNanos);
        return false;
    }

    /**
     * Returns how long a member without a lease can still be quorate. Corosync's own timers wait that long, so this
     * matters only if an exclusion bypasses them.
     */
    private long corosyncWaitNanos(NodeSet ring) {
        boolean mayBeQuorate = context.votes.hasTieBreaker()
                || (context.votes.rule() == Rule.MAJORITY && context.votes.isMajority(ring));
        if (!mayBeQuorate || leaseKeeper.lease().isRequired() || !hasExclusion) {
            return 0;
        }
        for (int i = 0; i < context.members.size(); i++) {
            int nodeId = context.members.get(i);
            if (!ring.contains(nodeId) && !leaseKeeper.isReleased(nodeId)) {
                long millis = context.settings.tokenMillis() + context.settings.consensusMillis();
                return tokenSeenNanos + TimeUnit.MILLISECONDS.toNanos(millis) - context.loop.nanoTime();
            }
        }
        return 0;
    }

    /** Keeps a copy of a commit token that was not admitted, so that it need not wait for a retransmission. */
    public void keep(ByteBuffer token, int at, int length) {
        waitingToken =
                ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN).put(0, token, at, length);
    }

    public void visited(long nowNanos) {
        tokenSeenNanos = nowNanos;
    }

    void memberExcluded() {
        hasExclusion = true;
    }

    /** Forgets the commit that was waiting, because a new round has begun or a ring was committed. */
    void reset() {
        waitingToken = null;
        timer.cancel();
    }

    public void installed() {
        hasExclusion = false;
    }

    /** Retries a waiting commit, because a node has released this one from its promise. */
    public void retrySoon() {
        if (timer.isRunning()) {
            timer.start(0);
        }
    }

    private void waitEnded() {
        ByteBuffer token = waitingToken;
        waitingToken = null;
        if (!states.is(RingState.GATHER)) {
            return;
        }
        if (token == null) {
            retry.proposal();
        } else {
            retry.commitToken(token);
        }
    }
}
