package carousel.service.cpg.internal;

import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.GroupRelay;
import carousel.api.cpg.RelayListener;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The satellites of this node, in whose name it speaks. On the loop only. */
final class Relay implements GroupRelay {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** A message for a service that nobody has, which all members drop (totem-wire 12). */
    private static final ByteBuffer NO_OP_MESSAGE =
            RequestHeader.message(RequestHeader.MAX_SERVICE_ID, 0, RequestHeader.LENGTH);

    /** A group that nobody is in. What this node says there only marks a place in the order of the ring. */
    private static final GroupName MARKER_GROUP = GroupName.of("carousel marks");

    /** The most processes of one satellite in all groups. Every node of the ring keeps them in memory. */
    static final int MAX_PROCESSES = 100_000;

    /** One satellite. */
    private static final class Satellite {
        /** Processes whose join was sent, and no leave. */
        final Set<CpgMessages.GroupProcess> processes = new LinkedHashSet<>();
        /** Joins that have to come round before it is told anything. */
        final Set<CpgMessages.GroupProcess> pendingJoins = new HashSet<>();
        /** Says where those joins begin: one before it is by another parent, from a time that the satellite knows already. */
        long marker;

        boolean isMarkerDelivered;
        /** Leaves of its own that are on their way. */
        final List<CpgMessages.GroupProcess> pendingLeaves = new ArrayList<>();
        /** Set when somebody else has said that a process left: the place from which it is back, and messages keep their order. */
        long rejoinMarker;

        final SentMessages sent = new SentMessages();

        boolean isAdmitted;
    }

    private final CpgService service;
    private final GroupTable groups;
    private final Sender sender;
    private final TreeMap<Integer, Satellite> satellites = new TreeMap<>();
    /** Those that are told of everything. */
    private List<Integer> admitted = List.of();
    /** Grows with each change of {@link #admitted}. */
    private long changes;

    private @Nullable RelayListener listener;
    private boolean wasRejected;
    private long lastMarker;

    Relay(CpgService service, GroupTable groups, Sender sender) {
        this.service = service;
        this.groups = groups;
        this.sender = sender;
    }

    @Override
    public void setListener(RelayListener newListener) {
        listener = newListener;
    }

    @Override
    public void removeListener() {
        dismissAll();
        listener = null;
    }

    @Override
    public void admit(int nodeId, List<ByteBuffer> joins) {
        Satellite satellite = new Satellite();
        for (ByteBuffer join : joins) {
            if (SatelliteMessages.function(join) != CpgMessages.PROCJOIN) {
                throw SatelliteMessages.invalid("no join");
            }
            satellite.processes.add(process(CpgMessages.PROCJOIN, join));
        }
        satellite.pendingJoins.addAll(satellite.processes);
        satellites.put(nodeId, satellite);
        // A parent before this one may have died in the middle of a message: then members drop the next frame in the
        // satellite's name.
        sender.sendFirst(nodeId, NO_OP_MESSAGE);
        satellite.marker = sendMarker(); // ends the frame, too
        satellite.processes.forEach(process -> sender.sendFirst(
                nodeId, CpgMessages.process(CpgMessages.PROCJOIN, process.group(), process.processId(), Reason.JOIN)));
        service.wake();
        admitIfJoined(nodeId, satellite);
    }

    /** Once all members know the satellite's processes, and agree on who is in which group. */
    private void admitIfJoined(int nodeId, Satellite satellite) {
        ServiceContext ring = service.context();
        if (!satellite.isAdmitted && satellite.pendingJoins.isEmpty() && ring != null && ring.isSynchronised()) {
            satellite.isAdmitted = true;
            satellitesChanged();
            sendState(nodeId, List.of());
        }
    }

