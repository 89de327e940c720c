package carousel.service.cpg.internal;

import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The part of cpg in a synchronisation: every node sends the list of nodes it lost and the list of its processes; at the end
 * the groups are brought in line with them (services reference 2.4). On the loop only.
 */
final class MembershipSync {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final CpgService service;
    private final GroupTable groups;
    private final Relay relay;

    /** Members of the ring at the last activation. */
    private List<Integer> activated = List.of();

    /** The ring at the last activation. */
    private RingId activatedRing = RingId.NONE;

    private List<Integer> members = List.of();
    private RingId ring = RingId.NONE;
    /** Those of {@link #activated} that did not come along at some change since. */
    private final TreeSet<Integer> left = new TreeSet<>();

    private final Map<GroupName, ListedMembers> joinLists = new TreeMap<>();
    /** The nodes whose down list of this round declares reserved process ids. */
    private final Set<Integer> reserving = new TreeSet<>();

    private boolean downListSent;
    /** Lists of processes that are still to be sent, this node's and its satellites'. */
    private final Queue<JoinList> unsent = new ArrayDeque<>();

    /** A list and the node in whose name it goes out. */
    private record JoinList(int nodeId, ByteBuffer message) {}

    MembershipSync(CpgService service, GroupTable groups, Relay relay) {
        this.service = service;
        this.groups = groups;
        this.relay = relay;
    }

    /** Members of the ring whose synchronisation was complete last. */
    List<Integer> ringMembers() {
        return activated;
    }

    /** That ring. */
    RingId ring() {
        return activatedRing;
    }

    /** The service came into a node: nothing is known of others. */
    void reset() {
        activated = List.of();
        left.clear();
        abort();
    }

    void init(List<Integer> transitional, List<Integer> newMembers, RingId newRing) {
        abort();
        members = newMembers;
        ring = newRing;
        // Also those that a round without end lost: they are gone, even if they came back with the next ring.
        activated.stream().filter(node -> !transitional.contains(node)).forEach(left::add);
    }

    /** Sends the two lists; false when the ring wants to be asked again. */
    boolean process(ServiceContext context) {
        if (!downListSent) {
            downListSent = context.multicast(
                    CpgMessages.withReservedProcessIds(CpgMessages.downList(activated.size(), left)), EMPTY);
            if (!downListSent) {
                return false;
            }
            List<CpgMessages.GroupProcess> own = new ArrayList<>();
            groups.forEach(group -> group.sessions()
                    .forEach(session -> own.add(new CpgMessages.GroupProcess(session.processId(), session.name()))));
            unsent.clear();
            enqueue(service.nodeId(), own);
            relay.listed().forEach(this::enqueue);
        }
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

    private void enqueue(int node, List<CpgMessages.GroupProcess> processes) {
        CpgMessages.joinLists(processes).forEach(list -> unsent.add(new JoinList(node, list)));
    }

    /** Reads only the flag: about lost nodes each node acts on its own view (totem-protocol 13). */
    void downListReceived(int node, ByteBuffer message) {
        if (CpgMessages.reservesProcessIds(message)) {
            reserving.add(node);
        }
    }

    void joinListReceived(int node, ByteBuffer message) {
        if (node == MemberLists.SENDER) {
            MemberLists.forEach(message, listedIn(CpgMessages.group(message))::add);
            return;
        }
        for (int i = 0; i < CpgMessages.joinListEntries(message); i++) {
            CpgMessages.GroupProcess process = CpgMessages.joinListEntry(message, i);
            listedIn(process.group()).add(new GroupMember(node, process.processId()));
        }
    }

    private ListedMembers listedIn(GroupName group) {
        return joinLists.computeIfAbsent(group, unused -> new ListedMembers());
    }

    void abort() {
        joinLists.clear();
        reserving.clear();
        downListSent = false;
    }

    /** Everybody has sent theirs. */
    void activate() {
        ServiceContext context = service.context();
        // A satellite does not get the real lists of the ring. Its parent has already filtered what it receives.
        List<Integer> classified = members.contains(service.nodeId()) ? members : List.of();
        groups.participants()
                .ringActivated(classified, reserving, node -> context == null ? Set.of() : context.servicesOf(node));
        groups.forEach(this::dropLostNodes);
        groups.forEach(this::dropUnlistedProcesses);
        joinLists.forEach(this::addListedProcesses);
        groups.forEach(Group::reclassifyParticipants);
        groups.forEach(groups::removeIfEmpty);
        activated = members;
        activatedRing = ring;
        left.clear();
        groups.forEach(group -> group.sessions().forEach(this::notifyRing));
        service.ringTrackers().forEach(tracker -> tracker.notifyListener(activatedRing, activated));
        abort();
    }

    /** Tells a session of the ring that is (services reference 2.4). */
    void notifyRing(Session session) {
        RingId now = activatedRing;
        List<Integer> nodes = activated;
        session.mailbox.post(0, () -> session.listener.ringChanged(now, nodes));
    }

    /** A satellite is no member of any ring: whether it is still there, the lists tell. */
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
        for (GroupMember member : group.members().list()) {
            if (member.nodeId() != service.nodeId() && !listed.contains(member)) {
                group.members().remove(member);
                group.announce(List.of(new Changed(member, Reason.PROCDOWN)), List.of());
            }
        }
    }

    private void addListedProcesses(GroupName name, ListedMembers listed) {
        Group group = groups.getOrCreate(name);
        List<GroupMember> joined = listed.list().stream()
                .filter(member ->
                        member.nodeId() != service.nodeId() && !group.members().contains(member))
                .toList();
        if (!joined.isEmpty()) {
            group.members().addAll(joined);
            group.announce(List.of(), List.copyOf(CpgService.changes(joined, Reason.NODEUP)));
        }
    }
}
