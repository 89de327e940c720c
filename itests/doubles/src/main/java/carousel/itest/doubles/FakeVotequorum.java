package carousel.itest.doubles;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.NodeVotes.DeviceFlags;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumDevice;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.QuorumTrack;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.quorum.VotequorumInfo.Flag;
import carousel.api.quorum.VotequorumListener;
import carousel.api.totem.RingId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Node 1 of two with a vote each: does as it is told, and writes it down. */
public class FakeVotequorum implements Votequorum, Quorum {
    public final List<String> log = new ArrayList<>();
    public final List<QuorumListener> listeners = new CopyOnWriteArrayList<>();
    public final List<VotequorumListener> voteListeners = new CopyOnWriteArrayList<>();
    public QuorumState state = new QuorumState(true, true, new RingId(1, 0x2cc), List.of(1, 2));
    public Set<Flag> flags = EnumSet.of(Flag.QUORATE);
    public DeviceFlags device = DeviceFlags.NONE;
    public long totalVotes = 2;
    public String deviceName = "Qdevice";
    private byte[] extraInformation = {};

    /** What the next orders end with. */
    public CompletableFuture<Void> result = CompletableFuture.allOf();

    /** Has the next orders refused. */
    public void failWith(CorosyncStatus status) {
        result = CompletableFuture.failedFuture(new CorosyncException(status, "No."));
    }

    /** Writes down an order. */
    protected CompletableFuture<Void> recordCall(String what) {
        log.add(what);
        return result;
    }

    @Override
    public QuorumState state() {
        return state;
    }

    @Override
    public QuorumTrack track(QuorumListener listener) {
        listeners.add(listener);
        listener.quorumChanged(state);
        return () -> listeners.remove(listener);
    }

    @Override
    public CompletableFuture<VotequorumInfo> info(int nodeId) {
        NodeVotes node = new NodeVotes(nodeId == 0 ? 1 : nodeId, NodeVotes.State.MEMBER, 1, 2, device);
        return CompletableFuture.completedFuture(
                new VotequorumInfo(node, 2, totalVotes, 2, flags, device.registered() ? 1 : 0, deviceName));
    }

    @Override
    public CompletableFuture<List<NodeVotes>> nodes() {
        return result.thenApply(done -> List.of());
    }

    @Override
    public CompletableFuture<Void> setExpectedVotes(long votes) {
        return recordCall("expected " + votes);
    }

    @Override
    public CompletableFuture<Void> setVotes(int nodeId, long votes) {
        return recordCall("votes " + Integer.toUnsignedString(nodeId) + " " + votes);
    }

    @Override
    public CompletableFuture<Void> cancelWaitForAll() {
        return recordCall("cancel");
    }

    @Override
    public QuorumDevice device() {
        return new QuorumDevice() {
            @Override
            public CompletableFuture<Void> register(String name) {
                return recordCall("register " + name);
            }

            @Override
            public CompletableFuture<Void> unregister(String name) {
                return recordCall("unregister " + name);
            }

            @Override
            public CompletableFuture<Void> rename(String oldName, String newName) {
                return recordCall("rename " + oldName + " " + newName);
            }

            @Override
            public CompletableFuture<Void> poll(String name, boolean castVote, RingId ring) {
                return recordCall("poll " + name + " " + castVote + " " + ring);
            }

            @Override
            public CompletableFuture<Void> masterWins(String name, boolean wins) {
                return recordCall("master wins " + name + " " + wins);
            }
        };
    }

    @Override
    public CompletableFuture<byte[]> extraInformation(int nodeId) {
        return CompletableFuture.completedFuture(extraInformation);
    }

    @Override
    public CompletableFuture<Void> setExtraInformation(byte[] information) {
        extraInformation = information;
        return result;
    }

    @Override
    public QuorumTrack track(VotequorumListener listener) {
        voteListeners.add(listener);
        return () -> voteListeners.remove(listener);
    }
}
