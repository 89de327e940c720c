package carousel.ipc.internal.cfg;

import carousel.api.CorosyncStatus;
import carousel.api.cfg.Cfg;
import carousel.api.cfg.CfgTrack;
import carousel.api.cfg.ReloadResult;
import carousel.api.cfg.ShutdownListener;
import carousel.api.cfg.ShutdownMode;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcSession;
import carousel.common.log.Futures;
import carousel.ipc.internal.message.ClientReplies;
import carousel.ipc.internal.message.IpcMessages;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One client's cfg connection. A client that has called {@code corosync_cfg_trackstart} is asked for its consent before
 * the node shuts down.
 */
final class CfgIpcSession implements IpcSession, ShutdownListener {
    private static final int STATUS_VERSION = 1;

    private final Cfg cfg;
    private final CompletableFuture<Integer> nodeId;
    private final CompletableFuture<Byte> wireVersion;
    private final IpcClient client;
    private final ClientReplies replies;
    private @Nullable CfgTrack track;
    /** The shutdown vote that the client has not responded to yet. */
    private @Nullable CompletableFuture<Boolean> pendingVote;
    /** Whether the client vetoed the latest shutdown request. */
    private boolean vetoed;
    /** The shutdown that this client has requested, while it is pending. The client counts as agreeing to it. */
    private @Nullable CompletableFuture<Void> shutdown;

    CfgIpcSession(Cfg cfg, CompletableFuture<Integer> nodeId, CompletableFuture<Byte> wireVersion, IpcClient client) {
        this.wireVersion = wireVersion;
        this.cfg = cfg;
        this.nodeId = nodeId;
        this.client = client;
        replies = new ClientReplies(client);
    }

    @Override
    public Progress request(int requestId, ByteBuffer request) {
        return switch (requestId) {
            case CfgRequests.RING_STATUS ->
                replies.when(cfg.nodes(), CfgResponses::ringStatus, CfgResponses::ringStatusError);
            case CfgRequests.REENABLE ->
                replies.now(IpcMessages.error(CfgResponses.REENABLED, CorosyncStatus.NOT_SUPPORTED));
            case CfgRequests.KILL_NODE -> killNode(request);
            case CfgRequests.SHUT_DOWN -> shutDown(request);
            case CfgRequests.SHUTDOWN_REPLY -> vote(request);
            case CfgRequests.ADDRESSES -> addresses(request);
            case CfgRequests.LOCAL_NODE ->
                replies.when(
                        nodeId, CfgResponses::localNode, status -> CfgResponses.error(CfgResponses.LOCAL_NODE, status));
            case CfgRequests.RELOAD ->
                replies.when(
                        cfg.reload(),
                        CfgIpcSession::reloaded,
                        status -> IpcMessages.error(CfgResponses.RELOADED, status));
            case CfgRequests.REOPEN_LOGS -> replies.status(CfgResponses.LOGS_REOPENED, cfg.reopenLogFiles());
            case CfgRequests.NODE_STATUS -> nodeStatus(request);
            case CfgRequests.TRACK -> track();
            default -> trackStop();
        };
    }

    private static ByteBuffer reloaded(ReloadResult result) {
        return result.isApplied()
                ? IpcMessages.ok(CfgResponses.RELOADED)
                : IpcMessages.error(CfgResponses.RELOADED, CorosyncStatus.INVALID_PARAM);
    }

    private Progress killNode(ByteBuffer request) {
        String reason = CfgRequests.reason(request);
        return reason == null
                ? replies.now(IpcMessages.error(CfgResponses.KILLED, CorosyncStatus.NAME_TOO_LONG))
                : replies.status(CfgResponses.KILLED, cfg.killNode(CfgRequests.nodeId(request), reason));
    }

    private Progress addresses(ByteBuffer request) {
        int requested = CfgRequests.nodeId(request);
        CompletableFuture<Integer> node = requested == 0 ? nodeId : CompletableFuture.completedFuture(requested);
        return replies.when(
                node.thenCompose(cfg::addresses),
                CfgResponses::addresses,
                status -> CfgResponses.error(CfgResponses.ADDRESSES, status));
    }

