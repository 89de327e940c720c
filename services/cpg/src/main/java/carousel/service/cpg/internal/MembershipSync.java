package carousel.service.cpg.internal;

import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import carousel.service.cpg.internal.limit.Notice;
import carousel.service.cpg.internal.members.ListedMembers;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Synchronises the process groups after a ring change. Every node sends the nodes that it lost (down list) and its
 * group members (join lists). When all lists have arrived, {@link #activate} updates the groups to match (services
 * reference 2.4). Use it on the event loop only.
 *
 * <p>The code for a group's members first runs in a failover, because no group exists when the node starts. It uses
 * loops, because the JVM needs about a millisecond to link each lambda.
 */
final class MembershipSync {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** The token visits after which a down list is no longer awaited, because its node's cpg service may have stopped. */
    private static final int MAX_WAITS = 100;

    /** The token visits that a daemon gets for its join list, which follows its down list only if it has members. */
    private static final int DAEMON_WAITS = 5;

    /** The token visits without a join list after which the other parents are taken to have sent all of theirs. */
    private static final int QUIET_WAITS = 5;

    /** The next step of {@link #process}. */
    private enum Step {
        COLLECT,
        ANNOUNCE,
        YIELD,
        SELECT,
        LIST
    }

    private final CpgService service;
    private final GroupTable groups;
    private final SatelliteRelay relay;
    private final GroupQueries queries;

    /** The members of the last ring whose synchronisation completed. */
    private List<Integer> activated = List.of();

    /** The last ring whose synchronisation completed. */
    private RingId activatedRing = RingId.NONE;

    private List<Integer> members = List.of();
    private RingId ring = RingId.NONE;
    /** The nodes of {@link #activated} that have left the ring since the last completed synchronisation. */
    private final TreeSet<Integer> left = new TreeSet<>();

    private final Map<GroupName, ListedMembers> joinLists = new TreeMap<>();
    /** The nodes that declared in this synchronisation that they reserve process ids for their own services. */
    private final Set<Integer> reserving = new TreeSet<>();
    /** The nodes that declared in this synchronisation that they have no state of a supervisor. */
    private final Set<Integer> stateless = new TreeSet<>();

    /** False if this is a satellite whose parent lists only some groups in this synchronisation. */
    private boolean hasAllGroups = true;

    /** The nodes whose down lists have arrived in this synchronisation. */
    private final Set<Integer> announced = new TreeSet<>();

    private Step step = Step.COLLECT;
    private int waits;
    private int daemonWaits;
    private int quietWaits;
    private boolean hasComeAlone;

    /** The satellites of this node for which a join list has arrived in this synchronisation. */
    private final Set<Integer> listedSatellites = new TreeSet<>();

    /** The group processes of this node and its satellites, by node id. */
    private final Map<Integer, List<CpgMessages.GroupProcess>> processes = new LinkedHashMap<>();

    private List<Notice> nominated = List.of();
    private final Queue<ByteBuffer> unsentNotices = new ArrayDeque<>();

    /** The join lists of this node and its satellites that have not been sent yet. */
    private final Queue<JoinList> unsent = new ArrayDeque<>();

    /** A join list, or the leave of a member that it omits, and the node on whose behalf it is sent. */
    private record JoinList(int nodeId, ByteBuffer message) {}

    MembershipSync(CpgService service, GroupTable groups, SatelliteRelay relay, GroupQueries queries) {
        this.service = service;
        this.groups = groups;
        this.relay = relay;
        this.queries = queries;
    }

    /** Returns the members of the last ring whose synchronisation completed. */
    List<Integer> ringMembers() {
        return activated;
    }

    /** Returns the last ring whose synchronisation completed. */
    RingId ring() {
        return activatedRing;
    }

    /** Returns whether a node is in the newest ring, whose synchronisation may still be running. */
    boolean isMember(int node) {
        return members.contains(node);
    }

    /** Forgets all other nodes when the node starts. */
    void reset() {
        activated = List.of();
        left.clear();
        abort();
    }

    void init(List<Integer> transitional, List<Integer> newMembers, RingId newRing) {
        abort();
        service.limit().ringChanging();
        members = newMembers;
        ring = newRing;
        // Do not clear the set: a node that left during an aborted synchronisation counts as lost even if it has
        // rejoined.
        activated.stream().filter(node -> !transitional.contains(node)).forEach(left::add);
        int self = service.nodeId();
        hasComeAlone = members.size() > 1 && members.contains(self) && transitional.equals(List.of(self));
    }

    /** Returns whether this is a ring node that has met other nodes, none of which was in its previous ring. */
    boolean hasComeAlone() {
        return hasComeAlone;
    }

