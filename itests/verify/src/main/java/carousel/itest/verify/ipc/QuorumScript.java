package carousel.itest.verify.ipc;

import carousel.api.ipc.IpcService;
import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.QuorumTrack;
import carousel.api.totem.RingId;
import carousel.ipc.internal.quorum.QuorumIpcService;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Replays the recorded results of the quorum service. */
final class QuorumScript extends Script implements Quorum {
    private static final String NODES = "RES_V1_NODELIST_NOTIFICATION";
    private static final int CURRENT_OR_CHANGES = 3;

    private final List<QuorumListener> listeners = new ArrayList<>();
    private final Set<Message> notified = new HashSet<>();

    QuorumScript(Transcript transcript) {
        super(transcript);
    }

    @Override
    IpcService service() {
        return new QuorumIpcService(this);
    }

    @Override
    List<String> receivedRequests() {
        return List.of();
    }

    @Override
    public QuorumState state() {
        boolean quorate =
                request().name().equals("REQ_GETQUORATE") && response().number("quorate") == 1;
        boolean provided =
                request().name().equals("REQ_GETQUORATE") || response().number("type") == 1;
        return new QuorumState(provided, quorate, RingId.NONE, List.of());
    }

    /** The current state is sent immediately. The recording shows when the client read it. */
    @Override
    public QuorumTrack track(QuorumListener listener) {
        if ((request().fields().integer("flags") & CURRENT_OR_CHANGES) == 0) {
            listener.quorumChanged(QuorumState.UNDECIDED);
        } else {
            for (Message event :
                    transcript.after(request(), message -> message.is("event") && !notified.contains(message))) {
                notified.add(event);
                notifyListener(listener, event);
                if (!event.name().equals(NODES)) {
                    break;
                }
            }
        }
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    void event(Message event) {
        if (notified.add(event)) {
            List.copyOf(listeners).forEach(listener -> notifyListener(listener, event));
        }
    }

    private static void notifyListener(QuorumListener listener, Message event) {
        MessageFields fields = event.fields();
        List<Integer> nodes = fields.integers("nodes");
        switch (event.name()) {
            case NODES -> {
                int members = fields.integer("members");
                int joined = members + fields.integer("joined");
                listener.membershipChanged(new MembershipChange(
                        new RingId(fields.integer("ringNode"), fields.number("ring")),
                        nodes.subList(0, members),
                        nodes.subList(members, joined),
                        nodes.subList(joined, nodes.size())));
            }
            case "RES_NOTIFICATION" ->
                listener.quorumChanged(new QuorumState(
                        true, fields.number("quorate") == 1, new RingId(0, fields.number("ring")), nodes));
            default ->
                listener.quorumChanged(new QuorumState(
                        true,
                        fields.number("quorate") == 1,
                        new RingId(fields.integer("ringNode"), fields.number("ring")),
                        nodes));
        }
    }
}
