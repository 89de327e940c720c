package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.internal.cpg.RelayListener;
import carousel.service.cpg.internal.MemberLists.Kind;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a parent's satellites informed of the members of groups. A satellite receives only the joins and leaves of the
 * groups to which it has subscribed, and queries the others; see {@link GroupQueries}. Use it on the event loop
 * only.
 *
 * <p>A subscription begins when a process of the satellite sends a join. It lasts at least until the leaves of all its
 * processes have been delivered. It then ends when the group is empty, so that the satellite keeps no outdated members.
 */
final class MemberFeed {
    /** A set of satellites that returns the same list until it changes, which lets the listener share one buffer. */
    private static final class Recipients {
        private final Set<Integer> ids = new TreeSet<>();
        private @Nullable List<Integer> list;

        boolean add(int nodeId) {
            return changedIf(ids.add(nodeId));
        }

        void remove(int nodeId) {
            changedIf(ids.remove(nodeId));
        }

        private boolean changedIf(boolean hasChanged) {
            list = hasChanged ? null : list;
            return hasChanged;
        }

        List<Integer> list() {
            if (list == null) {
                list = List.copyOf(ids);
            }
            return list;
        }
    }

    /** The satellites that have subscribed to one group. */
    private static final class Subscribers {
        final Recipients all = new Recipients();

        /** The subscribers that get {@link #earlierMembers} with the group's next change, all in one shared buffer. */
        final Recipients uninformed = new Recipients();

        /** The group's members before its next change. Valid only while there are uninformed subscribers. */
        List<GroupMember> earlierMembers = List.of();
    }

    private final GroupTable groups;
    private final Map<GroupName, Subscribers> byGroup = new HashMap<>();

    /** For each subscription of a satellite, the number of its joins whose leaves have not been delivered. */
    private final Map<Integer, Map<GroupName, Integer>> bySatellite = new TreeMap<>();

    MemberFeed(GroupTable groups) {
        this.groups = groups;
    }

    /** Adds a satellite, and subscribes it to the groups of its processes. It needs {@link #sendState} next. */
    void add(int nodeId, Collection<CpgMessages.GroupProcess> processes) {
        Map<GroupName, Integer> uses = new HashMap<>();
        for (CpgMessages.GroupProcess process : processes) {
            uses.merge(process.group(), 1, Integer::sum);
            subscribers(process.group()).all.add(nodeId);
        }
        bySatellite.put(nodeId, uses);
    }

    void remove(int nodeId) {
        Map<GroupName, Integer> uses = bySatellite.remove(nodeId);
        if (uses != null) {
            uses.keySet().forEach(group -> unsubscribe(nodeId, group));
        }
    }

    private Subscribers subscribers(GroupName group) {
        return byGroup.computeIfAbsent(group, _ -> new Subscribers());
    }

    private void unsubscribe(int nodeId, GroupName group) {
        Subscribers subscribers = subscribers(group);
        subscribers.all.remove(nodeId);
        subscribers.uninformed.remove(nodeId);
        if (subscribers.all.ids.isEmpty()) {
            byGroup.remove(group);
        }
    }

    /** Subscribes a satellite to a group, at least until a matching call of {@link #release}. */
    void retain(int nodeId, GroupName group) {
        Map<GroupName, Integer> uses = bySatellite.get(nodeId);
        if (uses != null) {
            uses.merge(group, 1, Integer::sum);
            Subscribers subscribers = subscribers(group);
            if (subscribers.all.add(nodeId)) {
                subscribers.uninformed.add(nodeId);
                subscribers.earlierMembers = members(group);
            }
        }
    }

    void release(int nodeId, GroupName group) {
        Map<GroupName, Integer> uses = bySatellite.get(nodeId);
        if (uses != null) {
            uses.merge(group, -1, Integer::sum);
        }
    }

    /** Ends the released subscriptions to a group if it is empty. Call it after its last change has been forwarded. */
    void prune(GroupName group) {
        Subscribers subscribers = byGroup.get(group);
        if (subscribers != null && members(group).isEmpty()) {
            for (int nodeId : subscribers.all.list()) {
                Map<GroupName, Integer> uses = bySatellite.get(nodeId);
                if (uses != null && uses.remove(group, 0)) {
                    unsubscribe(nodeId, group);
                }
            }
        }
    }

    private List<GroupMember> members(GroupName name) {
        Group group = groups.find(name);
        return group == null ? List.of() : group.members().list();
    }

    /** Forwards a delivered join or leave. */
    void forward(RelayListener listener, int senderNodeId, ByteBuffer change) {
        GroupName group = CpgMessages.group(change);
        Subscribers subscribers = byGroup.get(group);
        if (subscribers != null) {
            send(listener, subscribers.uninformed.list(), Kind.SUBSCRIBED, group, subscribers.earlierMembers);
            markInformed(subscribers);
            listener.delivered(subscribers.all.list(), senderNodeId, change);
        }
        // A late leave from a previous parent can end a subscription while the satellite still waits for its own leave.
        if (bySatellite.containsKey(senderNodeId)
                && (subscribers == null || !subscribers.all.ids.contains(senderNodeId))) {
            listener.delivered(List.of(senderNodeId), senderNodeId, change);
        }
    }

    private static void markInformed(Subscribers subscribers) {
        subscribers.uninformed.list().forEach(subscribers.uninformed::remove);
        subscribers.earlierMembers = List.of();
    }

    /** Sends all satellites the members of their groups, during a ring change. */
    void sendStates(RelayListener listener) {
        if (!bySatellite.isEmpty()) {
            sendSubscriptionsOnly(listener, List.copyOf(bySatellite.keySet()));
        }
        byGroup.forEach((group, subscribers) -> {
            markInformed(subscribers);
            send(listener, subscribers.all.list(), Kind.STATE, group, members(group));
        });
        List.copyOf(byGroup.keySet()).forEach(this::prune);
    }

    /** Sends one satellite the members of its groups, during a ring change. */
    void sendState(RelayListener listener, int nodeId) {
        List<Integer> recipient = List.of(nodeId);
        sendSubscriptionsOnly(listener, recipient);
        bySatellite
                .getOrDefault(nodeId, Map.of())
                .keySet()
                .forEach(group -> send(listener, recipient, Kind.STATE, group, members(group)));
    }

    /** Responds to a satellite's query for one group, or for {@link MemberLists#ALL_GROUPS}. */
    void respond(RelayListener listener, int nodeId, GroupName queried) {
        List<Integer> recipient = List.of(nodeId);
        if (queried.equals(MemberLists.ALL_GROUPS)) {
            groups.forEach(group -> send(
                    listener,
                    recipient,
                    Kind.RESPONSE,
                    group.name(),
                    group.members().list()));
        } else {
            send(listener, recipient, Kind.RESPONSE, queried, members(queried));
        }
        listener.delivered(recipient, MemberLists.SENDER, MemberLists.signal(Kind.END_OF_RESPONSE, queried));
    }

    private static void sendSubscriptionsOnly(RelayListener listener, List<Integer> recipients) {
        listener.delivered(
                recipients, MemberLists.SENDER, MemberLists.signal(Kind.SUBSCRIPTIONS_ONLY, MemberLists.ALL_GROUPS));
    }

    private static void send(
            RelayListener listener, List<Integer> recipients, Kind kind, GroupName group, List<GroupMember> members) {
        if (!recipients.isEmpty()) {
            MemberLists.of(kind, group, members)
                    .forEach(list -> listener.delivered(recipients, MemberLists.SENDER, list));
        }
    }
}
