package carousel.ipc.internal.votequorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.ipc.IpcSession.Progress;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.quorum.VotequorumListener;
import carousel.api.totem.RingId;
import carousel.ipc.internal.message.FakeClient;
import carousel.ipc.internal.message.Recording;
import carousel.ipc.internal.message.Tracking;
import carousel.itest.doubles.FakeVotequorum;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a votequorum session (ipc-wire 11) with recorded requests and a service that records its calls. */
class VotequorumIpcSessionTest {
    private static final RingId RING = new RingId(1, 14);
    private static final String RECORDING = "events-votequorum-two-nodes";

    private final RecordingVotequorum votequorum = new RecordingVotequorum();
    private final FakeClient client = new FakeClient();
    private boolean hasNewLibrary;
    private final VotequorumIpcSession session =
            new VotequorumIpcSession(votequorum, client, processId -> hasNewLibrary);

    /** Also records queries. */
    private static final class RecordingVotequorum extends FakeVotequorum {
        RecordingVotequorum() {
            device = new NodeVotes.DeviceFlags(true, true, false, false);
            deviceName = "dev";
        }

        @Override
        public CompletableFuture<VotequorumInfo> info(int nodeId) {
            return recordCall("info " + nodeId).thenCompose(asked -> super.info(nodeId));
        }

        void notifyExtra(int nodeId, byte... information) {
            List.copyOf(voteListeners).forEach(listener -> listener.extraInformationChanged(nodeId, information));
        }

        void notifyListeners() {
            for (VotequorumListener listener : List.copyOf(voteListeners)) {
                listener.nodesChanged(RING, List.of(1, 2));
                listener.quorumChanged(true, List.of());
            }
        }
    }

    private Progress sendRequest(ByteBuffer request) {
        return session.request(request.getInt(0), request);
    }

    private Progress track(int flags, long context) {
        return sendRequest(FakeClient.request(VotequorumRequests.TRACK, 32)
                .putLong(16, context)
                .putInt(24, flags));
    }

    @Test
    void sendsExtraInformationAfterTheFirstQuorumEventAndAtEachChange() {
        hasNewLibrary = true;
        track(2, 77);
        votequorum.notifyExtra(1, (byte) 5);
        votequorum.notifyListeners();
        votequorum.notifyExtra(2, (byte) 8, (byte) 9);
        client.runLoop();
        ByteBuffer expected = FakeClient.request(7, 50)
                .putInt(16, 1)
                .putLong(24, 77)
                .putInt(32, 2)
                .putInt(40, 2)
                .put(48, new byte[] {8, 9});
        assertEquals(expected, client.last());
        assertEquals(List.of("5 1", "3 1", "7 1", "0 1", "7 1"), client.taken());
    }

    @Test
    void withholdsExtraInformationEventsUntilAClientShowsThatItKnowsThem() {
        track(2, 77);
        votequorum.notifyListeners();
        votequorum.notifyExtra(2, (byte) 8);
        client.runLoop();
        assertEquals(List.of("5 1", "3 1", "0 1"), client.taken());
        sendRequest(FakeClient.request(VotequorumRequests.GET_EXTRA, 24));
        votequorum.notifyExtra(2, (byte) 9);
        client.runLoop();
        assertEquals(List.of("6 1", "7 1"), client.taken());
    }

    @Test
    void recognisesTheOldLibraryInAMemoryMap(@TempDir Path directory) throws Exception {
        Path map = directory.resolve("maps");
        assertFalse(ClientLibrary.knowsExtraInformation(map), "an unreadable map");
        String line = "7f00-7f01 r-xp 00002000 08:01 42  /usr/lib/libvotequorum.so.";
        assertFalse(ClientLibrary.knowsExtraInformation(Files.writeString(map, line + "8.0.0 (deleted)\n")));
        assertTrue(ClientLibrary.knowsExtraInformation(Files.writeString(map, line + "8.1.0\n")));
    }

    @Test
    void parsesRecordedRequests() throws Exception {
        for (String kind : List.of(
                "REQ_GETINFO",
                "REQ_SETEXPECTED",
                "REQ_SETVOTES",
                "REQ_QDEVICE_REGISTER",
                "REQ_QDEVICE_UPDATE",
                "REQ_QDEVICE_POLL",
                "REQ_QDEVICE_MASTER_WINS",
                "REQ_QDEVICE_UNREGISTER")) {
            sendRequest(Recording.messages(RECORDING, kind).get(0));
        }
        assertEquals(
                List.of(
                        "info 0",
                        "expected 1",
                        "votes 1 1",
                        "register dev",
                        "rename dev dev2",
                        "poll dev true 1.e",
                        "master wins dev true",
                        "unregister dev"),
                votequorum.log);
        assertEquals(List.of("1 1", "0 1", "0 1", "0 1", "0 1", "0 1", "0 1", "0 1"), client.taken());
    }