    private void satellitesChanged() {
        changes++;
        admitted = satellites.entrySet().stream()
                .filter(satellite -> satellite.getValue().isAdmitted)
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public void resendState(int nodeId) {
        sendState(nodeId, service.ringMembers());
    }

    /**
     * Tells a satellite the ring and all members.
     *
     * @param transitional whom it knows already
     */
    private void sendState(int nodeId, List<Integer> transitional) {
        RelayListener current = listener;
        ServiceContext ring = service.context();
        if (current == null || ring == null || !ring.isSynchronised() || !admitted.contains(nodeId)) {
            return; // with the next ring it is told anyway
        }
        List<Integer> recipient = List.of(nodeId);
        current.ringChanging(recipient, transitional, service.ringMembers(), service.ring());
        sendMembers(current, recipient);
    }

    /** Ends a change of the ring. */
    private void sendMembers(RelayListener current, List<Integer> recipients) {
        groups.forEach(group -> MemberLists.of(group.name(), group.members().list())
                .forEach(list -> current.delivered(recipients, MemberLists.SENDER, list)));
        current.ringChanged(recipients);
    }

    /** The members of all groups on some nodes, by their nodes. */
    private Map<Integer, List<CpgMessages.GroupProcess>> processes(Set<Integer> nodes) {
        Map<Integer, List<CpgMessages.GroupProcess>> processes = new TreeMap<>();
        groups.forEach(group -> {
            for (GroupMember member : group.members().list()) {
                if (nodes.contains(member.nodeId())) {
                    processes
                            .computeIfAbsent(member.nodeId(), unused -> new ArrayList<>())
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
            throw SatelliteMessages.invalid("a join beyond the limit of " + MAX_PROCESSES + " processes");
        }
        boolean mustWait = satellite.rejoinMarker != 0 || sender.hasPriorityMessages();
        if (mustWait || !ring.isSynchronised() || !ring.multicastAs(nodeId, message, EMPTY)) {
            wasRejected = true;
            return false;
        }
        if (function == CpgMessages.PROCJOIN) {
            satellite.processes.add(process(function, message));
        } else if (function == CpgMessages.PROCLEAVE) {
            CpgMessages.GroupProcess process = process(function, message);
            satellite.processes.remove(process);
            satellite.pendingLeaves.add(process);
        } else {
            satellite.sent.add(message);
        }
        return true;
    }

    private static CpgMessages.GroupProcess process(int function, ByteBuffer message) {
        return new CpgMessages.GroupProcess(CpgMessages.processId(function, message), CpgMessages.group(message));
    }

    @Override
    public void dismiss(int nodeId, Reason reason) {
        Satellite satellite = satellites.remove(nodeId);
        if (satellite != null) {
            satellitesChanged();
            satellite.processes.forEach(process -> sender.sendFirst(
                    nodeId, CpgMessages.process(CpgMessages.PROCLEAVE, process.group(), process.processId(), reason)));
            service.wake();
        }
    }

    @Override
    public void handOver(int nodeId) {
        if (satellites.remove(nodeId) != null) {
            satellitesChanged();
        }
    }

    // ---- from the service

    /** The node loses its groups, or its satellites their carrier. */
    void dismissAll() {
        List.copyOf(satellites.keySet()).forEach(node -> dismiss(node, Reason.NODEDOWN));
    }

    /** The processes of each satellite that are in their groups, for the synchronisation. */
    Map<Integer, List<CpgMessages.GroupProcess>> listed() {
        return satellites.isEmpty() ? Map.of() : processes(satellites.keySet());
    }

    /** A message was delivered and has had its effect here. */
    void delivered(int function, int senderNodeId, ByteBuffer message) {
        if (satellites.isEmpty()) {
            return;
        }
        if (function == CpgMessages.MCAST && senderNodeId == service.nodeId() && handleMarker(message)) {
            return;
        }
        RelayListener current = listener;
        List<Integer> recipients = recipients(function, senderNodeId, message);
        if (current != null && !recipients.isEmpty()) {
            current.delivered(recipients, senderNodeId, message);
        }
        Satellite satellite = satellites.get(senderNodeId);
        if (satellite == null) {
            return;
        }
        switch (function) {
            case CpgMessages.PROCJOIN -> joined(senderNodeId, satellite, process(function, message));
            case CpgMessages.PROCLEAVE -> left(senderNodeId, satellite, process(function, message));
            case CpgMessages.MCAST, CpgMessages.PARTIAL -> {
                boolean isSentHere = satellite.sent.take(message);
                if (isSentHere && satellite.rejoinMarker != 0 && !reachesMembers(senderNodeId, function, message)) {
                    satellite.sent.add(message); // it may be said in vain once more
                    resend(senderNodeId, message);
                }
            }
            default -> {}
        }
    }

    private long sendMarker() {
        GroupMember self = new GroupMember(service.nodeId(), 0);
        sender.sendFirst(self.nodeId(), CpgMessages.mcast(MARKER_GROUP, self, ++lastMarker));
        return lastMarker;
    }

    private boolean handleMarker(ByteBuffer message) {
        // A local client can join the group of the marks, but never with process id 0.
        if (CpgMessages.processId(CpgMessages.MCAST, message) != 0
                || CpgMessages.nameLength(message) != MARKER_GROUP.length()
                || !CpgMessages.group(message).equals(MARKER_GROUP)) {
            return false;
        }
        long marker = CpgMessages.number(message);
        for (Satellite satellite : satellites.values()) {
            satellite.isMarkerDelivered |= satellite.marker == marker;
            satellite.rejoinMarker = satellite.rejoinMarker == marker ? 0 : satellite.rejoinMarker;
        }
        sendQueueAvailable();
        return true;
    }

    private void joined(int node, Satellite satellite, CpgMessages.GroupProcess process) {
        if (satellite.isMarkerDelivered && satellite.pendingJoins.remove(process)) {
            admitIfJoined(node, satellite);
        }
    }

    /** A parent of before, which was apart for a while, may say late that the satellite is gone; all members believe it. */
    private void left(int node, Satellite satellite, CpgMessages.GroupProcess process) {
        boolean isRequestedBySatellite = satellite.pendingLeaves.remove(process);
        if (!isRequestedBySatellite
                && satellite.processes.contains(process)
                && !satellite.pendingJoins.contains(process)) {
            resend(node, CpgMessages.process(CpgMessages.PROCJOIN, process.group(), process.processId(), Reason.JOIN));
            satellite.rejoinMarker = sendMarker();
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

    /** Whether a message comes to the members of its group: a short one does if anybody of its node is one (services reference 2.3). */
    private boolean reachesMembers(int node, int function, ByteBuffer message) {
        Group group = groups.find(message);
        return group != null
                && (function == CpgMessages.MCAST
                        ? group.hasMemberOn(node)
                        : group.members().contains(new GroupMember(node, CpgMessages.processId(function, message))));
    }

    /** Everybody knows all members, but hears only what is said in groups of its own. */
    private List<Integer> recipients(int function, int senderNodeId, ByteBuffer message) {
        return switch (function) {
            case CpgMessages.MCAST, CpgMessages.PARTIAL -> {
                Group group = groups.find(message);
                yield (group == null || isForServicesOnly(group, function, senderNodeId, message))
                        ? List.of()
                        : group.nodesAmong(admitted, changes);
            }
            case CpgMessages.PROCJOIN, CpgMessages.PROCLEAVE -> admitted;
            default -> List.of();
        };
    }

    private static boolean isForServicesOnly(Group group, int function, int senderNodeId, ByteBuffer message) {
        return group.isInternal()
                && !group.reachesClients(new GroupMember(senderNodeId, CpgMessages.processId(function, message)));
    }

    void ringChanging(List<Integer> transitional, List<Integer> members, RingId ring) {
        RelayListener current = listener;
        if (current != null && !admitted.isEmpty()) {
            current.ringChanging(admitted, transitional, members, ring);
        }
    }

    void ringChanged() {
        RelayListener current = listener;
        if (current != null && !admitted.isEmpty()) {
            sendMembers(current, admitted);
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
