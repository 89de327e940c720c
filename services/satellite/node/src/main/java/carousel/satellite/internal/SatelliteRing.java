package carousel.satellite.internal;

import carousel.api.loop.EventLoop;
import carousel.api.service.RequestHeader;
import carousel.api.totem.ConfigurationChange;
import carousel.api.totem.MessageGroup;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import carousel.api.totem.Totem;
import carousel.api.totem.TotemListener;
import carousel.api.totem.TotemSettings;
import carousel.satellite.link.Frame;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * The ring as a satellite sees it. With a parent, its members are the parent's, and messages of the cpg service go to it and come from it in their order; without
 * one the satellite is a ring of one. What other services say stays on this node, and what a synchronisation wants to hear of the other members is answered
 * here: they have compared their groups already when the parent tells.
 */
final class SatelliteRing implements Totem {
    /** The number of a barrier among the messages of a synchronisation (totem-wire 12.1). */
    private static final int BARRIER = 0;

    private final int nodeId;
    private final EventLoop loop;
    private final TotemListener listener;
    private final ParentLink parent;
    private final OwnProcesses processes = new OwnProcesses();

    private RingId ring = RingId.NONE;
    private List<Integer> members = List.of();
    private boolean running;

    /** What is to be delivered by this node to itself. */
    private final Queue<Runnable> loopback = new ArrayDeque<>();

    private boolean turnScheduled;
    private boolean stepsWanted;

    /** Whether all is known that the members compared; until then no barrier is passed. */
    private boolean complete;

    private final Queue<Runnable> barriers = new ArrayDeque<>();
    /** Whether the services are up to date with the ring. */
    private boolean synchronised;
    /** What came from the parent in the meantime. */
    private final Queue<Frame> deferredFrames = new ArrayDeque<>();

    /** Messages of the cpg service that went to the parent and have not come back in the order of the ring. */
    private final UnreturnedMessages unreturned = new UnreturnedMessages();

    /** Whether a parent has been told the processes, and has yet to tell the ring. */
    private boolean isAwaitingParentRing;

    private boolean wasRejected;
    private long sent;
    private long delivered;

