package carousel.service.cpg.internal;

import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.internal.cpg.GroupRelay;
import carousel.api.internal.cpg.RelayListener;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import carousel.service.cpg.internal.datagram.DatagramRouter;
import carousel.service.cpg.internal.members.MoveMark;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends and receives group messages on behalf of this node's satellites. Use it on the event loop only. */
final class SatelliteRelay implements GroupRelay, DatagramRouter.Satellites {
    /** A message for a service that does not exist, which all members drop (totem-wire 12). */
    private static final ByteBuffer NO_OP_MESSAGE =
            RequestHeader.message(RequestHeader.MAX_SERVICE_ID, 0, RequestHeader.LENGTH);

    /**
     * A group without members. This node sends marker messages to it, and knows from the delivery of a marker that the
     * messages it sent before have been delivered.
     */
    private static final GroupName MARKER_GROUP = GroupName.of("carousel marks");

    /** The maximum number of processes of one satellite in all groups. Every ring node keeps them in memory. */
    static final int MAX_PROCESSES = 100_000;

    private static final class Satellite {
        /** The satellite's processes for which a group join, but no leave, has been sent to the ring. */
        final Set<CpgMessages.GroupProcess> processes = new LinkedHashSet<>();
        /** The satellite's processes whose group joins the ring must deliver before the satellite receives anything. */
        final Set<CpgMessages.GroupProcess> pendingJoins = new HashSet<>();
        /**
         * The number of the marker message that this node sent just before the satellite's group joins. Any group join
         * that is delivered before the marker was sent by a previous parent.
         */
        long marker;

        /** The processes for which the admission has sent a leave, or null once the marker has been delivered. */
        @Nullable
        Set<CpgMessages.GroupProcess> removed;

        /** The processes whose group leaves the satellite has requested and the ring has not delivered yet. */
        final List<CpgMessages.GroupProcess> pendingLeaves = new ArrayList<>();
        /**
         * The number of the marker message sent after re-adding a process that was wrongly removed from its group, or
         * 0. The satellite's new messages are held back until the marker is delivered, to keep their order.
         */
        long rejoinMarker;

        final SentMessages sent = new SentMessages();

        boolean isAdmitted;

        /** Whether this node has sent the mark that moves the satellite to another parent. */
        boolean isDeparting;

        boolean hasProcessIn(GroupName group) {
            return processes.stream().anyMatch(process -> process.group().equals(group));
        }
    }

    private final CpgService service;
    private final GroupTable groups;
    private final Sender sender;
    private final MemberFeed feed;
    private final TreeMap<Integer, Satellite> satellites = new TreeMap<>();
    /** The satellite for which each undelivered marker message was sent. */
    private final Map<Long, Satellite> markers = new HashMap<>();
    /** The satellites that have a {@code rejoinMarker}, and possibly some that no longer have one. */
    private final Set<Integer> rejoining = new HashSet<>();
    /** The moves whose marks this node has delivered while the ring was changing. */
    private final List<MoveMark> uncertainDepartures = new ArrayList<>();

    /** The cached result of {@link #admitted}, or null after a change. */
    private @Nullable List<Integer> admitted;
    /** Incremented with each change of {@link #admitted}. */
    private long changes;

    private @Nullable RelayListener listener;
    private boolean isCongested;
    private boolean wasRejected;
    private long lastMarker;

    SatelliteRelay(CpgService service, GroupTable groups, Sender sender) {
        this.service = service;
        this.groups = groups;
        this.sender = sender;
        feed = new MemberFeed(groups);
    }

    @Override
    public void setListener(RelayListener newListener) {
        listener = newListener;
    }

    @Override
    public void removeListener() {
        dismissAll();
        uncertainDepartures.clear();
        listener = null;
        setCongested(false);
    }

