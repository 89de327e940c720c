package carousel.ipc.internal.quorum;

import carousel.api.CorosyncStatus;
import carousel.api.internal.DirectQuorumListener;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcSession;
import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.ipc.internal.message.ClientReplies;
import carousel.ipc.internal.message.IpcMessages;
import carousel.ipc.internal.message.Tracking;
import java.nio.ByteBuffer;

/** One client's quorum connection. It uses libquorum's API model 0 until the client selects another model. */
final class QuorumIpcSession implements IpcSession {
    private static final int MODEL_0 = 0;
    private static final int MODEL_1 = 1;

    private final Quorum quorum;
    private final ClientReplies replies;
    private int model = MODEL_0;
    private final Tracking tracking;

    QuorumIpcSession(Quorum quorum, IpcClient client) {
        this.quorum = quorum;
        replies = new ClientReplies(client);
        tracking = new Tracking(client, QuorumMessages.TRACK_RESPONSE);
    }

    @Override
    public Progress request(int requestId, ByteBuffer request) {
        return switch (requestId) {
            case QuorumMessages.QUORATE -> quorate();
            case QuorumMessages.TRACK ->
                tracking.begin(QuorumMessages.number(request), subscriber -> quorum.track(listener(subscriber)));
            case QuorumMessages.TRACK_STOP -> {
                tracking.end();
                yield replies.now(IpcMessages.ok(QuorumMessages.TRACK_STOP_RESPONSE));
            }
            case QuorumMessages.TYPE ->
                replies.now(QuorumMessages.response(QuorumMessages.TYPE_RESPONSE, IpcMessages.OK, type()));
            default -> selectModel(QuorumMessages.number(request));
        };
    }

    /**
     * Responds after a renewal of the lease that is in progress, because Pacemaker takes "try again" for a failure. The
     * state is read again for the response, since the lease can end while the result is passed between threads.
     */
    private Progress quorate() {
        return replies.when(
                quorum.settledState(),
                settled -> QuorumMessages.response(
                        QuorumMessages.QUORATE_RESPONSE,
                        IpcMessages.OK,
                        settled.quorate() && quorum.state().quorate() ? 1 : 0),
                status -> QuorumMessages.response(QuorumMessages.QUORATE_RESPONSE, status.number(), 0));
    }

    private int type() {
        return quorum.state().provided() ? 1 : 0;
    }

    private Progress selectModel(int chosen) {
        boolean known = chosen == MODEL_0 || chosen == MODEL_1;
        if (known) {
            model = chosen;
        }
        int status = known ? IpcMessages.OK : CorosyncStatus.INVALID_PARAM.number();
        return replies.now(QuorumMessages.response(QuorumMessages.MODEL_RESPONSE, status, type()));
    }

    @Override
    public void closed() {
        tracking.end();
    }

    /**
     * Creates a listener whose events are sent before later CPG messages, as a daemon does. Pacemaker discards a message
     * from a node that it does not know as a member yet.
     */
    private QuorumListener listener(Tracking.Subscriber subscriber) {
        return new DirectQuorumListener() {
            @Override
            public void membershipChanged(MembershipChange change) {
                subscriber.runInOrder(() -> {
                    if (model == MODEL_1) {
                        subscriber.send(QuorumMessages.nodes(change));
                    }
                });
            }

            @Override
            public void quorumChanged(QuorumState state) {
                subscriber.runInOrder(() -> {
                    subscriber.send(model == MODEL_1 ? QuorumMessages.quorum(state) : QuorumMessages.state(state));
                    subscriber.initialStateSent();
                });
            }
        };
    }
}