    SatelliteRing(int nodeId, EventLoop loop, TotemListener listener, ParentLink parent) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.listener = listener;
        this.parent = parent;
    }

    // ---- from the node

    @Override
    public void start() {
        running = true;
        parent.attach(this);
        formSingleNodeRing();
    }

    @Override
    public void received(ByteBuffer datagram) {
        throw new IllegalStateException("A satellite has no links.");
    }

    @Override
    public void received(int senderNodeId, ByteBuffer datagram) {
        received(datagram);
    }

    @Override
    public boolean multicastAs(int senderNodeId, MessageGroup group, ByteBuffer header, ByteBuffer payload) {
        throw new UnsupportedOperationException("A satellite speaks for itself alone.");
    }

    @Override
    public boolean multicast(MessageGroup group, ByteBuffer header, ByteBuffer payload) {
        if (!running) {
            return false;
        }
        boolean isForGroups =
                group == MessageGroup.EXECUTIVE && RequestHeader.service(RequestHeader.id(header)) == OwnProcesses.CPG;
        if (isForGroups && OwnProcesses.isList(header)) {
            return true;
        }
        if (isForGroups && (isAwaitingParentRing || (parent.isConnected() && !parent.isWritable()))) {
            wasRejected = true;
            return false;
        }
        sent++;
        ByteBuffer message = copy(header, payload);
        if (isForGroups) {
            processes.record(message);
        }
        if (isForGroups && parent.isConnected()) {
            unreturned.add(message);
            parent.send(new Frame.Multicast(message));
        } else if (isForGroups && !deferredFrames.isEmpty()) { // what was said before a parent was lost goes first
            unreturned.add(message);
            deferredFrames.add(new Frame.Delivered(nodeId, message));
            schedule();
        } else if (group == MessageGroup.SYNC) {
            replyForAllMembers(message);
        } else {
            loopBack(() -> listener.delivered(group, nodeId, view(message)));
        }
        return true;
    }

    /** Each member says in a synchronisation what this node says. */
    private void replyForAllMembers(ByteBuffer message) {
        List<Integer> senders = members;
        Runnable replies =
                () -> senders.forEach(member -> listener.delivered(MessageGroup.SYNC, member, view(message)));
        if (RequestHeader.id(message) == BARRIER && !complete) {
            barriers.add(replies);
        } else {
            loopBack(replies);
        }
    }

    private static ByteBuffer copy(ByteBuffer header, ByteBuffer payload) {
        return ByteBuffer.allocate(header.remaining() + payload.remaining())
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(header.duplicate())
                .put(payload.duplicate())
                .flip();
    }

    private static ByteBuffer view(ByteBuffer message) {
        return message.asReadOnlyBuffer().order(ByteOrder.LITTLE_ENDIAN);
    }

    @Override
    public void wantTokenSteps(boolean wanted) {
        stepsWanted = wanted;
        if (wanted) {
            schedule();
        }
    }

    private void loopBack(Runnable delivery) {
        loopback.add(delivery);
        schedule();
    }

    private void schedule() {
        if (!turnScheduled && running) {
            turnScheduled = true;
            loop.execute(this::turn);
        }
    }

    private void turn() {
        turnScheduled = false;
        deliverLoopback();
        if (running && stepsWanted) {
            listener.tokenSent();
        }
        if (stepsWanted || !loopback.isEmpty()) {
            schedule();
        }
        while (running && !isCatchingUp() && !deferredFrames.isEmpty()) {
            handle(deferredFrames.remove());
        }
        notifyIfWritable();
    }

    private void deliverLoopback() {
        for (Runnable next = loopback.poll(); next != null && running; next = loopback.poll()) {
            delivered++;
            next.run();
        }
    }

    private void notifyIfWritable() {
        if (wasRejected
                && running
                && synchronised
                && !isAwaitingParentRing
                && (!parent.isConnected() || parent.isWritable())) {
            wasRejected = false;
            listener.sendQueueAvailable();
        }
    }

    @Override
    public void synchronised() {
        synchronised = true;
        schedule();
    }

    // ---- from the parent's connection

    /** A parent is there: it is told the processes first, and nothing else until it has told the ring. */
    void parentConnected() {
        isAwaitingParentRing = true;
        processes.joins().forEach(join -> parent.send(new Frame.Multicast(join)));
        parent.send(new Frame.Ready());
    }

    void parentWritable() {
        schedule();
    }

    void parentDisconnected() {
        isAwaitingParentRing = false;
        deferredFrames.clear();
        if (running) {
            formSingleNodeRing();
            // As in a ring that falls apart: what this node has said it hears, if nobody else does.
            unreturned.forEach(message -> deferredFrames.add(new Frame.Delivered(nodeId, message)));
        } else {
            unreturned.clear();
        }
    }

    private void formSingleNodeRing() {
        change(List.of(nodeId), List.of(nodeId), new RingId(nodeId, ring.sequence() + 1));
        completeRing();
    }

    /** A frame of the kinds that have their place in the order of the ring. */
    void received(Frame frame) {
        if (!running) {
            return;
        }
        if (isCatchingUp() || !deferredFrames.isEmpty()) {
            deferredFrames.add(
                    frame instanceof Frame.Delivered message
                            ? new Frame.Delivered(
                                    message.senderNodeId(), copy(message.message(), ByteBuffer.allocate(0)))
                            : frame);
        } else {
            handle(frame);
        }
    }

    /** Whether the services have all that the members compared, and are about to follow. */
    private boolean isCatchingUp() {
        return complete && !synchronised;
    }

    private void handle(Frame frame) {
        if (frame instanceof Frame.Delivered message) {
            ByteBuffer bytes = message.message();
            if (!OwnProcesses.isForGroups(bytes)) {
                return; // whoever has the join secret could otherwise kill or reload this node
            }
            if (message.senderNodeId() != nodeId || OwnProcesses.isList(bytes) || unreturned.take(bytes)) {
                delivered++;
                listener.delivered(MessageGroup.EXECUTIVE, message.senderNodeId(), bytes);
            }
        } else if (frame instanceof Frame.Ring next) {
            change(next.transitional(), next.members(), next.ring());
        } else if (frame instanceof Frame.RingDone) {
            isAwaitingParentRing = false;
            completeRing();
        }
    }

    private void completeRing() {
        complete = true;
        loopback.addAll(barriers);
        barriers.clear();
        schedule();
    }

    private void change(List<Integer> transitional, List<Integer> newMembers, RingId newRing) {
        deliverLoopback();
        barriers.clear();
        complete = false;
        synchronised = false;
        List<Integer> left = without(members, transitional);
        List<Integer> joined = without(newMembers, transitional);
        members = newMembers;
        ring = newRing;
        listener.configurationChanged(
                new ConfigurationChange(ConfigurationChange.Kind.TRANSITIONAL, newRing, transitional, left, List.of()));
        listener.configurationChanged(
                new ConfigurationChange(ConfigurationChange.Kind.REGULAR, newRing, newMembers, List.of(), joined));
    }

    private static List<Integer> without(List<Integer> nodes, List<Integer> others) {
        return nodes.stream().filter(node -> !others.contains(node)).toList();
    }

    // ---- the rest of a ring

    int nodeId() {
        return nodeId;
    }

    RingId ring() {
        return ring;
    }

    List<Integer> members() {
        return members;
    }

    @Override
    public RingStatus status() {
        return new RingStatus(RingState.OPERATIONAL, ring, members, delivered, sent, delivered, 0, 0, 0, 0);
    }

    @Override
    public Map<RingCounter, Long> statistics() {
        Map<RingCounter, Long> counters = new EnumMap<>(RingCounter.class);
        for (RingCounter counter : RingCounter.values()) {
            counters.put(counter, 0L);
        }
        counters.put(RingCounter.MCAST_TX, sent);
        counters.put(RingCounter.MCAST_RX, delivered);
        return counters;
    }

    @Override
    public void clearStatistics() {
        sent = 0;
        delivered = 0;
    }

    /** A service came that has to hear how things are. */
    @Override
    public void gather() {
        loopBack(() -> {
            if (!parent.isConnected()) {
                formSingleNodeRing();
            } else if (!isAwaitingParentRing) {
                parent.send(new Frame.ResendState());
            }
        });
    }

    @Override
    public void memberGone(int goneNodeId) {
        // the parent hears of it
    }

    @Override
    public void update(TotemSettings settings) {
        // there is no token whose times they could be
    }

    @Override
    public void leave(Runnable done) {
        close();
        done.run();
    }

    @Override
    public void close() {
        running = false;
        parent.close("the satellite stops");
    }
}