    @Override
    public void admit(int nodeId, List<ByteBuffer> joins) {
        Satellite satellite = new Satellite();
        for (ByteBuffer join : joins) {
            if (SatelliteMessages.function(join) != CpgMessages.PROCJOIN) {
                throw SatelliteMessages.invalid("expected a request to join a process group");
            }
            satellite.processes.add(process(CpgMessages.PROCJOIN, join));
        }
        satellite.pendingJoins.addAll(satellite.processes);
        feed.remove(nodeId);
        satellites.put(nodeId, satellite);
        // If the previous parent crashed while it was sending a fragmented message, the members drop the next frame
        // from this satellite. Send a no-op message first, so that no real message is lost.
        sender.sendFirst(nodeId, NO_OP_MESSAGE);
        satellite.marker = sendMarker(satellite); // The marker's sender differs, so the no-op gets its own frame.
        // A parent that has failed sent no leaves. Without them, the other members would not learn of the gap.
        satellite.removed = new LinkedHashSet<>(processes(Set.of(nodeId)).getOrDefault(nodeId, List.of()));
        sendLeaves(nodeId, satellite.removed, Reason.NODEDOWN);
        satellite.processes.forEach(process -> sender.sendFirst(
                nodeId, CpgMessages.process(CpgMessages.PROCJOIN, process.group(), process.processId(), Reason.JOIN)));
        service.wake();
        admitIfJoined(nodeId, satellite);
    }

    /** Starts serving a satellite once the ring has delivered its group joins and the groups are synchronised. */
    private void admitIfJoined(int nodeId, Satellite satellite) {
        ServiceContext ring = service.context();
        if (!satellite.isAdmitted && satellite.pendingJoins.isEmpty() && ring != null && ring.isSynchronised()) {
            satellite.isAdmitted = true;
            feed.add(nodeId, satellite.processes);
            satellitesChanged();
            sendState(nodeId, List.of());
        }
    }

    private void satellitesChanged() {
        changes++;
        admitted = null;
        if (satellites.isEmpty()) {
            markers.clear();
        }
    }

    /** Returns the admitted satellites. Listing them for each admission would take quadratic time. */
    private List<Integer> admitted() {
        List<Integer> ids = admitted;
        if (ids == null) {
            ids = satellites.entrySet().stream()
                    .filter(satellite -> satellite.getValue().isAdmitted)
                    .map(Map.Entry::getKey)
                    .toList();
            admitted = ids;
        }
        return ids;
    }

    @Override
    public void resendState(int nodeId) {
        sendState(nodeId, service.ringMembers());
    }

    /**
     * Sends the ring and the members of groups to a satellite.
     *
     * @param transitional the ring members that the satellite already knows
     */
    private void sendState(int nodeId, List<Integer> transitional) {
        RelayListener current = listener;
        ServiceContext ring = service.context();
        Satellite satellite = satellites.get(nodeId);
        if (current == null || ring == null || !ring.isSynchronised() || satellite == null || !satellite.isAdmitted) {
            return; // the satellite gets the state with the next ring
        }
        List<Integer> recipient = List.of(nodeId);
        current.ringChanging(recipient, transitional, service.ringMembers(), service.ring());
        feed.sendState(current, nodeId);
        current.ringChanged(recipient);
    }

    /** Returns the group processes on the given nodes, by node id. */
    private Map<Integer, List<CpgMessages.GroupProcess>> processes(Set<Integer> nodes) {
        Map<Integer, List<CpgMessages.GroupProcess>> processes = new TreeMap<>();
        groups.forEach(group -> {
            if (nodes.size() == 1 && !group.hasMemberOn(nodes.iterator().next())) {
                return; // Otherwise each admission would read all members of a large group.
            }
            for (GroupMember member : group.members().list()) {
                if (nodes.contains(member.nodeId())) {
                    processes
                            .computeIfAbsent(member.nodeId(), _ -> new ArrayList<>())
                            .add(new CpgMessages.GroupProcess(member.processId(), group.name()));
                }
            }
        });
        return processes;
    }

