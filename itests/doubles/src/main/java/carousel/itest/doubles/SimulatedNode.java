package carousel.itest.doubles;

import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.RingListener;
import carousel.itest.doubles.SimulatedGroup.Ring;
import carousel.itest.doubles.SimulatedSession.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/** A node of a {@link SimulatedGroup}: its position in the ring's order, and its view of all groups. */
final class SimulatedNode {
    static final int NOT_STALLED = -1;

    final int id;
    final List<SimulatedSession> sessions = new ArrayList<>();
    final List<RingListener> ringListeners = new ArrayList<>();
    Ring ring;

    /** The number of the ring's events that this node has received. */
    int deliveredCount;

    /** The length of the ring's order when its links were cut. Later events cannot reach the other side. */
    int stalledAtCount = NOT_STALLED;

    boolean areDatagramsDisabled;
    boolean isSatellite;
    boolean isDown;
    boolean isSendingBlocked;

    /** The members of all groups, on all nodes. */
    private final List<SimulatedSession> view = new ArrayList<>();

    private final Queue<Runnable> ringCalls = new ArrayDeque<>();

    SimulatedNode(int id, Ring ring) {
        this.id = id;
        this.ring = ring;
    }

    boolean isStalled() {
        return stalledAtCount != NOT_STALLED;
    }

    List<SimulatedSession> openSessions() {
        return sessions.stream().filter(SimulatedSession::isOpen).toList();
    }

    List<SimulatedSession> localMembers() {
        return view.stream().filter(member -> member.node.id == id).toList();
    }

    List<SimulatedSession> allMembers() {
        return List.copyOf(view);
    }

    /** Receives all events that the ring has ordered. */
    void catchUp() {
        while (deliveredCount < ring.order().size()) {
            deliver(ring.order().get(deliveredCount++));
        }
    }

    List<GroupName> groupNames() {
        return view.stream().map(member -> member.groupName).distinct().toList();
    }

    /** Returns the members of a group in ascending order. */
    List<SimulatedSession> members(GroupName group) {
        return view.stream()
                .filter(member -> member.groupName.equals(group))
                .sorted(Comparator.comparing(SimulatedSession::self))
                .toList();
    }

    /** Adds the node's pending actions. An action passes any call of the code under test to {@code outsideLock}. */
    void addActions(List<Runnable> possible, Consumer<Runnable> outsideLock) {
        sessions.removeIf(SimulatedSession::isFinished);
        if (!isStalled() && deliveredCount < ring.order().size()) {
            possible.add(() -> deliver(ring.order().get(deliveredCount++)));
        }
        if (!ringCalls.isEmpty()) {
            possible.add(() -> outsideLock.accept(ringCalls.remove()));
        }
        sessions.forEach(session -> session.addActions(possible, outsideLock));
    }

    void deliver(Event event) {
        SimulatedSession sender = event.sender();
        if (event instanceof SimulatedSession.Message message) {
            sessions.stream()
                    .filter(session -> session.groupName.equals(sender.groupName) && view.contains(session))
                    .forEach(session -> session.receive(message));
        } else if (event instanceof SimulatedSession.Leave leave) {
            changeView(List.of(sender), List.of(), leave.reason());
        } else {
            changeView(List.of(), List.of(sender), Reason.JOIN);
            if (sender.node.id == id) {
                sender.joinDelivered();
            }
        }
    }

    /** Reports a new ring: first the members that left, then those that joined, then the ring itself. */
    void enter(Ring next, List<SimulatedSession> joined) {
        ring = next;
        deliveredCount = 0;
        changeView(view.stream().filter(member -> !joined.contains(member)).toList(), List.of(), Reason.NODEDOWN);
        changeView(
                List.of(),
                joined.stream().filter(member -> !view.contains(member)).toList(),
                Reason.NODEUP);
        localMembers().forEach(SimulatedSession::reportRing);
        for (RingListener listener : ringListeners) {
            ringCalls.add(() -> listener.ringChanged(next.id(), next.members()));
        }
    }

    private void changeView(List<SimulatedSession> leaving, List<SimulatedSession> joining, Reason reason) {
        List<SimulatedSession> left = leaving.stream().filter(view::contains).toList();
        view.removeAll(left);
        view.addAll(joining);
        for (SimulatedSession session : sessions) {
            List<Changed> leftGroup = changes(left, session.groupName, reason);
            List<Changed> joinedGroup = changes(joining, session.groupName, reason);
            if ((view.contains(session) || left.contains(session)) && !(leftGroup.isEmpty() && joinedGroup.isEmpty())) {
                session.reportChange(members(session.groupName), leftGroup, joinedGroup);
            }
            session.hasLeft |= left.contains(session);
        }
    }

    private static List<Changed> changes(List<SimulatedSession> members, GroupName group, Reason reason) {
        return members.stream()
                .filter(member -> member.groupName.equals(group))
                .map(SimulatedSession::self)
                .sorted()
                .map(member -> new Changed(member, reason))
                .toList();
    }

    /** Forgets everything except the ring sequence number, which a real node stores on disk. */
    void crash() {
        isDown = true;
        sessions.forEach(SimulatedSession::silence);
        sessions.clear();
        ringListeners.clear();
        ringCalls.clear();
        view.clear();
        ring = new Ring(ring.sequence() + 1, List.of(id), new ArrayList<>());
        deliveredCount = 0;
    }
}
