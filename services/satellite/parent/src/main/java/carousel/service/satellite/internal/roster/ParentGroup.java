package carousel.service.satellite.internal.roster;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupChange;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.api.loop.EventLoop;
import carousel.common.group.RejoiningSession;
import carousel.common.log.Futures;
import carousel.service.satellite.internal.roster.RosterMessage.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The process group through which parents agree on which of them serves each satellite. Event loop only. */
public final class ParentGroup implements InternalGroupListener, AutoCloseable {
    private static final String GROUP = InternalGroup.SATELLITES.groupName();
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    /** The local parent, which connects to and releases satellites as the {@link Roster} assigns them. */
    public interface Owner {
        /** Returns the satellites that are connected to this node. */
        Collection<Integer> held();

        /** Returns whether this node is handing over its satellites and accepting no more. */
        boolean isDraining();

        /**
         * Handles a message after it has been applied to the roster. The message may request an action from this
         * parent.
         */
        void requestReceived(RosterMessage request);

        /** Handles a notice from a parent, which may be this one. */
        default void noticeReceived(int sender, Notice notice) {}

        /** Signals that parents have joined or left. */
        default void parentsChanged(Collection<Integer> left) {}

        /** Signals that the roster has changed. */
        void changed();
    }

    /** A message to which more satellites can be added. */
    private record Unsent(Kind kind, int argument, List<Integer> satellites) {}

    private final int nodeId;
    private final EventLoop loop;
    private final Roster roster;
    private final Owner owner;
    private final RejoiningSession session;
    /** The messages to send at the end of the current event loop iteration, in order. */
    private final ArrayDeque<Unsent> unsent = new ArrayDeque<>();

    public ParentGroup(int nodeId, EventLoop loop, Cpg cpg, Roster roster, Owner owner) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.roster = roster;
        this.owner = owner;
        session = new RejoiningSession(this, RejoiningSession.Scheduler.on(loop), LOG);
        session.join(listener -> cpg.join(JoinRequest.of(GROUP).onLoop(loop), listener));
    }

    /** Sends a message about one satellite. Consecutive messages of the same kind are merged. */
    public void send(Kind kind, int argument, int satellite) {
        Unsent last = unsent.peekLast();
        if (last != null && last.kind() == kind && last.argument() == argument) {
            last.satellites().add(satellite);
        } else {
            send(RosterMessage.of(kind, argument, List.of(satellite)));
        }
    }

    /** Sends a message to all parents, including this one. */
    public void send(RosterMessage message) {
        if (unsent.isEmpty()) {
            loop.execute(this::sendQueued);
        }
        unsent.add(new Unsent(message.kind(), message.argument(), new ArrayList<>(message.satellites())));
    }

    /** Sends a notice to all parents, after the queued messages. */
    public void send(Notice notice) {
        sendQueued();
        multicast(NoticeCodec.encode(notice), "a notice");
    }

    private void sendQueued() {
        for (Unsent next = unsent.poll(); next != null; next = unsent.poll()) {
            RosterMessage message = new RosterMessage(next.kind(), next.argument(), next.satellites());
            multicast(message.bytes(), "the message " + message.kind());
        }
    }

    private void multicast(ByteBuffer bytes, String description) {
        Futures.logFailure(
                session.multicast(bytes).exceptionally(failure -> {
                    LOG.warn("Cannot send {} to the other parents: {}", description, failure.getMessage());
                    return null;
                }),
                LOG,
                "Sending to the other parents");
    }

    /** Sends this node's complete state to all parents. Call it after a change that has no message type of its own. */
    public void sendState() {
        send(RosterMessage.of(Kind.STATE, owner.isDraining() ? 1 : 0, owner.held()));
    }

    /**
     * Starts a state exchange when parents join, because a new parent has no roster and rosters diverge in a partition.
     */
    @Override
    public void groupChanged(InternalGroupChange change) {
        if (!change.changesParticipants()) {
            return;
        }
        List<Integer> present = change.participants().members().stream()
                .map(GroupMember::nodeId)
                .distinct()
                .toList();
        roster.parents(present, change.startsStateExchange());
        if (change.startsStateExchange() && present.contains(nodeId)) {
            sendState();
        }
        owner.parentsChanged(change.participants().left().stream()
                .map(left -> left.member().nodeId())
                .toList());
        owner.changed();
    }

    /**
     * Forgets all parents, because the roster now misses their messages. The connected satellites stay until the state
     * exchange of the next join, unless another parent takes them over.
     */
    @Override
    public void sessionEnded(String reason) {
        LOG.warn("This node lost its membership in the parents' group and will rejoin: {}", reason);
        unsent.clear();
        Set<Integer> left = roster.parents();
        left.remove(nodeId);
        roster.parents(List.of(), false);
        owner.parentsChanged(left);
        owner.changed();
    }

    @Override
    public void delivered(GroupMember sender, ByteBuffer bytes) {
        RosterMessage message = null;
        Notice notice = null;
        try {
            if (NoticeCodec.isNotice(bytes)) {
                notice = NoticeCodec.decode(bytes);
            } else {
                message = RosterMessage.read(bytes);
            }
        } catch (IllegalArgumentException e) {
            LOG.warn("Dropped a malformed message from member {} of the group {}: {}", sender, GROUP, e.getMessage());
        }
        if (message != null) {
            apply(sender.nodeId(), message);
        } else if (notice != null && roster.isParent(sender.nodeId())) {
            owner.noticeReceived(sender.nodeId(), notice);
        }
    }

    private void apply(int parent, RosterMessage message) {
        Consumer<Integer> each = switch (message.kind()) {
            case HELD -> satellite -> roster.held(parent, satellite);
            case RELEASED -> satellite -> roster.released(parent, satellite, message.argument());
            case UNABLE -> satellite -> roster.markUnable(parent, satellite);
            case STATE, MOVE, DRAIN, RESUME, SPREAD -> satellite -> {};
        };
        if (roster.isKnown(parent)) { // an unknown parent will include this in its STATE message
            message.satellites().forEach(each);
        }
        switch (message.kind()) {
            case STATE -> roster.state(parent, message.argument() != 0, new TreeSet<>(message.satellites()));
            case DRAIN -> roster.drain(message.argument(), true);
            case RESUME -> roster.drain(message.argument(), false);
            case HELD, RELEASED, UNABLE, MOVE, SPREAD -> {}
        }
        owner.requestReceived(message);
        if (message.kind() == Kind.STATE && parent == nodeId && roster.isDraining(nodeId) != owner.isDraining()) {
            // A DRAIN or RESUME was delivered while this state was in flight, which has just undone it in all rosters.
            sendState();
        }
        owner.changed();
    }

    @Override
    public void close() {
        unsent.clear();
        session.close();
    }
}