    @Override
    public boolean multicast(int nodeId, ByteBuffer message) {
        int function = SatelliteMessages.function(message);
        ServiceContext ring = service.context();
        Satellite satellite = satellites.get(nodeId);
        if (ring == null || satellite == null || !satellite.isAdmitted) {
            return false;
        }
        if (function == CpgMessages.PROCJOIN && satellite.processes.size() >= MAX_PROCESSES) {
            throw SatelliteMessages.invalid("a request to join a process group, although the satellite already has the"
                    + " maximum of " + MAX_PROCESSES + " group memberships");
        }
        boolean mustWait = isCongested || satellite.rejoinMarker != 0 || sender.hasPriorityMessages();
        boolean isQuery = function == CpgWireFormat.MEMBERS_QUERY;
        if (mustWait || !ring.isSynchronised() || !(isQuery || service.limit().send(ring, nodeId, message))) {
            wasRejected = true;
            return false;
        }
        if (isQuery) {
            withListener(current -> feed.respond(current, nodeId, CpgMessages.group(message)));
        } else if (function == CpgMessages.PROCJOIN) {
            CpgMessages.GroupProcess process = process(function, message);
            if (satellite.processes.add(process)) {
                feed.retain(nodeId, process.group());
            }
        } else if (function == CpgMessages.PROCLEAVE) {
            CpgMessages.GroupProcess process = process(function, message);
            if (!satellite.processes.remove(process)) {
                feed.retain(nodeId, process.group()); // The delivery of each requested leave releases the group.
            }
            satellite.pendingLeaves.add(process);
        } else {
            satellite.sent.add(message);
        }
        return true;
    }

    private void withListener(Consumer<RelayListener> action) {
        if (listener != null) {
            action.accept(listener);
        }
    }

    private static CpgMessages.GroupProcess process(int function, ByteBuffer message) {
        return new CpgMessages.GroupProcess(CpgMessages.processId(function, message), CpgMessages.group(message));
    }

    @Override
    public void setCongested(boolean congested) {
        isCongested = congested;
        if (!congested) {
            service.wake();
        }
    }

    /** Returns whether a local session must wait until this node has forwarded earlier messages to satellites. */
    boolean pauses(Session session) {
        Group group = isCongested && !session.isService() ? groups.find(session.name()) : null;
        return group != null && !group.nodesAmong(admitted(), changes).isEmpty();
    }

    @Override
    public boolean enableDatagrams() {
        return service.datagrams().open();
    }

    @Override
    public void routeDatagram(int nodeId, ByteBuffer datagram) {
        service.datagrams().receivedFromSatellite(nodeId, datagram);
    }

    @Override
    public boolean hasJoined(GroupName group, GroupMember process) {
        Satellite satellite = satellites.get(process.nodeId());
        return satellite != null
                && satellite.processes.contains(new CpgMessages.GroupProcess(process.processId(), group));
    }

    @Override
    public boolean forwardDatagram(int nodeId, ByteBuffer datagram) {
        RelayListener current = listener;
        if (current == null || !satellites.containsKey(nodeId)) {
            return false;
        }
        current.datagramReceived(nodeId, datagram);
        return true;
    }

    @Override
    public void dismiss(int nodeId, Reason reason) {
        Satellite satellite = satellites.remove(nodeId);
        if (satellite != null) {
            feed.remove(nodeId);
            satellitesChanged();
            sendLeaves(nodeId, satellite.processes, reason);
            service.wake();
        }
    }

    private void sendLeaves(int nodeId, Collection<CpgMessages.GroupProcess> processes, Reason reason) {
        processes.forEach(process -> sender.sendFirst(
                nodeId, CpgMessages.process(CpgMessages.PROCLEAVE, process.group(), process.processId(), reason)));
    }

    @Override
    public void handOver(int nodeId) {
        if (satellites.remove(nodeId) != null) {
            feed.remove(nodeId);
            satellitesChanged();
        }
    }

    // ---- returning to the ring

    /**
     * Forgets the satellites that this node does not serve, because it has come alone to a ring with other nodes.
     *
     * <ul>
     *   <li>Their unsent messages and leaves are discarded. Another parent may be sending for them, and a Corosync
     *       daemon cannot reassemble the frames of two parents under one node id.
     *   <li>Their processes leave their groups on this node only, which has missed their messages. The synchronisation
     *       adds those that still run.
     * </ul>
     */
    void forgetOtherSatellites() {
        sender.retainSatellites(Objects.requireNonNull(service.context()), satellites.keySet());
        Set<Integer> others = new HashSet<>();
        groups.forEach(group -> group.members().list().forEach(member -> others.add(member.nodeId())));
        others.removeAll(satellites.keySet());
        service.ringMembers().forEach(others::remove);
        others.remove(service.nodeId());
        processes(others).forEach((node, lost) -> {
            for (CpgMessages.GroupProcess process : lost) {
                service.deliver(
                        CpgMessages.PROCLEAVE,
                        node,
                        CpgMessages.process(
                                CpgMessages.PROCLEAVE, process.group(), process.processId(), Reason.NODEDOWN));
            }
        });
    }

