package carousel.service.cpg.internal;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import carousel.common.log.LogLimiter;
import carousel.service.cpg.internal.CpgMessages.GroupProcess;
import carousel.service.cpg.internal.limit.Candidates;
import carousel.service.cpg.internal.limit.MembershipLimits;
import carousel.service.cpg.internal.limit.Notice;
import carousel.service.cpg.internal.limit.Reservations;
import carousel.service.cpg.internal.members.ListedMembers;
import carousel.text.Printable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps each group within the arrays of Corosync and libcpg, unless the configuration names it as large (services
 * reference 2.5). Use it on the event loop only.
 *
 * <ul>
 *   <li>The ring node that sends a join marks it if its own configuration limits the group. All nodes ignore a marked
 *       join that is delivered to a full group, so they decide alike even while their configurations differ.
 *   <li>A Corosync daemon applies every join. In a ring with one, a node first reserves a place.
 *   <li>When rings merge, the nodes select the members that fit before they send their join lists.
 * </ul>
 *
 * <p>It also sends no join that exceeds the cluster's {@link MembershipLimits}. The sender alone decides that.
 */
final class GroupLimit {
    private static final Logger LOG = SubsystemLog.of("CPG");
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);
    private static final int JOIN_ID = RequestHeader.id(CpgMessages.SERVICE_ID, CpgMessages.PROCJOIN);

    /** A group without members, so that nodes without this rule drop the notices. */
    private static final GroupName NOTICE_GROUP = GroupName.of("carousel limit");

    private static final String OTHER_REASON = " If the group is not full, the cluster has reached its limit of "
            + MembershipLimits.MAX_GROUPS + " groups or " + MembershipLimits.MAX_MEMBERSHIPS
            + " memberships; see the parent's log.";

    /** The other places of an internal group are kept for the nodes' own services, which are never rejected. */
    static final int MAX_OBSERVERS = Cpg.MAX_GROUP_MEMBERS / 2;

    /** The state of the reservation for the join at the head of the sender's priority queue. */
    private enum Request {
        NONE,
        SENT,
        GRANTED,
        DENIED
    }

    private final CpgService service;
    private final GroupTable groups;
    private final Sender sender;
    private final Reservations reservations = new Reservations();
    private final Candidates candidates = new Candidates();
    private final LogLimiter warnings = LogLimiter.every(Duration.ofSeconds(10));

    private boolean ringHasDaemon;
    private Request request = Request.NONE;
    private @Nullable Notice requested;

    GroupLimit(CpgService service, GroupTable groups, Sender sender) {
        this.service = service;
        this.groups = groups;
        this.sender = sender;
    }

    /** Forgets the pending reservation when the node starts, or when its join is discarded. */
    void reset() {
        request = Request.NONE;
    }

    /** Begins a synchronisation. */
    void ringChanging() {
        candidates.clear();
    }

    void ringActivated(boolean hasDaemon) {
        ringHasDaemon = hasDaemon;
        reservations.clear();
        candidates.clear();
    }

    // ---- the rule

    private static int limitOf(GroupName group) {
        return InternalGroup.named(group).isPresent() ? MAX_OBSERVERS : Cpg.MAX_GROUP_MEMBERS;
    }

    /** Returns whether a member counts toward the limit. */
    private boolean counts(GroupName group, GroupMember member) {
        return !(Participants.isServiceProcessId(member.processId())
                && service.isRingNode(member.nodeId())
                && InternalGroup.named(group).isPresent());
    }

    private boolean isLimited(ServiceContext ring, GroupName group, GroupMember member) {
        return counts(group, member) && ring.isGroupLimited(group.toString());
    }

    private int freePlaces(GroupName name) {
        Group group = groups.find(name);
        List<GroupMember> members = group == null ? List.of() : group.members().list();
        return limitOf(name) - (group != null && group.isInternal() ? counted(name, members) : members).size();
    }

    private List<GroupMember> counted(GroupName group, List<GroupMember> members) {
        List<GroupMember> counted = new ArrayList<>();
        for (GroupMember member : members) {
            if (counts(group, member)) {
                counted.add(member);
            }
        }
        return counted;
    }

    // ---- sending

    /** Sends a message of this node or of a satellite. Returns false if the ring's send queue is full. */
    boolean send(ServiceContext ring, int nodeId, ByteBuffer message) {
        if (needsReservation(ring, nodeId, message)
                || checkCluster(nodeId, message).isPresent()) {
            // The priority queue keeps the join ahead of a satellite's later messages. It also delays a rejection until
            // the caller has recorded the join.
            sender.sendFirst(nodeId, CpgMessages.copyOfJoin(message, false));
            service.wake();
            return true;
        }
        return multicast(ring, nodeId, message);
    }

    /** Sends the head of the priority queue. Returns false if the call must be repeated with the same message. */
    boolean sendQueued(ServiceContext ring, int nodeId, ByteBuffer message) {
        Optional<String> excess = request == Request.NONE ? checkCluster(nodeId, message) : Optional.empty();
        if (excess.isPresent()) {
            reject(CpgMessages.group(message), joiner(nodeId, message), excess.get());
            return true;
        }
        if (request == Request.NONE && needsReservation(ring, nodeId, message)) {
            Notice notice = new Notice(
                    Notice.Kind.RESERVATION, CpgMessages.group(message), 0, List.of(joiner(nodeId, message)));
            if (sendNotices(ring, Notice.encode(List.of(notice)).getFirst())) {
                requested = notice;
                request = Request.SENT;
            }
            return false;
        }
        boolean isDone = switch (request) {
            case NONE, GRANTED -> multicast(ring, nodeId, message);
            case SENT -> false;
            case DENIED -> true;
        };
        if (isDone) {
            request = Request.NONE;
        }
        return isDone;
    }

    /** Returns why the cluster has no place for the sender of a join. Returns nothing for any other message. */
    private Optional<String> checkCluster(int nodeId, ByteBuffer message) {
        if (RequestHeader.id(message) != JOIN_ID) {
            return Optional.empty();
        }
        GroupName group = CpgMessages.group(message);
        GroupMember member = joiner(nodeId, message);
        return counts(group, member) && !groups.isMember(group, member)
                ? MembershipLimits.checkCluster(groups.find(group) == null, groups.size(), groups.memberships())
                : Optional.empty();
    }

    private boolean needsReservation(ServiceContext ring, int nodeId, ByteBuffer message) {
        if (!ringHasDaemon || RequestHeader.id(message) != JOIN_ID) {
            return false;
        }
        GroupName group = CpgMessages.group(message);
        GroupMember member = joiner(nodeId, message);
        return isLimited(ring, group, member) && !groups.isMember(group, member);
    }

    private boolean multicast(ServiceContext ring, int nodeId, ByteBuffer message) {
        ByteBuffer sent = RequestHeader.id(message) == JOIN_ID
                ? CpgMessages.copyOfJoin(message, isLimited(ring, CpgMessages.group(message), joiner(nodeId, message)))
                : message;
        return nodeId == ring.nodeId() ? ring.multicast(sent, EMPTY) : ring.multicastAs(nodeId, sent, EMPTY);
    }

    private static GroupMember joiner(int nodeId, ByteBuffer join) {
        return new GroupMember(nodeId, CpgMessages.processId(CpgMessages.PROCJOIN, join));
    }

    /** Sends a result of {@link Notice#encode}. Returns false if the ring's send queue is full. */
    static boolean sendNotices(ServiceContext ring, ByteBuffer payload) {
        ByteBuffer header = CpgMessages.newMcastHeader();
        CpgMessages.putMcast(header, NOTICE_GROUP, new GroupMember(ring.nodeId(), 0), payload.remaining());
        return ring.multicast(header, payload);
    }

    // ---- receiving

    /** Returns true for a notice or a rejected join, which neither the groups nor the satellites may receive. */
    boolean consume(int function, int senderNodeId, ByteBuffer message) {
        if (function == CpgMessages.PROCJOIN) {
            return CpgMessages.isLimitedJoin(message)
                    && !admit(CpgMessages.group(message), joiner(senderNodeId, message));
        }
        // A client never has process id 0.
        if (function != CpgMessages.MCAST
                || CpgMessages.processId(function, message) != 0
                || !service.isRingNode(senderNodeId)
                || !CpgMessages.group(message).equals(NOTICE_GROUP)) {
            return false;
        }
        int at = message.position() + CpgMessages.MCAST_HEADER;
        for (Notice notice : Notice.decode(message.slice(at, message.limit() - at))) {
            if (notice.kind() == Notice.Kind.CANDIDATES) {
                candidates.add(senderNodeId, notice);
            } else if (notice.members().size() == 1) {
                reserve(senderNodeId, notice);
            }
        }
        return true;
    }

    private boolean admit(GroupName group, GroupMember member) {
        reservations.release(group, member);
        if (groups.isMember(group, member) || freePlaces(group) > 0) {
            return true;
        }
        expel(group, member, groupIsFull(group));
        return false;
    }

    private void reserve(int senderNodeId, Notice notice) {
        GroupName group = notice.group();
        GroupMember member = notice.members().getFirst();
        boolean isGranted = groups.isMember(group, member)
                || reservations.tryReserve(senderNodeId, group, member, freePlaces(group));
        if (senderNodeId == service.nodeId() && request == Request.SENT && notice.equals(requested)) {
            request = isGranted ? Request.GRANTED : Request.DENIED;
            if (!isGranted) {
                reject(group, member, groupIsFull(group));
            }
            service.wake();
        }
    }

    /** Handles a parent's rejection of a member on this satellite. It does not name the limit. */
    void expel(GroupName group, GroupMember member) {
        expel(group, member, groupIsFull(group) + OTHER_REASON);
    }

    /** Rejects a member, and sends its leave for the nodes that have applied its join. */
    private void expel(GroupName group, GroupMember member, String explanation) {
        if (member.nodeId() == service.nodeId() || service.relay().serves(member.nodeId())) {
            // A satellite repeats its parent's leave, and recognises its own copy by the different reason.
            Reason reason = member.nodeId() == service.nodeId() ? Reason.LEAVE : Reason.PROCDOWN;
            sender.sendFirst(
                    member.nodeId(), CpgMessages.process(CpgMessages.PROCLEAVE, group, member.processId(), reason));
            reject(group, member, explanation);
            service.wake();
        }
    }

    private static String groupIsFull(GroupName group) {
        return "Group " + Printable.of(group.toString())
                + " is full, because Corosync and libcpg support only "
                + Cpg.MAX_GROUP_MEMBERS + " members"
                + (limitOf(group) == MAX_OBSERVERS ? ", and " + MAX_OBSERVERS + " places are kept for services" : "")
                + ". To allow more, add the group to totem.large_groups on all ring nodes, and reload.";
    }

    /** Notifies a process of this node or of its satellites that it is not in the group. */
    private void reject(GroupName group, GroupMember member, String reason) {
        ServiceContext ring = service.context();
        if (ring != null && warnings.tryAcquire(ring.loop().nanoTime())) {
            LOG.warn("Rejected member {}. {}{}", member, reason, warnings.takeSuffix());
        }
        if (member.nodeId() == service.nodeId()) {
            service.reject(group, member.processId(), reason);
        } else {
            service.relay().reject(member.nodeId(), new GroupProcess(member.processId(), group));
        }
    }

    // ---- merging

    /**
     * Returns this node's candidates for the limited groups, and records them.
     *
     * @param processes the processes of this node and its satellites, by node id
     */
    List<Notice> nominate(ServiceContext ring, Map<Integer, List<GroupProcess>> processes) {
        List<Notice> notices = new ArrayList<>();
        for (Map.Entry<GroupName, List<GroupMember>> entry : byGroup(processes).entrySet()) {
            GroupName name = entry.getKey();
            Group group = groups.find(name);
            List<GroupMember> members = counted(name, entry.getValue());
            if (group != null && !members.isEmpty() && ring.isGroupLimited(name.toString())) {
                Notice notice = new Notice(
                        Notice.Kind.CANDIDATES,
                        name,
                        group.members().list().size(),
                        members.subList(0, Math.min(members.size(), Cpg.MAX_GROUP_MEMBERS)));
                notices.add(notice);
                candidates.add(ring.nodeId(), notice);
            }
        }
        return notices;
    }

    private static Map<GroupName, List<GroupMember>> byGroup(Map<Integer, List<GroupProcess>> processes) {
        Map<GroupName, List<GroupMember>> byGroup = new TreeMap<>();
        for (Map.Entry<Integer, List<GroupProcess>> node : processes.entrySet()) {
            for (GroupProcess process : node.getValue()) {
                List<GroupMember> members = byGroup.get(process.group());
                if (members == null) {
                    members = new ArrayList<>();
                    byGroup.put(process.group(), members);
                }
                members.add(new GroupMember(node.getKey(), process.processId()));
            }
        }
        return byGroup;
    }

    /**
     * Rejects the processes that do not fit into the merged groups, and removes them from {@code processes}.
     *
     * @param nominated the result of {@link #nominate} for these processes
     * @param listed the join lists that have arrived, among them those of the nodes that nominate no candidates
     * @param leaves receives the leave of each rejected process, with its node id
     */
    void trim(
            List<Notice> nominated,
            Map<Integer, List<GroupProcess>> processes,
            Map<GroupName, ListedMembers> listed,
            BiConsumer<Integer, ByteBuffer> leaves) {
        Map<GroupName, Set<GroupMember>> selected = new HashMap<>();
        for (Notice notice : nominated) {
            GroupName group = notice.group();
            List<GroupMember> fixed = counted(
                    group, listed.getOrDefault(group, new ListedMembers()).list());
            selected.put(group, candidates.select(group, fixed, limitOf(group)));
        }
        for (Map.Entry<Integer, List<GroupProcess>> node : processes.entrySet()) {
            List<GroupProcess> kept = new ArrayList<>();
            for (GroupProcess process : node.getValue()) {
                GroupMember member = new GroupMember(node.getKey(), process.processId());
                Set<GroupMember> staying = selected.get(process.group());
                if (staying == null || staying.contains(member) || !counts(process.group(), member)) {
                    kept.add(process);
                } else {
                    leaves.accept(
                            member.nodeId(),
                            CpgMessages.process(
                                    CpgMessages.PROCLEAVE, process.group(), process.processId(), Reason.PROCDOWN));
                    reject(process.group(), member, groupIsFull(process.group()));
                }
            }
            node.setValue(kept);
        }
    }
}