    /**
     * Sends the list of lost nodes (down list) and the lists of group members (join lists). Returns false if the call
     * must be repeated, because the ring's send queue is full or the candidates of other nodes are missing.
     */
    boolean process(ServiceContext context) {
        if (step == Step.COLLECT) {
            collect(context);
            step = Step.ANNOUNCE;
        }
        if (step == Step.ANNOUNCE && announce(context)) {
            step = Step.YIELD;
        }
        if (step == Step.YIELD && yieldSatellites(context)) {
            step = Step.SELECT;
        }
        if (step == Step.SELECT && select(context)) {
            processes.forEach(this::enqueue);
            step = Step.LIST;
        }
        return step == Step.LIST && sendJoinLists(context);
    }

    private void collect(ServiceContext context) {
        List<CpgMessages.GroupProcess> own = new ArrayList<>();
        groups.forEach(group -> {
            for (Session session : group.sessions()) {
                own.add(new CpgMessages.GroupProcess(session.processId(), session.name()));
            }
        });
        processes.put(service.nodeId(), own);
        processes.putAll(relay.listed());
        nominated = service.limit().nominate(context, processes);
        unsentNotices.addAll(Notice.encode(nominated));
    }

    /** Sends the down list last, so that it shows the other nodes that they have all candidates of this node. */
    private boolean announce(ServiceContext context) {
        while (!unsentNotices.isEmpty() && GroupLimit.sendNotices(context, unsentNotices.element())) {
            unsentNotices.remove();
        }
        return unsentNotices.isEmpty()
                && context.multicast(
                        CpgMessages.withFlags(
                                CpgMessages.downList(activated.size(), left), service.mayHaveSupervisorState()),
                        EMPTY);
    }

    /**
     * Waits for the join lists of the other parents, and gives up the satellites that they have taken while this node
     * was outside the ring. Of two nodes, only one that was excluded waits, because each would wait for the other.
     */
    private boolean yieldSatellites(ServiceContext context) {
        boolean wasExcluded = !Collections.disjoint(left, members);
        if (!hasComeAlone || !relay.hasSatellites() || (members.size() == 2 && !wasExcluded)) {
            return true;
        }
        if (awaitsDownList(context) || quietWaits++ < QUIET_WAITS) {
            return false;
        }
        if (!listedSatellites.isEmpty()) {
            processes.keySet().removeAll(listedSatellites);
            relay.surrender(listedSatellites);
        }
        return true;
    }

    /** Returns whether to wait another token visit for a down list, and counts that visit. */
    private boolean awaitsDownList(ServiceContext context) {
        for (int node : members) {
            boolean runsCpg = context.servicesOf(node).contains(CpgMessages.SERVICE_ID);
            if (runsCpg && node != service.nodeId() && !announced.contains(node) && waits < MAX_WAITS) {
                waits++;
                return true;
            }
        }
        return false;
    }

    /** Removes the processes that do not fit into the merged groups. A ring that has only lost nodes does not wait. */
    private boolean select(ServiceContext context) {
        boolean isMerge = !activated.containsAll(members) || !Collections.disjoint(left, members);
        if (!isMerge || nominated.isEmpty()) {
            return true;
        }
        if (awaitsDownList(context)) {
            return false;
        }
        if (hasDaemon() && daemonWaits < DAEMON_WAITS) {
            daemonWaits++;
            return false;
        }
        // The leaves precede the join lists, because a daemon adds the new members before it drops the unlisted ones.
        service.limit().trim(nominated, processes, joinLists, (node, leave) -> unsent.add(new JoinList(node, leave)));
        return true;
    }

    private boolean hasDaemon() {
        return !reserving.containsAll(announced);
    }

    private boolean sendJoinLists(ServiceContext context) {
        for (JoinList list = unsent.peek(); list != null; list = unsent.peek()) {
            boolean isOwn = list.nodeId() == service.nodeId();
            if (!(isOwn
                    ? context.multicast(list.message(), EMPTY)
                    : context.multicastAs(list.nodeId(), list.message(), EMPTY))) {
                return false;
            }
            unsent.remove();
        }
        return true;
    }

    private void enqueue(int node, List<CpgMessages.GroupProcess> listed) {
        CpgMessages.joinLists(listed).forEach(list -> unsent.add(new JoinList(node, list)));
    }

    /**
     * Records what the sender of a down list declares about itself. The lost nodes in the list are ignored, because
     * each node determines them itself (totem-protocol 13).
     */
    void downListReceived(int node, ByteBuffer message) {
        announced.add(node);
        if (CpgMessages.reservesProcessIds(message)) {
            reserving.add(node);
        }
        if (!CpgMessages.mayHaveSupervisorState(message)) {
            stateless.add(node);
        }
    }

    void joinListReceived(int node, ByteBuffer message) {
        if (node == MemberLists.SENDER) {
            parentListReceived(message);
            return;
        }
        quietWaits = 0;
        if (relay.serves(node)) {
            listedSatellites.add(node);
        }
        for (int i = 0; i < CpgMessages.joinListEntries(message); i++) {
            CpgMessages.GroupProcess process = CpgMessages.joinListEntry(message, i);
            listedIn(process.group()).add(new GroupMember(node, process.processId()));
        }
    }

