package carousel.ipc.internal.message;

import carousel.api.CorosyncStatus;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcSession.Progress;
import carousel.api.quorum.QuorumTrack;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client's subscription to quorum or votequorum events. The current state, if requested, is sent before the response,
 * even to a client that is already tracking (ipc-wire 10). Use it on the event loop only.
 */
public final class Tracking {
    /** Flag: send the current state. */
    public static final int CURRENT = 1;

    /** Flag: send the current state and every change. */
    public static final int CHANGES = 2;

    /** Flag: send only future changes. */
    public static final int CHANGES_ONLY = 4;

    private final IpcClient client;
    private final int responseId;

    private @Nullable Subscriber subscription;

    /**
     * Creates the state for a client that is not tracking yet.
     *
     * @param responseId the message id of the response to a track request
     */
    public Tracking(IpcClient client, int responseId) {
        this.client = client;
        this.responseId = responseId;
    }

    /**
     * Handles a client's request to track quorum events.
     *
     * @param subscribe registers the subscriber; events must reach it in later event loop iterations, not in the call
     */
    public Progress begin(int flags, Function<Subscriber, QuorumTrack> subscribe) {
        boolean current = (flags & (CURRENT | CHANGES)) != 0;
        boolean changes = (flags & (CHANGES | CHANGES_ONLY)) != 0;
        boolean isDuplicate = changes && subscription != null;
        ByteBuffer response =
                isDuplicate ? IpcMessages.error(responseId, CorosyncStatus.EXIST) : IpcMessages.ok(responseId);
        if (!current && (isDuplicate || !changes)) {
            client.respond(response);
            return Progress.DONE;
        }
        Subscriber subscriber = new Subscriber(current, changes && !isDuplicate, response);
        if (changes && !isDuplicate) {
            subscription = subscriber;
        }
        subscriber.track = subscribe.apply(subscriber);
        return Progress.RESPONSE_PENDING;
    }

    /** Ends the subscription. Returns false if there was none. */
    public boolean end() {
        Subscriber subscriber = subscription;
        subscription = null;
        if (subscriber != null) {
            subscriber.close();
        }
        return subscriber != null;
    }

    /** Forwards the events of one track request to the client. */
    public final class Subscriber {
        private final boolean current;
        private final boolean tracksChanges;
        private final ByteBuffer response;
        private final AtomicInteger queuedTasks = new AtomicInteger();
        private @Nullable QuorumTrack track;
        private boolean hasResponded;
        private boolean closed;

        private Subscriber(boolean current, boolean tracksChanges, ByteBuffer response) {
            this.current = current;
            this.tracksChanges = tracksChanges;
            this.response = response;
        }

        /**
         * Runs a task on the event loop after the earlier ones, and immediately if that is possible. Unlike the other
         * methods, it may be called on any thread, also while the subscriber is being registered.
         */
        public void runInOrder(Runnable task) {
            if (client.loop().inEventLoop() && hasResponded && queuedTasks.get() == 0) {
                task.run();
                return;
            }
            queuedTasks.incrementAndGet();
            client.loop().execute(() -> {
                queuedTasks.decrementAndGet();
                task.run();
            });
        }

        /** Sends an event to the client. Skips the initial state unless the client requested it. */
        public void send(ByteBuffer event) {
            if (!closed && client.isOpen() && (hasResponded || current)) {
                client.send(event);
            }
        }

        /** Marks the initial state as reported and sends the response to the track request. */
        public void initialStateSent() {
            if (!hasResponded) {
                hasResponded = true;
                if (!tracksChanges || !client.isOpen()) {
                    close();
                }
                client.respond(response);
            }
        }

        private void close() {
            closed = true;
            QuorumTrack activeTrack = track;
            if (activeTrack != null) {
                activeTrack.close();
            }
        }
    }
}
