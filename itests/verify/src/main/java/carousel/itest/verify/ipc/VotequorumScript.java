package carousel.itest.verify.ipc;

import carousel.api.ipc.IpcService;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumDevice;
import carousel.api.quorum.QuorumTrack;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.quorum.VotequorumListener;
import carousel.api.totem.RingId;
import carousel.ipc.internal.votequorum.VotequorumIpcService;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.osgi.framework.BundleContext;

/** Replays the recorded results of the votequorum service, including its quorum device calls. */
final class VotequorumScript extends Script implements Votequorum, QuorumDevice {
    private static final String QUORUM = "RES_QUORUM_NOTIFICATION";
    private static final int CURRENT_OR_CHANGES = 3;
    private static final int DEVICE_REGISTERED = 64;
    private static final int DEVICE_ALIVE = 128;
    private static final int DEVICE_CASTS_VOTE = 256;
    private static final int DEVICE_MASTER_WINS = 512;

    private record Tracker(long context, VotequorumListener listener) {}

    private final List<Tracker> trackers = new ArrayList<>();
    private final Set<Message> notified = new HashSet<>();
    private int unread;

    VotequorumScript(Transcript transcript) {
        super(transcript);
    }

    @Override
    IpcService service() {
        return newService(this);
    }

    /** Returns the service. It is not registered, because the stub node never supplies a configuration. */
    static IpcService newService(Votequorum votequorum) {
        BundleContext untouched = (BundleContext) Proxy.newProxyInstance(
                VotequorumScript.class.getClassLoader(),
                new Class<?>[] {BundleContext.class},
                (proxy, method, arguments) -> {
                    throw new IllegalStateException(method + " is not expected during a replay");
                });
        return new VotequorumIpcService(untouched, votequorum, new StubNode(1));
    }

    @Override
    List<String> receivedRequests() {
        return List.of(
                "REQ_GETINFO",
                "REQ_SETEXPECTED",
                "REQ_SETVOTES",
                "REQ_QDEVICE_REGISTER",
                "REQ_QDEVICE_UNREGISTER",
                "REQ_QDEVICE_UPDATE",
                "REQ_QDEVICE_POLL",
                "REQ_QDEVICE_MASTER_WINS");
    }

    @Override
    public CompletableFuture<VotequorumInfo> info(int nodeId) {
        recordArgument("node", nodeId);
        return outcome(answer -> {
            int flags = answer.integer("flags");
            EnumSet<VotequorumInfo.Flag> known = EnumSet.noneOf(VotequorumInfo.Flag.class);
            for (VotequorumInfo.Flag flag : VotequorumInfo.Flag.values()) {
                if ((flags & flag.number()) != 0) {
                    known.add(flag);
                }
            }
            NodeVotes node = new NodeVotes(
                    answer.integer("node"),
                    state(answer.integer("state")),
                    answer.number("votes"),
                    answer.number("expected"),
                    new NodeVotes.DeviceFlags(
                            (flags & DEVICE_REGISTERED) != 0,
                            (flags & DEVICE_ALIVE) != 0,
                            (flags & DEVICE_CASTS_VOTE) != 0,
                            (flags & DEVICE_MASTER_WINS) != 0));
            return new VotequorumInfo(
                    node,
                    answer.number("highest"),
                    answer.number("total"),
                    answer.number("quorum"),
                    known,
                    answer.number("deviceVotes"),
                    answer.text("device"));
        });
    }

    private static NodeVotes.State state(int number) {
        for (NodeVotes.State state : NodeVotes.State.values()) {
            if (state.number() == number) {
                return state;
            }
        }
        throw new IllegalArgumentException("Unknown node state " + number + ".");
    }

    @Override
    public CompletableFuture<List<NodeVotes>> nodes() {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<Void> setExpectedVotes(long expectedVotes) {
        recordArgument("votes", expectedVotes);
        return done();
    }

    @Override
    public CompletableFuture<Void> setVotes(int nodeId, long votes) {
        recordArgument("node", nodeId);
        recordArgument("votes", votes);
        return done();
    }

    @Override
    public CompletableFuture<Void> cancelWaitForAll() {
        return done();
    }

    @Override
    public QuorumDevice device() {
        return this;
    }

    @Override
    public CompletableFuture<Void> register(String name) {
        recordArgument("name", name);
        return done();
    }

    @Override
    public CompletableFuture<Void> unregister(String name) {
        recordArgument("name", name);
        return done();
    }

    @Override
    public CompletableFuture<Void> rename(String oldName, String newName) {
        recordArgument("name", oldName);
        recordArgument("newName", newName);
        return done();
    }

    @Override
    public CompletableFuture<Void> poll(String name, boolean castVote, RingId ring) {
        recordArgument("name", name);
        recordArgument("set", castVote ? 1 : 0);
        recordArgument("ringNode", ring.representative());
        recordArgument("ring", ring.sequence());
        return done();
    }

    @Override
    public CompletableFuture<Void> masterWins(String name, boolean wins) {
        recordArgument("name", name);
        recordArgument("set", wins ? 1 : 0);
        return done();
    }

    /** The current state is sent immediately. The recording shows when the client read it. */
    @Override
    public QuorumTrack track(VotequorumListener listener) {
        MessageFields requestFields = request().fields();
        Tracker tracker = new Tracker(requestFields.number("context"), listener);
        if ((requestFields.integer("flags") & CURRENT_OR_CHANGES) == 0) {
            listener.quorumChanged(false, List.of());
        } else {
            boolean isNotified = false;
            for (Message event :
                    transcript.after(request(), message -> isFor(tracker, message) && !notified.contains(message))) {
                notified.add(event);
                notifyListener(tracker, event);
                if (event.name().equals(QUORUM)) {
                    isNotified = true;
                    break;
                }
            }
            if (!isNotified) {
                unread++;
                listener.quorumChanged(true, List.of());
            }
        }
        trackers.add(tracker);
        return () -> trackers.remove(tracker);
    }

    private static boolean isFor(Tracker tracker, Message message) {
        return message.is("event") && message.fields().number("context") == tracker.context;
    }

    @Override
    int unreadEvents() {
        return unread;
    }

    @Override
    void event(Message event) {
        if (notified.add(event)) {
            List.copyOf(trackers).stream()
                    .filter(tracker -> isFor(tracker, event))
                    .forEach(tracker -> notifyListener(tracker, event));
        }
    }

    private static void notifyListener(Tracker tracker, Message event) {
        MessageFields fields = event.fields();
        switch (event.name()) {
            case "RES_NODELIST_NOTIFICATION" ->
                tracker.listener.nodesChanged(
                        new RingId(fields.integer("ringNode"), fields.number("ring")), fields.integers("nodes"));
            case QUORUM -> {
                List<Integer> pairs = fields.integers("nodes");
                List<NodeVotes> nodes = new ArrayList<>();
                for (int i = 0; i < pairs.size(); i += 2) {
                    nodes.add(new NodeVotes(pairs.get(i), state(pairs.get(i + 1)), 1, 1, NodeVotes.DeviceFlags.NONE));
                }
                tracker.listener.quorumChanged(fields.number("quorate") == 1, nodes);
            }
            default -> tracker.listener.expectedVotesChanged(fields.number("votes"));
        }
    }
}
