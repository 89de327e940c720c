package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.service.ServiceContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Looks up the members of groups. A satellite that knows only its own groups queries its parent for the others; see
 * {@link MemberFeed}. The response arrives in the order of the ring's messages, so it is as current as the satellite's
 * own groups. Use it on the event loop only.
 */
final class GroupQueries {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** The callers that wait for one response. */
    private static final class Query {
        final List<Consumer<SortedMap<GroupName, List<GroupMember>>>> callers = new ArrayList<>();
        boolean isSent;
    }

    private final GroupTable groups;
    private final Map<GroupName, Query> pending = new LinkedHashMap<>();

    /** The lists of the response that is arriving. */
    private final SortedMap<GroupName, List<GroupMember>> response = new TreeMap<>();

    private boolean knowsAllGroups = true;

    GroupQueries(GroupTable groups) {
        this.groups = groups;
    }

    /**
     * Passes the members of a group, or of {@link MemberLists#ALL_GROUPS}, to a caller. If that needs the parent, it
     * happens some time after the next call of {@link #send}.
     */
    void lookUp(GroupName name, Consumer<SortedMap<GroupName, List<GroupMember>>> caller) {
        if (knowsAllGroups || hasLocalMember(name)) {
            caller.accept(known(name));
        } else {
            pending.computeIfAbsent(name, _ -> new Query()).callers.add(caller);
        }
    }

    private boolean hasLocalMember(GroupName name) {
        Group group = name.equals(MemberLists.ALL_GROUPS) ? null : groups.find(name);
        return group != null && !group.sessions().isEmpty();
    }

    private SortedMap<GroupName, List<GroupMember>> known(GroupName name) {
        SortedMap<GroupName, List<GroupMember>> snapshot = new TreeMap<>();
        Group named = groups.find(name);
        if (name.equals(MemberLists.ALL_GROUPS)) {
            groups.forEach(group -> snapshot.put(group.name(), group.members().list()));
        } else if (named != null) {
            snapshot.put(name, named.members().list());
        }
        return snapshot;
    }

    /** Sends the new queries to the parent, as far as it accepts them now. */
    void send(ServiceContext ring) {
        if (!pending.isEmpty()) {
            new LinkedHashMap<>(pending)
                    .forEach((name, query) ->
                            query.isSent = query.isSent || ring.multicast(MemberLists.query(name), EMPTY));
        }
    }

    void listReceived(ByteBuffer list) {
        MemberLists.forEach(list, response.computeIfAbsent(CpgMessages.group(list), _ -> new ArrayList<>())::add);
    }

    void responseEnded(GroupName queried) {
        Query query = pending.remove(queried);
        if (query != null) {
            response.replaceAll((group, members) -> List.copyOf(members));
            query.callers.forEach(caller -> caller.accept(new TreeMap<>(response)));
        }
        response.clear();
    }

    /**
     * Records whether this node has the members of all groups, after a ring change. A satellite that loses its parent
     * forms a ring of its own, so that ends the wait for a response that will never come.
     */
    void setKnowsAllGroups(boolean knowsAll) {
        knowsAllGroups = knowsAll;
        if (knowsAll) {
            pending.forEach((name, query) -> query.callers.forEach(caller -> caller.accept(known(name))));
            pending.clear();
            response.clear();
        }
    }
}