    @Test
    void informationCarriesTheFlagsOfNodeAndDevice() {
        sendRequest(FakeClient.request(VotequorumRequests.INFORMATION, 24).putInt(16, 2));
        ByteBuffer response = client.last();
        assertEquals(320, response.limit());
        assertEquals(2, response.getInt(24));
        assertEquals(2 + 64 + 128, response.getInt(52));
        assertEquals('d', response.get(60));
    }

    @Test
    void respondsWithStatusOfFailure() {
        votequorum.result = CompletableFuture.failedFuture(
                new CorosyncException(CorosyncStatus.NAME_NOT_FOUND, "There is no such node."));
        sendRequest(FakeClient.request(VotequorumRequests.SET_VOTES, 24));
        sendRequest(FakeClient.request(VotequorumRequests.INFORMATION, 24));
        assertEquals(320, client.last().limit());
        assertEquals(List.of("0 17", "1 17"), client.taken());
    }

    @Test
    void sendsLateResultOnLoop() {
        votequorum.result = new CompletableFuture<>();
        assertEquals(Progress.RESPONSE_PENDING, sendRequest(FakeClient.request(VotequorumRequests.REGISTER, 272)));
        votequorum.result.complete(null);
        assertEquals(List.of(), client.taken());
        client.runLoop();
        assertEquals(List.of("0 1"), client.taken());
    }

    @Test
    void includesTrackContextInEvents() {
        assertEquals(Progress.RESPONSE_PENDING, track(Tracking.CHANGES, 0xabcdefL));
        votequorum.notifyListeners();
        client.runLoop();
        assertEquals(0xabcdefL, client.messages().get(0).getLong(24));
        assertEquals(0xabcdefL, client.messages().get(1).getLong(32));
        assertEquals(List.of("5 1", "3 1", "0 1"), client.taken());
        votequorum.voteListeners.get(0).expectedVotesChanged(3);
        client.runLoop();
        assertEquals(3, client.last().getInt(32));
        assertEquals(List.of("4 1"), client.taken());
    }

    @Test
    void rejectsSecondTrack() {
        track(Tracking.CHANGES, 1);
        votequorum.notifyListeners();
        client.runLoop();
        client.taken();
        assertEquals(Progress.DONE, track(Tracking.CHANGES_ONLY, 2));
        assertEquals(List.of("0 14"), client.taken());
    }

    @Test
    void rejectsTrackStopWithoutTrack() {
        ByteBuffer stop = FakeClient.request(VotequorumRequests.TRACK_STOP, 16);
        sendRequest(stop);
        assertEquals(List.of("0 12"), client.taken());
        track(Tracking.CHANGES_ONLY, 1);
        votequorum.notifyListeners();
        client.runLoop();
        sendRequest(stop);
        assertEquals(List.of("0 1", "0 1"), client.taken());
        assertEquals(List.of(), votequorum.voteListeners);
    }

    @Test
    void extraInformationIsSetAndRead() {
        byte[] information = {1, 2, 3, 4, 5};
        sendRequest(FakeClient.request(VotequorumRequests.SET_EXTRA, 24 + 5)
                .putInt(16, 5)
                .put(20, information));
        sendRequest(FakeClient.request(VotequorumRequests.GET_EXTRA, 24).putInt(16, 2));
        ByteBuffer response = client.last();
        assertEquals(32 + 5, response.limit());
        assertEquals(5, response.getInt(24));
        assertEquals(ByteBuffer.wrap(information), response.slice(28, 5));
        sendRequest(FakeClient.request(VotequorumRequests.INFORMATION, 24));
        assertEquals(1024, client.last().getInt(52) & 1024);
        assertEquals(List.of("0 1", "6 1", "1 1"), client.taken());
    }

    @Test
    void validatesLengthOfExtraInformation() {
        sendRequest(FakeClient.request(VotequorumRequests.SET_EXTRA, 24).putInt(16, 5));
        sendRequest(FakeClient.request(VotequorumRequests.SET_EXTRA, 24 + 4097).putInt(16, 4097));
        sendRequest(FakeClient.request(VotequorumRequests.SET_EXTRA, 24).putInt(16, -1));
        sendRequest(FakeClient.request(VotequorumRequests.SET_EXTRA, 24));
        assertEquals(List.of("0 7", "0 7", "0 7", "0 1"), client.taken());
    }

    @Test
    void sendsNoEventsAfterClose() {
        track(Tracking.CHANGES, 1);
        session.closed();
        assertEquals(List.of(), votequorum.voteListeners);
    }
}
