package carousel.service.satellite.internal;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.InternalGroup;
import carousel.api.cpg.InternalGroupChange;
import carousel.api.cpg.InternalGroupListener;
import carousel.api.cpg.JoinRequest;
import carousel.api.loop.EventLoop;
import carousel.service.satellite.internal.RosterMessage.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The group of all parents, in which they keep the roster. On the loop only. */
final class ParentGroup implements InternalGroupListener, AutoCloseable {
    private static final String GROUP = InternalGroup.SATELLITES.groupName();
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    /** Whoever acts on the roster. */
    interface Owner {
        /** The satellites that this node has. */
        Collection<Integer> held();

        /** Whether it gives them away. */
        boolean isDraining();

        /** A message has had its effect on the roster; it may ask this parent to do something. */
        void requestReceived(RosterMessage request);

        /** The roster changed. */
        void changed();
    }

    private final int nodeId;
    private final EventLoop loop;
    private final Roster roster;
    private final Owner owner;
    private final CpgSession session;
    /** What this turn of the loop brings, in order. */
    private final ArrayDeque<RosterMessage> unsent = new ArrayDeque<>();

    ParentGroup(int nodeId, EventLoop loop, Cpg cpg, Roster roster, Owner owner) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.roster = roster;
        this.owner = owner;
        session = cpg.join(JoinRequest.of(GROUP).onLoop(loop), this);
    }

    /** Tells all parents, this one included, of a satellite. */
    void send(Kind kind, int argument, int satellite) {
        RosterMessage last = unsent.peekLast();
        if (last != null && last.kind() == kind && last.argument() == argument) {
            unsent.removeLast();
            unsent.add(last.and(satellite));
        } else {
            send(RosterMessage.of(kind, argument, List.of(satellite)));
        }
    }

    /** Tells all parents, this one included. */
    void send(RosterMessage message) {
        if (unsent.isEmpty()) {
            loop.execute(this::sendQueued);
        }
        unsent.add(message);
    }

    private void sendQueued() {
        for (RosterMessage message = unsent.poll(); message != null; message = unsent.poll()) {
            String text = message.toString();
            var unused = session.multicast(message.bytes()).exceptionally(failure -> {
                LOG.warn("The other parents are not told {}: {}", text, failure.getMessage());
                return null;
            });
        }
    }

    /** Says what this node has, which has to follow whatever it changes without a message. */
    void sendState() {
        send(RosterMessage.of(Kind.STATE, owner.isDraining() ? 1 : 0, owner.held()));
    }

    /** Whoever is new knows nothing, and those who were apart know different things. */
    @Override
    public void groupChanged(InternalGroupChange change) {
        if (!change.concernsParticipants()) {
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
        owner.changed();
    }

    @Override
    public void delivered(GroupMember sender, ByteBuffer bytes) {
        RosterMessage message;
        try {
            message = RosterMessage.read(bytes);
        } catch (IllegalArgumentException e) {
            LOG.warn("Member {} of the group {} sent {}", sender, GROUP, e.getMessage());
            return;
        }
        int parent = sender.nodeId();
        Consumer<Integer> each = switch (message.kind()) {
            case HELD -> satellite -> roster.held(parent, satellite);
            case RELEASED -> satellite -> roster.released(parent, satellite, message.argument());
            case UNABLE -> satellite -> roster.unable(parent, satellite);
            case STATE, MOVE, DRAIN, RESUME, SPREAD -> satellite -> {};
        };
        if (roster.isKnown(
                parent)) { // else it is from a time when they were apart, and the parent's state has it already
            message.satellites().forEach(each);
        }
        switch (message.kind()) {
            case STATE -> roster.state(parent, message.argument() != 0, new TreeSet<>(message.satellites()));
            case DRAIN -> roster.drain(message.argument(), true);
            case RESUME -> roster.drain(message.argument(), false);
            case HELD, RELEASED, UNABLE, MOVE, SPREAD -> {}
        }
        owner.requestReceived(message);
        owner.changed();
    }

    @Override
    public void close() {
        unsent.clear();
        session.close();
    }
}
