package carousel.satellite.internal;

import carousel.api.cmap.CmapEvent;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.common.log.Futures;
import carousel.satellite.link.Call;
import carousel.satellite.link.Frame;
import carousel.satellite.link.Result;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the state of the satellite's cmap clients from one parent to the next. With each new parent, it first restores
 * the {@link WrittenKeys}, and only then lets trackers and requests continue. Use it on the event loop only.
 */
final class CmapLink implements ParentLink.Listener {
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    private record Waiting(Call call, CompletableFuture<Result> result) {}

    private final EventLoop loop;
    private final ParentLink parent;
    private final WrittenKeys written;
    private final Map<Integer, KeyTracker> trackers = new TreeMap<>();
    private final Queue<Waiting> waiting = new ArrayDeque<>();

    private @Nullable LoopTimer retry;
    private boolean isRestoring;

    /** The parent id that was last reported to trackers. */
    private int announcedParentId;

    CmapLink(EventLoop loop, ParentLink parent) {
        this.loop = loop;
        this.parent = parent;
        written = new WrittenKeys(parent);
    }

    /** Sends a request like {@link ParentLink#request}. */
    CompletableFuture<Result> request(Call call) {
        if (!mustWait()) {
            return written.request(call).copy(); // A timeout must not keep a late response from being recorded.
        }
        waiting.removeIf(earlier -> earlier.result().isDone());
        Waiting request = new Waiting(call, new CompletableFuture<>());
        waiting.add(request);
        return request.result();
    }

    void track(Call.Track call, Consumer<CmapEvent> client) {
        KeyTracker tracker = new KeyTracker(call, loop, parent, client);
        trackers.put(call.track(), tracker);
        if (!mustWait()) {
            tracker.register();
        }
    }

    private boolean mustWait() {
        return isRestoring || parent.isMoving();
    }

    void untrack(int number) {
        KeyTracker tracker = trackers.remove(number);
        if (tracker != null) {
            tracker.interrupt();
            Futures.logFailureAtDebug(parent.request(new Call.Untrack(number)), LOG, "Closing a tracker on the parent");
        }
    }

    @Override
    public void parentConnected(int parentId) {
        interrupt();
        isRestoring = true;
        restore();
        if (parentId != announcedParentId) {
            announceParent(parentId);
        }
    }

    private void restore() {
        Futures.whenDone(written.restore(), LOG, "Restoring the written keys", (done, failure) -> {
            if (failure == null) {
                trackers.values().forEach(KeyTracker::register);
                sendWaiting();
            } else if (parent.isConnected()) {
                LOG.debug("Cannot read the written keys on the parent", failure);
                retry = loop.newTimer(this::restore);
                retry.start(KeyTracker.RETRY_NANOS);
            }
        });
    }

    /** Sends the requests that have not timed out. Without a parent, they fail. */
    private void sendWaiting() {
        isRestoring = false;
        while (!parent.isMoving() && !waiting.isEmpty()) {
            Waiting next = waiting.remove();
            if (!next.result().isDone()) {
                ParentRequests.forward(written.request(next.call()), next.result());
            }
        }
    }

    @Override
    public void parentDisconnected() {
        interrupt();
        sendWaiting();
        announceParent(0);
    }

    private void interrupt() {
        if (retry != null) {
            retry.cancel();
        }
        trackers.values().forEach(KeyTracker::interrupt);
    }

    private void announceParent(int parentId) {
        CmapEvent event = new CmapEvent(
                CmapEvent.Kind.MODIFY, OwnKeys.PARENT, OwnKeys.id(parentId), OwnKeys.id(announcedParentId));
        announcedParentId = parentId;
        trackers.values().forEach(tracker -> tracker.ownKeyChanged(event));
    }

    @Override
    public void frameReceived(Frame frame) {
        if (frame instanceof Frame.MapChange change) {
            KeyTracker tracker = trackers.get(change.track());
            if (tracker != null) {
                tracker.changed(change.event());
            }
        }
    }
}