    private void parentListReceived(ByteBuffer list) {
        GroupName name = CpgMessages.group(list);
        switch (MemberLists.kind(list)) {
            case STATE -> MemberLists.forEach(list, listedIn(name)::add);
            case SUBSCRIPTIONS_ONLY -> hasAllGroups = false;
            case SUBSCRIBED -> {
                ListedMembers listed = new ListedMembers();
                MemberLists.forEach(list, listed::add);
                addListedProcesses(name, listed);
            }
            case RESPONSE -> queries.listReceived(list);
            case END_OF_RESPONSE -> queries.responseEnded(name);
            case REJECTED -> MemberLists.forEach(list, member -> service.limit().expel(name, member));
            case MOVED -> groups.forEach(this::dropIfForeign);
        }
    }

    private void dropIfForeign(Group group) {
        if (!group.hasMemberOn(service.nodeId())) {
            group.members().clear();
            groups.removeIfEmpty(group);
        }
    }

    private ListedMembers listedIn(GroupName group) {
        ListedMembers listed = joinLists.get(group);
        if (listed == null) {
            listed = new ListedMembers();
            joinLists.put(group, listed);
        }
        return listed;
    }

    void abort() {
        joinLists.clear();
        reserving.clear();
        stateless.clear();
        hasAllGroups = true;
        announced.clear();
        step = Step.COLLECT;
        waits = 0;
        daemonWaits = 0;
        quietWaits = 0;
        listedSatellites.clear();
        processes.clear();
        nominated = List.of();
        unsentNotices.clear();
        unsent.clear();
    }

    /** Updates the groups after all nodes have sent their lists. */
    void activate() {
        // The down lists of the ring members show which group members are services. A satellite does not receive these
        // lists, and does not need them because its parent filters the messages for it.
        List<Integer> classified = members.contains(service.nodeId()) ? members : List.of();
        groups.participants().ringActivated(classified, reserving);
        groups.participants().setNodesWithoutSupervisorState(ring, stateless);
        service.limit().ringActivated(hasDaemon());
        service.datagrams().ringActivated(members);
        groups.forEach(this::dropLostNodes);
        groups.forEach(this::dropUnlistedProcesses);
        joinLists.forEach(this::addListedProcesses);
        groups.forEach(Group::reclassifyParticipants);
        groups.forEach(groups::removeIfEmpty);
        queries.setKnowsAllGroups(hasAllGroups);
        activated = members;
        activatedRing = ring;
        left.clear();
        groups.forEach(group -> {
            for (Session session : group.sessions()) {
                notifyRing(session);
            }
        });
        service.ringTrackers().forEach(tracker -> tracker.notifyListener(activatedRing, activated));
        abort();
    }

    /** Reports the current ring to a session (services reference 2.4). */
    void notifyRing(Session session) {
        RingId now = activatedRing;
        List<Integer> nodes = activated;
        session.mailbox.post(0, () -> session.listener.ringChanged(now, nodes));
    }

    /**
     * Removes the group members whose node has left the ring. Members on satellites are not removed here, but when they
     * are missing from the member lists that the nodes send during synchronisation.
     */
    private void dropLostNodes(Group group) {
        List<Changed> lost = new ArrayList<>();
        for (GroupMember member : group.members().list()) {
            boolean remote = member.nodeId() != service.nodeId();
            if (remote && left.contains(member.nodeId())) {
                group.members().remove(member);
                lost.add(new Changed(member, Reason.NODEDOWN));
            }
        }
        if (!lost.isEmpty()) {
            group.announce(lost, List.of());
        }
    }

    private void dropUnlistedProcesses(Group group) {
        ListedMembers listed = joinLists.getOrDefault(group.name(), new ListedMembers());
        Set<Integer> ownIds = new HashSet<>(); // A satellite does not receive its own join list.
        for (Session session : group.sessions()) {
            ownIds.add(session.processId());
        }
        for (GroupMember member : group.members().list()) {
            boolean isOwn = member.nodeId() == service.nodeId();
            if (!(isOwn ? ownIds.contains(member.processId()) : listed.contains(member))) {
                group.members().remove(member);
                group.announce(List.of(new Changed(member, Reason.PROCDOWN)), List.of());
            }
        }
    }

    private void addListedProcesses(GroupName name, ListedMembers listed) {
        Group group = groups.getOrCreate(name);
        List<GroupMember> joined = new ArrayList<>();
        for (GroupMember member : listed.list()) {
            if (member.nodeId() != service.nodeId() && !group.members().contains(member)) {
                joined.add(member);
            }
        }
        if (!joined.isEmpty()) {
            group.members().addAll(joined);
            group.announce(List.of(), List.copyOf(CpgService.changes(joined, Reason.NODEUP)));
        }
    }
}
