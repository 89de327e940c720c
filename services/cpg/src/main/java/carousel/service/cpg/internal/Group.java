package carousel.service.cpg.internal;

import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.InternalGroup;
import carousel.api.cpg.InternalGroupChange;
import carousel.api.cpg.InternalGroupListener;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One group: its members on all nodes, and its local sessions. Use it on the event loop only. */
final class Group {
    private final GroupName name;
    private final String text;
    private final Members members = new Members();
    private final List<Session> sessions = new ArrayList<>();
    private final Map<GroupMember, Assembly> assemblies = new HashMap<>();
    private long changes;
    private List<Integer> satellites = List.of();
    private long satellitesVersion = -1;

    /**
     * Tracks which members are services of a node. Null unless this is an internal group, one that those services use.
     */
    private final @Nullable ParticipantView view;

    Group(GroupName name, Participants participants) {
        this.name = name;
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
            assemblies.remove(changed.member());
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
            assemblies.clear();
        }
    }

    @Nullable
    Assembly assembly(GroupMember sender) {
        return assemblies.get(sender);
    }

    /**
     * Starts reassembling a fragmented message, and drops any incomplete message of the same sender. A total length of
     * 0 means that the sender has aborted its message; the result is then null.
     */
    @Nullable
    Assembly startAssembly(GroupMember sender, int totalLength, long startedAt) {
        if (totalLength == 0) {
            assemblies.remove(sender);
            return null;
        }
        Assembly assembly = new Assembly(totalLength, startedAt);
        assemblies.put(sender, assembly);
        return assembly;
    }

    void dropAssembly(GroupMember sender) {
        assemblies.remove(sender);
    }

    /**
     * Drops all partly reassembled messages. In a group that the nodes' own services use, drops only the messages of
     * services if {@code cause} is a service, and otherwise only those of clients.
     */
    void dropAssemblies(GroupMember cause) {
        ParticipantView internal = view;
        assemblies
                .keySet()
                .removeIf(sender -> internal == null || internal.includes(cause) == internal.includes(sender));
    }

    /** Returns the sender of the largest unfinished message. There must be one. */
    GroupMember largestAssemblySender() {
        return Collections.max(assemblies.entrySet(), Comparator.comparingInt(entry -> entry.getValue().length))
                .getKey();
    }

    long assembledBytes() {
        long sum = 0;
        for (Assembly assembly : assemblies.values()) {
            sum += assembly.length;
        }
        return sum;
    }

    /** A message being reassembled. Memory grows with the received fragments, not with the announced length. */
    static final class Assembly {
        private final int totalLength;
        private final long startedAt;
        private final List<byte[]> fragments = new ArrayList<>();
        private int length;

        private Assembly(int totalLength, long startedAt) {
            this.totalLength = totalLength;
            this.startedAt = startedAt;
        }

        long startedAt() {
            return startedAt;
        }

        /** Adds a fragment. Returns false if the message would exceed its announced length. */
        boolean add(ByteBuffer fragment) {
            if (fragment.remaining() > totalLength - length) {
                return false;
            }
            byte[] bytes = new byte[fragment.remaining()];
            fragment.get(fragment.position(), bytes);
            fragments.add(bytes);
            length += bytes.length;
            return true;
        }

        /** Returns the complete message, or null if data is missing. */
        byte @Nullable [] whole() {
            if (length != totalLength) {
                return null;
            }
            byte[] whole = new byte[totalLength];
            int at = 0;
            for (byte[] fragment : fragments) {
                System.arraycopy(fragment, 0, whole, at, fragment.length);
                at += fragment.length;
            }
            return whole;
        }
    }
}
