package carousel.ipc.internal.message;

import carousel.api.CorosyncStatus;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcSession.Progress;
import carousel.api.quorum.QuorumTrack;
import java.nio.ByteBuffer;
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
    private final int answerId;

    /** The active subscription, or null. */
    private @Nullable Follower following;

    /**
     * Creates the state for a client that is not tracking yet.
     *
     * @param answerId the message id of the response to a track request
     */
    public Tracking(IpcClient client, int answerId) {
        this.client = client;
        this.answerId = answerId;
    }

    /**
     * Handles a track request.
     *
     * @param follow subscribes the follower; events must reach it in later event loop iterations, not during the call
     */
    public Progress begin(int flags, Function<Follower, QuorumTrack> follow) {
        boolean current = (flags & (CURRENT | CHANGES)) != 0;
        boolean changes = (flags & (CHANGES | CHANGES_ONLY)) != 0;
        boolean second = changes && following != null;
        ByteBuffer answer = second ? Messages.error(answerId, CorosyncStatus.EXIST) : Messages.ok(answerId);
        if (!current && (second || !changes)) {
            client.respond(answer);
            return Progress.DONE;
        }
        Follower follower = new Follower(current, changes && !second, answer);
        if (changes && !second) {
            following = follower;
        }
        follower.track = follow.apply(follower);
        return Progress.ANSWER_FOLLOWS;
    }

    /** Ends the subscription. Returns false if there was none. */
    public boolean end() {
        Follower follower = following;
        following = null;
        if (follower != null) {
            follower.close();
        }
        return follower != null;
    }

    /** Forwards the events of one track request to the client. */
    public final class Follower {
        private final boolean current;
        private final boolean goesOn;
        private final ByteBuffer answer;
        private @Nullable QuorumTrack track;
        private boolean begun;
        private boolean over;

        private Follower(boolean current, boolean goesOn, ByteBuffer answer) {
            this.current = current;
            this.goesOn = goesOn;
            this.answer = answer;
        }

        /** Sends an event to the client. Skips the initial state unless the client requested it. */
        public void tell(ByteBuffer event) {
            if (!over && client.isOpen() && (begun || current)) {
                client.send(event);
            }
        }

        /** Marks the initial state as reported and sends the response to the track request. */
        public void begin() {
            if (!begun) {
                begun = true;
                if (!goesOn || !client.isOpen()) {
                    close();
                }
                client.respond(answer);
            }
        }

        private void close() {
            over = true;
            QuorumTrack followed = track;
            if (followed != null) {
                followed.close();
            }
        }
    }
}
