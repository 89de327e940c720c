package carousel.satellite.internal;

import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.Totem;
import carousel.api.internal.totem.TotemListener;
import carousel.api.loop.EventLoop;
import carousel.api.service.RequestHeader;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import carousel.api.totem.TotemSettings;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkChannel;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Replaces Totem on a satellite, a node outside the ring that is served by a ring member (its parent). While connected,
 * it presents the members of the parent's ring and exchanges cpg messages with the parent in ring order. Without a
 * parent, it acts as a single-node ring.
 *
 * <p>Messages of other services stay on this node. Synchronisation messages are answered locally on behalf of all
 * members, because the real members have already synchronised when the parent reports a ring.
 */
final class SatelliteRing implements Totem {
    /** The id of the barrier message in a synchronisation (totem-wire 12.1). */
    private static final int BARRIER = 0;

    private final int nodeId;
    private final EventLoop loop;
    private final TotemListener listener;
    private final ParentLink parent;
    private final OwnProcesses processes = new OwnProcesses();

    private RingId ring = RingId.NONE;
    private List<Integer> members = List.of();
    private boolean running;

    /** The pending deliveries of this node's own messages. */
    private final Queue<Runnable> loopback = new ArrayDeque<>();

    private boolean turnScheduled;
    private boolean stepsWanted;

    /**
     * Whether the parent has sent the members of all process groups for the current ring. The synchronisation's barrier
     * messages are not delivered until then.
     */
    private boolean complete;

    private final Queue<Runnable> barriers = new ArrayDeque<>();
    /** Whether the services are up to date with the ring. */
    private boolean synchronised;
    /** Frames from the parent that wait until the services are synchronised. */
    private final Queue<Frame> deferredFrames = new ArrayDeque<>();

    /** The cpg messages that were sent to the parent and that the ring has not delivered back to this satellite yet. */
    private final UnreturnedMessages unreturned = new UnreturnedMessages();

    /**
     * Whether this satellite has sent the group joins of its processes to a new parent, and is waiting for that parent
     * to report its ring.
     */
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
        throw new UnsupportedOperationException("A satellite cannot send on behalf of another node.");
    }

    @Override
    public boolean multicast(MessageGroup group, ByteBuffer header, ByteBuffer payload) {
        if (!running) {
            return false;
        }
        boolean isForGroups = group == MessageGroup.EXECUTIVE
                && RequestHeader.service(RequestHeader.id(header)) == CpgWireFormat.SERVICE_ID;
        if (isForGroups && OwnProcesses.isList(header)) {
            return true;
        }
        if (isForGroups && (isAwaitingParentRing || (parent.isConnected() && !parent.isWritable()))) {
            wasRejected = true;
            return false;
        }
        if (isForGroups && RequestHeader.function(RequestHeader.id(header)) == CpgWireFormat.MEMBERS_QUERY) {
            parent.send(new Frame.Multicast(copy(header, payload))); // It is not for the ring, and does not return.
            return true;
        }
        sent++;
        ByteBuffer message = copy(header, payload);
        if (isForGroups) {
            processes.record(message);
        }
        if (isForGroups && parent.isConnected()) {
            unreturned.add(message);
            parent.send(new Frame.Multicast(message));
        } else if (isForGroups && !deferredFrames.isEmpty()) {
            // The parent is lost. Deliver this message locally, after the earlier ones that are still queued.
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

    /** Delivers this node's synchronisation message once per member, as if each member had sent it. */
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

    /**
     * Tells a new parent which groups the local processes have joined. No other cpg message is sent until the parent
     * has reported its ring.
     */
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
            // Deliver locally the messages that the lost parent never returned. A node in a partitioned ring likewise
            // receives its own messages, even if no other node does.
            unreturned.forEach(message -> deferredFrames.add(new Frame.Delivered(nodeId, message)));
        } else {
            unreturned.clear();
        }
    }

    private void formSingleNodeRing() {
        change(List.of(nodeId), List.of(nodeId), new RingId(nodeId, ring.sequence() + 1));
        completeRing();
    }

    /** Handles a frame that is part of the ring's message order. */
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

    /** Returns whether the parent has finished reporting a new ring, but the local services are still synchronising. */
    private boolean isCatchingUp() {
        return complete && !synchronised;
    }

    private void handle(Frame frame) {
        if (frame instanceof Frame.Delivered message) {
            ByteBuffer bytes = message.message();
            if (!OwnProcesses.isForGroups(bytes)) {
                // Ignore messages for services other than cpg. Otherwise any parent could kill this node or make it
                // reload.
                return;
            }
            if (message.senderNodeId() != nodeId || OwnProcesses.isList(bytes) || unreturned.take(bytes)) {
                delivered++;
                listener.delivered(MessageGroup.EXECUTIVE, message.senderNodeId(), bytes);
            } else if (RequestHeader.function(RequestHeader.id(bytes)) == CpgWireFormat.PROCLEAVE) {
                unreturned.expectResends();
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

    // ---- the remaining methods of Totem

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

    /** Repeats the ring change, so that a newly attached service can synchronise. */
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
    public long parentTimeoutMillis() {
        return LinkChannel.IDLE_TIMEOUT_MILLIS;
    }

    @Override
    public void memberGone(int goneNodeId) {
        // the parent's ring detects failed nodes
    }

    @Override
    public void update(TotemSettings settings) {
        // a satellite has no token, so the timeouts do not apply
    }

    @Override
    public void leave(Runnable done) {
        close();
        done.run();
    }

    @Override
    public void close() {
        running = false;
        parent.close("the satellite is stopping");
    }
}