    /** Gives up satellites that another parent has taken, although their connections here still appear to be open. */
    void surrender(Set<Integer> taken) {
        for (int id : taken) {
            handOver(id);
            withListener(current -> current.departureFailed(id));
        }
        forgetOtherSatellites();
    }

    // ---- planned moves

    @Override
    public void move(List<Integer> ids, int parentId) {
        ids.forEach(id -> Objects.requireNonNull(satellites.get(id)).isDeparting = true);
        GroupMember self = new GroupMember(service.nodeId(), 0);
        sender.sendFirst(self.nodeId(), CpgMessages.mcast(MARKER_GROUP, self, new MoveMark(parentId, ids).payload()));
        service.wake();
    }

    /** Stops serving the satellites of this node's own mark. */
    private void depart(RelayListener current, MoveMark mark) {
        List<Integer> departed = new ArrayList<>();
        for (int id : mark.satellites()) {
            Satellite satellite = satellites.get(id);
            if (satellite == null || !satellite.isDeparting) {
                continue;
            }
            // The messages that are resent after a rejoin would follow the mark.
            if (satellite.rejoinMarker == 0 && service.ringMembers().contains(mark.parentId())) {
                handOver(id);
                departed.add(id);
            } else {
                current.departureFailed(id);
            }
        }
        ServiceContext ring = service.context();
        if (ring != null && ring.isSynchronised()) {
            current.departed(departed);
        } else {
            uncertainDepartures.add(new MoveMark(mark.parentId(), departed));
        }
    }

    /**
     * Finishes the moves whose marks came in a transitional configuration. There, this node may have skipped messages
     * that the new parent has delivered, unless both nodes have stayed together.
     */
    private void resolveDepartures(List<Integer> transitional) {
        for (MoveMark mark : uncertainDepartures) {
            withListener(current -> {
                if (transitional.contains(mark.parentId())) {
                    current.departed(mark.satellites());
                } else {
                    mark.satellites().forEach(current::departureFailed);
                }
            });
        }
        uncertainDepartures.clear();
    }

    /** Starts serving the satellites of a mark. The groups show their processes, whose joins precede the mark. */
    private void arrive(MoveMark mark) {
        Map<Integer, List<CpgMessages.GroupProcess>> processes = processes(Set.copyOf(mark.satellites()));
        List<Integer> arrived = new ArrayList<>();
        for (int id : mark.satellites()) {
            Satellite satellite = new Satellite();
            if (satellites.putIfAbsent(id, satellite) != null) {
                continue; // The satellite has failed over to this node meanwhile.
            }
            satellite.processes.addAll(processes.getOrDefault(id, List.of()));
            if (listener != null && listener.arrived(id)) {
                satellite.isAdmitted = true;
                feed.add(id, satellite.processes);
                arrived.add(id);
            } else {
                dismiss(id, Reason.NODEDOWN);
            }
        }
        satellitesChanged();
        withListener(current -> current.delivered(
                arrived, MemberLists.SENDER, MemberLists.signal(MemberLists.Kind.MOVED, MemberLists.ALL_GROUPS)));
    }

    // ---- called by CpgService

    boolean serves(int nodeId) {
        return satellites.containsKey(nodeId);
    }

    boolean hasSatellites() {
        return !satellites.isEmpty();
    }

    /** Notifies a satellite that the group of one of its processes is full. */
    void reject(int nodeId, CpgMessages.GroupProcess process) {
        Satellite satellite = satellites.get(nodeId);
        if (satellite != null) {
            if (satellite.processes.remove(process)) {
                feed.release(nodeId, process.group());
            }
            ByteBuffer rejection = MemberLists.rejection(process.group(), new GroupMember(nodeId, process.processId()));
            withListener(current -> current.delivered(List.of(nodeId), MemberLists.SENDER, rejection));
            satellite.pendingJoins.remove(process);
            admitIfJoined(nodeId, satellite);
        }
    }

