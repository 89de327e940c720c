package carousel.ipc.internal.cpg;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.loop.EventLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Decides when {@code cpg_join} returns. Only the delivery of a join shows whether the group has a place. But Corosync
 * responds immediately, so a client does not expect the call to block while the ring is stalled. As with Corosync,
 * success means that the join is queued, and the client is a member from its first membership change. Use it
 * on the event loop only.
 */
final class JoinResponse {
    /** Far longer than a rotation of the token, and far shorter than the detection of a failure. */
    static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Cpg cpg;
    private final GroupName group;
    private final EventLoop loop;
    private final CompletableFuture<Void> result = new CompletableFuture<>();
    private boolean hasSessionEnded;

    JoinResponse(Cpg cpg, GroupName group, EventLoop loop) {
        this.cpg = cpg;
        this.group = group;
        this.loop = loop;
    }

    /** Returns the result for the client. Call it once. */
    CompletableFuture<Void> await(CpgSession session) {
        var _ = session.joined().whenComplete((_, failure) -> {
            if (failure == null) {
                result.complete(null);
            } else {
                result.completeExceptionally(failure);
            }
        });
        if (!result.isDone()) {
            loop.newTimer(this::queryMembers).start(MAX_WAIT_NANOS / 2);
        }
        return result;
    }

    /** A satellite queries its parent for the members, so the response must not wait for them. */
    private void queryMembers() {
        if (!result.isDone()) {
            CompletableFuture<List<GroupMember>> members = cpg.members(group);
            loop.newTimer(() -> acceptUnlessFull(members)).start(MAX_WAIT_NANOS / 2);
        }
    }

    private void acceptUnlessFull(Future<List<GroupMember>> members) {
        // Only a group that is named as large has more members than the limit.
        boolean isFull =
                members.state() == Future.State.SUCCESS && members.resultNow().size() == Cpg.MAX_GROUP_MEMBERS;
        if (!hasSessionEnded && !isFull) {
            result.complete(null);
        }
    }

    /** Records the end of the session. Returns whether the response reports it, instead of success. */
    boolean sessionEnded() {
        hasSessionEnded = true;
        return !result.isDone() || result.isCompletedExceptionally();
    }
}
