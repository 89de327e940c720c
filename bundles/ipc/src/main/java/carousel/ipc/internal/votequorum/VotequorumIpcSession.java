package carousel.ipc.internal.votequorum;

import carousel.api.CorosyncStatus;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcSession;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumDevice;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumListener;
import carousel.api.totem.RingId;
import carousel.ipc.internal.message.ClientReplies;
import carousel.ipc.internal.message.IpcMessages;
import carousel.ipc.internal.message.Tracking;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** One client's votequorum connection. */
final class VotequorumIpcSession implements IpcSession {
    private final Votequorum votequorum;
    private final IpcClient client;
    private final ClientReplies replies;
    private final Tracking tracking;
    private final IntPredicate hasNewLibrary;

    /** Whether the client has used the extra information API, which proves that its libvotequorum supports it. */
    private volatile boolean usesExtraInformation;

    VotequorumIpcSession(Votequorum votequorum, IpcClient client) {
        this(votequorum, client, ClientLibrary::knowsExtraInformation);
    }

    /** The predicate receives a process id and returns whether that process can receive extra information events. */
    VotequorumIpcSession(Votequorum votequorum, IpcClient client, IntPredicate hasNewLibrary) {
        this.hasNewLibrary = hasNewLibrary;
        this.votequorum = votequorum;
        this.client = client;
        replies = new ClientReplies(client);
        tracking = new Tracking(client, VotequorumResponses.STATUS);
    }

    @Override
    public Progress request(int requestId, ByteBuffer request) {
        QuorumDevice device = votequorum.device();
        if (requestId == VotequorumRequests.SET_EXTRA || requestId == VotequorumRequests.GET_EXTRA) {
            usesExtraInformation = true;
        }
        return switch (requestId) {
            case VotequorumRequests.INFORMATION ->
                replies.when(
                        information(VotequorumRequests.nodeId(request)),
                        Function.identity(),
                        VotequorumResponses::informationError);
            case VotequorumRequests.SET_EXPECTED ->
                status(votequorum.setExpectedVotes(VotequorumRequests.votes(request)));
            case VotequorumRequests.SET_VOTES ->
                status(votequorum.setVotes(VotequorumRequests.votesNodeId(request), VotequorumRequests.votes(request)));
            case VotequorumRequests.TRACK ->
                track(VotequorumRequests.flags(request), VotequorumRequests.context(request));
            case VotequorumRequests.TRACK_STOP -> trackStop();
            case VotequorumRequests.REGISTER -> status(device.register(VotequorumRequests.name(request)));
            case VotequorumRequests.UNREGISTER -> status(device.unregister(VotequorumRequests.name(request)));
            case VotequorumRequests.RENAME ->
                status(device.rename(VotequorumRequests.name(request), VotequorumRequests.newName(request)));
            case VotequorumRequests.POLL ->
                status(device.poll(
                        VotequorumRequests.name(request),
                        VotequorumRequests.isSet(request),
                        VotequorumRequests.ring(request)));
            case VotequorumRequests.MASTER_WINS ->
                status(device.masterWins(VotequorumRequests.name(request), VotequorumRequests.isSet(request)));
            case VotequorumRequests.SET_EXTRA -> setExtra(VotequorumRequests.extraInformation(request));
            case VotequorumRequests.GET_EXTRA ->
                replies.when(
                        votequorum.extraInformation(VotequorumRequests.nodeId(request)),
                        VotequorumResponses::extra,
                        VotequorumResponses::extraError);
            default -> replies.now(IpcMessages.error(VotequorumResponses.STATUS, CorosyncStatus.NOT_SUPPORTED));
        };
    }

    private CompletableFuture<ByteBuffer> information(int nodeId) {
        CompletableFuture<Boolean> hasExtra = votequorum
                .extraInformation(nodeId)
                .handle((information, failure) -> failure == null && information.length > 0);
        return votequorum.info(nodeId).thenCombine(hasExtra, VotequorumResponses::information);
    }

    private Progress setExtra(byte @Nullable [] information) {
        return information == null
                ? replies.now(IpcMessages.error(VotequorumResponses.STATUS, CorosyncStatus.INVALID_PARAM))
                : status(votequorum.setDeviceExtraInformation(information));
    }

    private Progress status(CompletableFuture<Void> done) {
        return replies.status(VotequorumResponses.STATUS, done);
    }

    private Progress track(int flags, long context) {
        return tracking.begin(flags, subscriber -> votequorum.track(listener(context, subscriber)));
    }

    private Progress trackStop() {
        return replies.now(
                tracking.end()
                        ? IpcMessages.ok(VotequorumResponses.STATUS)
                        : IpcMessages.error(VotequorumResponses.STATUS, CorosyncStatus.NOT_EXIST));
    }

    @Override
    public void closed() {
        tracking.end();
    }

    /** Creates a listener that is called on another thread and does its work on the event loop. */
    private VotequorumListener listener(long context, Tracking.Subscriber subscriber) {
        int processId = client.processId();
        return new VotequorumListener() {
            /*
             * The events about nodes' extra information that are held back until the first quorum event has been sent,
             * as in Corosync. Event loop only.
             */
            private final List<ByteBuffer> initialExtras = new ArrayList<>();

            /* Accessed on the event loop only. */
            private boolean initialStateSent;

            /*
             * Whether the client's libvotequorum supports extra information events; null until first checked. Accessed
             * only by this listener's callbacks.
             */
            private @Nullable Boolean newLibrary;

            @Override
            public void extraInformationChanged(int nodeId, byte[] information) {
                if (!usesExtraInformation && !isNewLibrary()) {
                    return;
                }
                ByteBuffer event = VotequorumResponses.extraChanged(context, nodeId, information);
                client.loop().execute(() -> {
                    if (initialStateSent) {
                        subscriber.send(event);
                    } else {
                        initialExtras.add(event);
                    }
                });
            }

            private boolean isNewLibrary() {
                if (newLibrary == null) {
                    newLibrary = hasNewLibrary.test(processId);
                }
                return newLibrary;
            }

            @Override
            public void nodesChanged(RingId ring, List<Integer> members) {
                client.loop().execute(() -> subscriber.send(VotequorumResponses.nodes(context, ring, members)));
            }

            @Override
            public void quorumChanged(boolean quorate, List<NodeVotes> nodes) {
                client.loop().execute(() -> {
                    subscriber.send(VotequorumResponses.quorum(context, quorate, nodes));
                    initialExtras.forEach(subscriber::send);
                    initialExtras.clear();
                    initialStateSent = true;
                    subscriber.initialStateSent();
                });
            }

            @Override
            public void expectedVotesChanged(long expectedVotes) {
                client.loop().execute(() -> subscriber.send(VotequorumResponses.expectedVotes(context, expectedVotes)));
            }
        };
    }
}