    /** Dismisses all satellites, because the service is detached or the listener is removed. */
    void dismissAll() {
        List.copyOf(satellites.keySet()).forEach(node -> dismiss(node, Reason.NODEDOWN));
    }

    /** Returns the group processes of each satellite, which this node announces when the groups are synchronised. */
    Map<Integer, List<CpgMessages.GroupProcess>> listed() {
        return satellites.isEmpty() ? Map.of() : processes(satellites.keySet());
    }

    /** Forwards a delivered message to the satellites, after this node has applied it. */
    void delivered(int function, int senderNodeId, ByteBuffer message) {
        if (function == CpgMessages.MCAST && isMarker(message)) {
            markerDelivered(senderNodeId, message);
            return;
        }
        if (satellites.isEmpty()) {
            return;
        }
        RelayListener current = listener;
        if (current != null) {
            forward(current, function, senderNodeId, message);
        }
        Satellite satellite = satellites.get(senderNodeId);
        if (satellite != null) {
            returned(satellite, function, senderNodeId, message);
        }
        if (function == CpgMessages.PROCLEAVE) {
            feed.prune(CpgMessages.group(message));
        }
    }

    /** Handles a delivered message whose sender is one of this node's satellites. */
    private void returned(Satellite satellite, int function, int senderNodeId, ByteBuffer message) {
        switch (function) {
            case CpgMessages.PROCJOIN -> joined(senderNodeId, satellite, process(function, message));
            case CpgMessages.PROCLEAVE -> left(senderNodeId, satellite, process(function, message));
            case CpgMessages.MCAST, CpgMessages.PARTIAL -> {
                boolean isSentHere = satellite.sent.take(message);
                if (isSentHere && satellite.rejoinMarker != 0 && !reachesMembers(senderNodeId, function, message)) {
                    satellite.sent.add(message); // Track the resent copy, which may be dropped too.
                    resend(senderNodeId, message);
                }
            }
            default -> {}
        }
    }

    private long sendMarker(Satellite satellite) {
        GroupMember self = new GroupMember(service.nodeId(), 0);
        sender.sendFirst(self.nodeId(), CpgMessages.mcast(MARKER_GROUP, self, ++lastMarker));
        markers.put(lastMarker, satellite);
        return lastMarker;
    }

    /** A local client can join the marker group, but never with process id 0. */
    private static boolean isMarker(ByteBuffer message) {
        return CpgMessages.processId(CpgMessages.MCAST, message) == 0
                && CpgMessages.nameLength(message) == MARKER_GROUP.length()
                && CpgMessages.group(message).equals(MARKER_GROUP);
    }

    private void markerDelivered(int senderNodeId, ByteBuffer message) {
        MoveMark mark = MoveMark.read(message.duplicate().position(message.position() + CpgMessages.MCAST_HEADER));
        boolean isOwn = senderNodeId == service.nodeId();
        if (mark == null && isOwn) {
            numberedMarkerDelivered(CpgMessages.number(message));
        } else if (mark != null && isOwn) {
            withListener(current -> depart(current, mark));
        } else if (mark != null
                && mark.parentId() == service.nodeId()
                && service.ringMembers().contains(senderNodeId)) { // A satellite must not move other satellites.
            arrive(mark);
        }
    }

    private void numberedMarkerDelivered(long marker) {
        Satellite satellite = markers.remove(marker);
        if (satellite != null) {
            satellite.removed = satellite.marker == marker ? null : satellite.removed;
            satellite.rejoinMarker = satellite.rejoinMarker == marker ? 0 : satellite.rejoinMarker;
        }
        sendQueueAvailable();
    }

    private void joined(int node, Satellite satellite, CpgMessages.GroupProcess process) {
        if (satellite.removed == null) {
            if (satellite.pendingJoins.remove(process)) {
                admitIfJoined(node, satellite);
            }
        } else if (satellite.removed.add(process)) {
            // The leaves of the admission have missed this join. The previous parent may have lost the process's later
            // messages, or its leave. If the process still runs, the delivery of this leave makes it rejoin.
            sendLeaves(node, List.of(process), Reason.NODEDOWN);
            service.wake();
        }
    }

