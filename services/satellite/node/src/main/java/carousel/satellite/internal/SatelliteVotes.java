package carousel.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.loop.EventLoop;
import carousel.api.process.ThreadPools;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumDevice;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.QuorumTrack;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.quorum.VotequorumListener;
import carousel.api.totem.RingId;
import carousel.common.listeners.OrderedListeners;
import carousel.common.log.Futures;
import carousel.satellite.link.Call;
import carousel.satellite.link.Frame;
import carousel.satellite.link.Result;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries the parent for the votes of the ring's nodes. A satellite has no votes and cannot change any. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = Votequorum.class,
        property = "carousel.satellite=true",
        immediate = true)
public final class SatelliteVotes implements Votequorum, QuorumDevice, ParentLink.Listener {
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");
    /** A satellite without a parent sees no votes, and so cannot reach even the smallest quorum. */
    private static final VotequorumInfo WITHOUT_PARENT = new VotequorumInfo(
            new NodeVotes(0, NodeVotes.State.MEMBER, 0, 0, NodeVotes.DeviceFlags.NONE), 0, 0, 1, Set.of(), 0, "");

    private final ParentLink parent;
    private final ParentRequests requests;
    private final OrderedListeners<VotequorumListener> listeners = new OrderedListeners<>(ThreadPools.shared(), LOG);

    /** The parent's latest state. Set on the event loop, read by any thread. */
    private volatile QuorumState state = QuorumState.UNDECIDED;

    /** Whether listeners have got the ring since the last quorum change. Use it on the event loop only. */
    private boolean isRingAnnounced;

    @Activate
    public SatelliteVotes(@Reference EventLoop loop, @Reference SatelliteRingFactory satellite) {
        parent = satellite.parent();
        requests = new ParentRequests(loop, parent);
        parent.addListener(this);
    }

    @Deactivate
    void deactivate() {
        parent.removeListener(this);
    }

    @Override
    public CompletableFuture<VotequorumInfo> info(int nodeId) {
        int own = parent.nodeId();
        boolean isOwn = nodeId == 0 || nodeId == own;
        CompletableFuture<VotequorumInfo> info =
                requests.query(new Call.Votes(isOwn ? 0 : nodeId), Result.Votes.class, Result.Votes::info);
        return isOwn ? requests.orWithoutParent(info, WITHOUT_PARENT).thenApply(all -> withoutVotes(own, all)) : info;
    }

    /** Returns the parent's view of the cluster, with this satellite as a node without votes. */
    private static VotequorumInfo withoutVotes(int nodeId, VotequorumInfo info) {
        NodeVotes own = new NodeVotes(
                nodeId, NodeVotes.State.MEMBER, 0, info.node().expectedVotes(), NodeVotes.DeviceFlags.NONE);
        return new VotequorumInfo(
                own,
                info.highestExpected(),
                info.totalVotes(),
                info.quorum(),
                info.flags(),
                info.deviceVotes(),
                info.deviceName());
    }

    @Override
    public CompletableFuture<List<NodeVotes>> nodes() {
        return requests.query(new Call.Nodes(), Result.Nodes.class, Result.Nodes::nodes);
    }

    @Override
    public void frameReceived(Frame frame) {
        if (frame instanceof Frame.Membership membership) {
            announce(membership.change().ring(), membership.change().members());
            isRingAnnounced = true;
        } else if (frame instanceof Frame.Quorum quorum) {
            state = quorum.state();
            if (!isRingAnnounced) { // a new parent sends no Membership frame until its ring changes
                announce(quorum.state().ring(), quorum.state().members());
            }
            isRingAnnounced = false;
            Futures.whenDone(nodes(), LOG, "Reporting a quorum change", (nodes, failure) -> {
                if (failure == null) {
                    listeners.notifyEach(
                            listener -> listener.quorumChanged(quorum.state().quorate(), nodes));
                }
            });
        }
    }

    /** Reports the ring to listeners. {@code corosync-quorumtool -m} needs one such event for each quorum change. */
    private void announce(RingId ring, List<Integer> members) {
        listeners.notifyEach(listener -> listener.nodesChanged(ring, members));
    }

    @Override
    public void parentDisconnected() {
        state = QuorumState.UNDECIDED;
        announce(RingId.NONE, List.of());
        isRingAnnounced = false;
        listeners.notifyEach(listener -> listener.quorumChanged(false, List.of()));
    }

    @Override
    public QuorumTrack track(VotequorumListener listener) {
        AtomicBoolean closed = new AtomicBoolean();
        Futures.logFailure(
                nodes().exceptionally(failure -> List.of()).thenAccept(nodes -> {
                    if (!closed.get()) {
                        QuorumState now = state;
                        listeners.add(listener, first -> {
                            first.nodesChanged(now.ring(), now.members());
                            first.quorumChanged(now.quorate(), nodes);
                        });
                    }
                }),
                LOG,
                "Adding a votequorum listener");
        return () -> {
            closed.set(true);
            listeners.remove(listener);
        };
    }

    @Override
    public QuorumDevice device() {
        return this;
    }

    private static CompletableFuture<Void> unsupported() {
        return CompletableFuture.failedFuture(new CorosyncException(
                CorosyncStatus.NOT_SUPPORTED,
                "A satellite has no votes and cannot change any. Run the command on a node of the ring."));
    }

    @Override
    public CompletableFuture<Void> setExpectedVotes(long expectedVotes) {
        return unsupported();
    }

    @Override
    public CompletableFuture<Void> setVotes(int nodeId, long votes) {
        return unsupported();
    }

    @Override
    public CompletableFuture<Void> cancelWaitForAll() {
        return unsupported();
    }

    @Override
    public CompletableFuture<Void> register(String name) {
        return unsupported();
    }

    @Override
    public CompletableFuture<Void> unregister(String name) {
        return unsupported();
    }

    @Override
    public CompletableFuture<Void> rename(String oldName, String newName) {
        return unsupported();
    }

    @Override
    public CompletableFuture<Void> poll(String name, boolean castVote, RingId ring) {
        return unsupported();
    }

    @Override
    public CompletableFuture<Void> masterWins(String name, boolean wins) {
        return unsupported();
    }
}
