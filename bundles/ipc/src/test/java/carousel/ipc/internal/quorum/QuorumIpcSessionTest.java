package carousel.ipc.internal.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.ipc.IpcSession.Progress;
import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.QuorumTrack;
import carousel.api.totem.RingId;
import carousel.ipc.internal.message.FakeClient;
import carousel.ipc.internal.message.Recording;
import carousel.ipc.internal.message.Tracking;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests a quorum session (ipc-wire 10) with recorded requests and a fake quorum service. */
class QuorumIpcSessionTest {
    private static final RingId RING = new RingId(1, 32);
    private static final QuorumState QUORATE = new QuorumState(true, true, RING, List.of(1, 2));
    private static final MembershipChange MEMBERS = new MembershipChange(RING, List.of(1, 2), List.of(), List.of());

    private final FakeQuorum quorum = new FakeQuorum();
    private final FakeClient client = new FakeClient();
    private final QuorumIpcSession session = new QuorumIpcSession(quorum, client);

    private static final class FakeQuorum implements Quorum {
        private final List<QuorumListener> listeners = new ArrayList<>();

        QuorumState state = QUORATE;
        CompletableFuture<QuorumState> settled = CompletableFuture.completedFuture(QUORATE);

        @Override
        public QuorumState state() {
            return state;
        }

        @Override
        public CompletableFuture<QuorumState> settledState() {
            return settled;
        }

        @Override
        public QuorumTrack track(QuorumListener listener) {
            listeners.add(listener);
            return () -> listeners.remove(listener);
        }

        void notifyListeners() {
            for (QuorumListener listener : List.copyOf(listeners)) {
                listener.membershipChanged(MEMBERS);
                listener.quorumChanged(QUORATE);
            }
        }
    }

    private Progress sendRequest(ByteBuffer request) {
        return session.request(request.getInt(0), request);
    }

    private Progress track(int flags) {
        return sendRequest(FakeClient.request(QuorumMessages.TRACK, 24).putInt(16, flags));
    }

    @Test
    void respondsAfterARenewalWithTheStateAtThatTime() {
        quorum.settled = new CompletableFuture<>();
        assertEquals(Progress.RESPONSE_PENDING, sendRequest(FakeClient.request(QuorumMessages.QUORATE, 16)));

        quorum.settled.complete(QUORATE);
        quorum.state = QuorumState.UNDECIDED;
        client.runLoop();

        assertEquals(0, client.last().getInt(24));
        assertEquals(List.of("0 1"), client.taken());
    }

    @Test
    void reportsAFailedRenewalEvenIfTheNodeHasRejoinedSince() {
        quorum.settled = new CompletableFuture<>();
        sendRequest(FakeClient.request(QuorumMessages.QUORATE, 16));

        quorum.settled.complete(QuorumState.UNDECIDED);
        client.runLoop();

        assertEquals(0, client.last().getInt(24));
    }

    @Test
    void respondsLikeRecordedDaemon() throws Exception {
        for (ByteBuffer model : Recording.messages("api-quorum-v1", "REQ_MODEL_GETTYPE")) {
            sendRequest(model);
        }
        assertEquals(1, client.last().getInt(24));
        for (ByteBuffer quorate : Recording.messages("api-quorum-v1", "REQ_GETQUORATE")) {
            assertEquals(Progress.DONE, sendRequest(quorate));
        }
        assertEquals(1, client.last().getInt(24));
        assertEquals(List.of("5 1", "0 1"), client.taken());
        sendRequest(Recording.messages("api-quorum-v0", "REQ_GETTYPE").get(0));
        assertEquals(List.of("4 1"), client.taken());
    }

    @Test
    void sendsCurrentStateOnceBeforeResponse() {
        assertEquals(Progress.RESPONSE_PENDING, track(Tracking.CURRENT));
        quorum.notifyListeners();
        client.runLoop();
        assertEquals(List.of("3 1", "1 1"), client.taken());
        assertEquals(List.of(), quorum.listeners, "nobody follows any more");
    }

    @Test
    void modelOneReceivesNodeAndQuorumEvents() {
        sendRequest(FakeClient.request(QuorumMessages.SELECT_MODEL, 24).putInt(16, 1));
        client.taken();
        track(Tracking.CHANGES);
        quorum.notifyListeners();
        client.runLoop();
        assertEquals(List.of("7 1", "6 1", "1 1"), client.taken());
        quorum.notifyListeners();
        client.runLoop();
        assertEquals(List.of("7 1", "6 1"), client.taken());
    }

    @Test
    void sendsAChangeBeforeTheLoopCanDeliverAMessageOfTheNewRing() {
        track(Tracking.CHANGES);
        quorum.notifyListeners();
        client.runLoop();
        client.taken();

        quorum.notifyListeners();

        assertEquals(List.of("3 1"), client.taken());
    }

    @Test
    void changesOnlySkipsCurrentState() {
        track(Tracking.CHANGES_ONLY);
        quorum.notifyListeners();
        client.runLoop();
        assertEquals(List.of("1 1"), client.taken());
        quorum.notifyListeners();
        client.runLoop();
        assertEquals(List.of("3 1"), client.taken());
    }

    @Test
    void rejectsSecondTrackButSendsCurrentState() {
        track(Tracking.CHANGES);
        quorum.notifyListeners();
        client.runLoop();
        client.taken();
        assertEquals(Progress.DONE, track(Tracking.CHANGES_ONLY));
        assertEquals(List.of("1 14"), client.taken());
        track(Tracking.CHANGES);
        quorum.listeners.get(1).quorumChanged(QUORATE);
        client.runLoop();
        assertEquals(List.of("3 1", "1 14"), client.taken());
        assertEquals(1, quorum.listeners.size());
    }

    @Test
    void sendsNoEventsAfterTrackStop() {
        track(Tracking.CHANGES);
        quorum.notifyListeners();
        client.runLoop();
        client.taken();
        QuorumListener late = quorum.listeners.get(0);
        assertEquals(Progress.DONE, sendRequest(FakeClient.request(QuorumMessages.TRACK_STOP, 16)));
        late.quorumChanged(QUORATE);
        client.runLoop();
        assertEquals(List.of("2 1"), client.taken());
        sendRequest(FakeClient.request(QuorumMessages.TRACK_STOP, 16));
        assertEquals(List.of("2 1"), client.taken(), "it is no error not to track");
    }

    @Test
    void rejectsUnknownModel() {
        sendRequest(FakeClient.request(QuorumMessages.SELECT_MODEL, 24).putInt(16, 2));
        assertEquals(List.of("5 7"), client.taken());
        track(Tracking.CURRENT);
        quorum.notifyListeners();
        client.runLoop();
        assertTrue(client.taken().contains("3 1"));
    }

    @Test
    void sendsNoEventsAfterClose() {
        track(Tracking.CHANGES);
        session.closed();
        assertEquals(List.of(), quorum.listeners);
    }
}