    private Progress nodeStatus(ByteBuffer request) {
        return CfgRequests.version(request) == STATUS_VERSION
                ? replies.when(
                        cfg.node(CfgRequests.nodeId(request)),
                        node -> CfgResponses.nodeStatus(node, wireVersion.getNow((byte) 0)),
                        status -> CfgResponses.error(CfgResponses.NODE_STATUS, status))
                : replies.now(CfgResponses.error(CfgResponses.NODE_STATUS, CorosyncStatus.NOT_SUPPORTED));
    }

    // ---- shutdown

    private Progress shutDown(ByteBuffer request) {
        int flags = CfgRequests.flags(request);
        for (ShutdownMode mode : ShutdownMode.values()) {
            if (mode.number() == flags) {
                CompletableFuture<Void> requested = cfg.tryShutdown(mode);
                shutdown = requested;
                // A veto or a timeout is a result for the client, not an error of the node.
                Futures.ignore(requested.whenCompleteAsync(
                        (none, failure) -> shutdownCompleted(mode, failure), client.loop()));
                return replies.status(CfgResponses.SHUTDOWN, requested);
            }
        }
        return replies.now(IpcMessages.error(CfgResponses.SHUTDOWN, CorosyncStatus.INVALID_PARAM));
    }

    /**
     * Notifies this client if the vote on the shutdown that it requested has timed out. The clients that failed to vote
     * are not notified.
     */
    private void shutdownCompleted(ShutdownMode mode, @Nullable Throwable failure) {
        shutdown = null;
        if (track != null && isTimeout(failure)) {
            client.send(CfgResponses.shutdownVote(mode, CfgResponses.TIMEOUT));
        }
    }

    private static boolean isTimeout(@Nullable Throwable failure) {
        return failure != null && (failure instanceof TimeoutException || isTimeout(failure.getCause()));
    }

    private Progress track() {
        if (track == null) {
            track = cfg.track(this);
        }
        return replies.now(IpcMessages.ok(CfgResponses.TRACK));
    }

    private Progress trackStop() {
        stopTracking();
        return replies.now(IpcMessages.ok(CfgResponses.TRACK_STOP));
    }

    private void stopTracking() {
        CfgTrack tracked = track;
        CompletableFuture<Boolean> open = pendingVote;
        track = null;
        pendingVote = null;
        if (tracked != null) {
            tracked.close();
        }
        if (open != null) {
            open.complete(true); // a client that stops tracking counts as consenting
        }
    }

    /** May be called on any thread. */
    @Override
    public CompletionStage<Boolean> shutdownRequested(ShutdownMode mode) {
        CompletableFuture<Boolean> requested = new CompletableFuture<>();
        client.loop().execute(() -> requestVote(mode, requested));
        return requested;
    }

    private void requestVote(ShutdownMode mode, CompletableFuture<Boolean> requested) {
        boolean isRequester = shutdown != null;
        if (isRequester || !client.isOpen() || track == null) {
            requested.complete(true);
            return;
        }
        pendingVote = requested;
        vetoed = false;
        client.send(CfgResponses.shutdownVote(mode, IpcMessages.OK));
    }

    private Progress vote(ByteBuffer request) {
        CompletableFuture<Boolean> requested = pendingVote;
        pendingVote = null;
        if (requested == null || requested.isDone()) {
            return replies.now(IpcMessages.error(CfgResponses.VOTE_RECORDED, CorosyncStatus.ACCESS));
        }
        boolean yes = CfgRequests.isYes(request);
        vetoed = !yes;
        requested.complete(yes);
        return replies.now(IpcMessages.ok(CfgResponses.VOTE_RECORDED));
    }

    /** Cancels the client's pending shutdown request. A veto that the client cast still counts, as in Corosync. */
    @Override
    public void closed() {
        CompletableFuture<Void> requested = shutdown;
        if (requested != null) {
            requested.cancel(false);
        }
        CfgTrack tracked = track;
        if (vetoed && tracked != null) {
            track = null;
            tracked.leave();
        } else {
            stopTracking();
        }
    }
}
