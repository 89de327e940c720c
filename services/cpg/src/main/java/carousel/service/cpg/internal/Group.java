package carousel.service.cpg.internal;

import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupChange;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.service.cpg.internal.members.Members;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** One group: its members on all nodes, and its local sessions. Use it on the event loop only. */
final class Group {
    private final GroupName name;
    private final String text;
    private final Members members;
    private final List<Session> sessions = new ArrayList<>();
    private final Assemblies assemblies = new Assemblies();
    private long changes;
    private List<Integer> satellites = List.of();
    private long satellitesVersion = -1;

    /**
     * Tracks which members are services of a node. Null unless this is an internal group, one that those services use.
     */
    private final @Nullable ParticipantView view;

    /** @param onGrowth receives each change of the number of members */
    Group(GroupName name, Participants participants, IntConsumer onGrowth) {
        this.name = name;
        members = new Members(onGrowth);
        text = name.toString();
        view = InternalGroup.named(name)
                .map(internal -> new ParticipantView(internal, participants))
                .orElse(null);
    }

    boolean isInternal() {
        return view != null;
    }

    /** Returns whether a local session receives the messages of a sender. */
    boolean reaches(GroupMember sender, Session session) {
        return (view != null && session.isService()) ? view.reachesService(sender) : reachesClients(sender);
    }

    /** Returns whether applications and satellites receive the messages of a sender. */
    boolean reachesClients(GroupMember sender) {
        return view == null || !view.includes(sender);
    }

    GroupName name() {
        return name;
    }

    Members members() {
        return members;
    }

    List<Session> sessions() {
        return sessions;
    }

    /**
     * Returns the number of membership changes that the sender has seen. A change between the fragments of a message
     * aborts the message (services reference 2.1).
     */
    long changes(Session sender) {
        return (view != null && sender.isService()) ? view.changes() : changes;
    }

    boolean hasMemberOn(int nodeId) {
        return members.hasMemberOn(nodeId);
    }

    /**
     * Returns those of the given nodes on which this group has a member. The result is cached until the nodes or the
     * members change.
     *
     * @param nodeChanges how often {@code nodes} has changed so far
     */
    List<Integer> nodesAmong(Collection<Integer> nodes, long nodeChanges) {
        if (satellitesVersion != changes + nodeChanges) { // both counters only grow, so any change shows in the sum
            satellites = nodes.stream().filter(this::hasMemberOn).toList();
            satellitesVersion = changes + nodeChanges;
        }
        return satellites;
    }

    /**
     * Returns the bytes that wait for this group's local listeners, by which the sender is throttled. If the sender is
     * one of the node's own services, only the listeners of services count, so applications cannot slow it down.
     */
    long backlogBytes(Session sender) {
        long sum = 0;
        for (Session session : sessions) {
            if (session.isService() || !sender.isService()) {
                sum += session.mailbox.queuedBytes();
            }
        }
        return sum;
    }

    boolean isEmpty() {
        return members.isEmpty() && sessions.isEmpty();
    }

    /** Notifies the local sessions of a change that has been applied to the members. */
    void announce(List<Changed> left, List<Changed> joined) {
        changes++;
        for (Changed changed : left) {
            assemblies.drop(changed.member());
        }
        GroupChange change = new GroupChange(text, members.list(), left, joined);
        InternalGroupChange internal = view == null ? null : view.apply(change);
        for (Session session : sessions) {
            if (internal != null && session.listener instanceof InternalGroupListener service) {
                session.mailbox.post(0, () -> service.groupChanged(internal));
            } else {
                session.mailbox.post(0, () -> session.listener.membershipChanged(change));
            }
        }
    }

    /**
     * Notifies this node's services if a new ring has changed which members of the group count as services rather than
     * as applications.
     */
    void reclassifyParticipants() {
        if (view == null) {
            return;
        }
        InternalGroupChange change = view.apply(new GroupChange(text, members.list(), List.of(), List.of()));
        for (Session session : sessions) {
            if (change.changesParticipants() && session.listener instanceof InternalGroupListener service) {
                session.mailbox.post(0, () -> service.groupChanged(change));
            }
        }
    }

    /** Stops delivering to a session. Removing the last session also drops all incomplete messages. */
    void removeSession(Session session) {
        sessions.remove(session);
        if (sessions.isEmpty()) {
            assemblies.dropAll();
        }
    }

    Assemblies assemblies() {
        return assemblies;
    }

    /**
     * Releases the content of all partly reassembled messages. In a group that the nodes' own services use, this affects
     * only the messages of services if {@code cause} is a service, and otherwise only those of clients.
     */
    void releaseAssembledContent(GroupMember cause) {
        ParticipantView internal = view;
        assemblies.releaseContent(sender -> internal == null || internal.includes(cause) == internal.includes(sender));
    }

    long assembledBytes() {
        return assemblies.storedBytes();
    }
}