    /**
     * Handles a delivered group leave of a satellite's process. If the satellite did not request it, the process
     * rejoins its group. Such a leave comes from a previous parent, and can arrive late after a partition.
     */
    private void left(int node, Satellite satellite, CpgMessages.GroupProcess process) {
        boolean isRequestedBySatellite = satellite.pendingLeaves.remove(process);
        if (isRequestedBySatellite) {
            feed.release(node, process.group());
        } else if (satellite.processes.contains(process) && !satellite.pendingJoins.contains(process)) {
            resend(node, CpgMessages.process(CpgMessages.PROCJOIN, process.group(), process.processId(), Reason.JOIN));
            satellite.rejoinMarker = sendMarker(satellite);
            rejoining.add(node);
        }
    }

    private void resend(int node, ByteBuffer message) {
        sender.sendFirst(
                node,
                ByteBuffer.allocate(message.remaining())
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .put(message.duplicate())
                        .flip());
        service.wake();
    }

    /**
     * Returns whether a message is delivered to its group. An unfragmented message is delivered if any process of the
     * sender's node is in the group; a fragment only if the sending process is (services reference 2.3).
     */
    private boolean reachesMembers(int node, int function, ByteBuffer message) {
        Group group = groups.find(message);
        return group != null
                && (function == CpgMessages.MCAST
                        ? group.hasMemberOn(node)
                        : group.members().contains(new GroupMember(node, CpgMessages.processId(function, message))));
    }

    /** Forwards a join or leave to the group's subscribers, and a multicast to the satellites that have a member. */
    private void forward(RelayListener current, int function, int senderNodeId, ByteBuffer message) {
        if (function == CpgMessages.PROCJOIN || function == CpgMessages.PROCLEAVE) {
            feed.forward(current, senderNodeId, message);
        } else if (function == CpgMessages.MCAST || function == CpgMessages.PARTIAL) {
            Group group = groups.find(message);
            List<Integer> recipients = (group == null || isForServicesOnly(group, function, senderNodeId, message))
                    ? List.of()
                    : recipients(group, senderNodeId);
            if (!recipients.isEmpty()) {
                current.delivered(recipients, senderNodeId, message);
            }
        }
    }

    /**
     * Returns the satellites that receive a group's message. A satellite ignores a leave that it has not requested, so
     * it must keep receiving until it has rejoined. Its own messages reach it when they are resent.
     */
    private List<Integer> recipients(Group group, int senderNodeId) {
        List<Integer> members = group.nodesAmong(admitted(), changes);
        if (rejoining.isEmpty()) {
            return members;
        }
        Set<Integer> all = new TreeSet<>(members);
        for (int id : List.copyOf(rejoining)) {
            Satellite satellite = satellites.get(id);
            if (satellite == null || satellite.rejoinMarker == 0) {
                rejoining.remove(id);
            } else if (satellite.isAdmitted && id != senderNodeId && satellite.hasProcessIn(group.name())) {
                all.add(id);
            }
        }
        return List.copyOf(all);
    }

    private static boolean isForServicesOnly(Group group, int function, int senderNodeId, ByteBuffer message) {
        return group.isInternal()
                && !group.reachesClients(new GroupMember(senderNodeId, CpgMessages.processId(function, message)));
    }

    void ringChanging(List<Integer> transitional, List<Integer> members, RingId ring) {
        resolveDepartures(transitional);
        RelayListener current = listener;
        if (current != null && !admitted().isEmpty()) {
            current.ringChanging(admitted(), transitional, members, ring);
        }
    }

    void ringChanged() {
        RelayListener current = listener;
        if (current != null && !admitted().isEmpty()) {
            feed.sendStates(current);
            current.ringChanged(admitted());
        }
    }

    void synchronised() {
        new TreeMap<>(satellites).forEach(this::admitIfJoined);
        sendQueueAvailable();
    }

    void sendQueueAvailable() {
        RelayListener current = listener;
        if (wasRejected && current != null) {
            wasRejected = false;
            current.sendQueueAvailable();
        }
    }
}
