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
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** A message for a service that nobody has, which all members drop (totem-wire 12). */
    private static final ByteBuffer NOBODYS =
            RequestHeader.message(RequestHeader.MAX_SERVICE_ID, 0, RequestHeader.LENGTH);

    /** A group that nobody is in. What this node says there only marks a place in the order of the ring. */
    private static final GroupName MARKS = GroupName.of("carousel marks");

    /** The most processes of one satellite in all groups. Every node of the ring keeps them in memory. */
    static final int MAX_PROCESSES = 100_000;

    /** One satellite. */
    private static final class Satellite {
        /** Processes whose join was sent, and no leave. */
        final Set<CpgMessages.Listed> processes = new LinkedHashSet<>();
        /** Joins that have to come round before it is told anything. */
        final Set<CpgMessages.Listed> awaited = new HashSet<>();
        /** Says where those joins begin: one before it is by another parent, from a time that the satellite knows already. */
        long mark;

        boolean isMarkPassed;
        /** Leaves of its own that are on their way. */
        final List<CpgMessages.Listed> leaving = new ArrayList<>();
        /** Set when somebody else has said that a process left: the place from which it is back, and messages keep their order. */
        long returnMark;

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

    private @Nullable RelayListener carrier;
    private boolean refused;
    private long marks;

    Relay(CpgService service, GroupTable groups, Sender sender) {
        this.service = service;
        this.groups = groups;
        this.sender = sender;
    }

    @Override
    public void carryBy(RelayListener newCarrier) {
        carrier = newCarrier;
    }

    @Override
    public void end() {
        dismissAll();
        carrier = null;
    }

    @Override
    public void admit(int nodeId, List<ByteBuffer> joins) {
        Satellite satellite = new Satellite();
        for (ByteBuffer join : joins) {
            if (SatelliteMessages.function(join) != CpgMessages.PROCJOIN) {
                throw SatelliteMessages.refusal("no join");
            }
            satellite.processes.add(process(CpgMessages.PROCJOIN, join));
        }
        satellite.awaited.addAll(satellite.processes);
        satellites.put(nodeId, satellite);
        // A parent before this one may have died in the middle of a message: then members drop the next frame in the
        // satellite's name.
        sender.sayFirst(nodeId, NOBODYS);
        satellite.mark = sayMark(); // ends the frame, too
        satellite.processes.forEach(process -> sender.sayFirst(
                nodeId, CpgMessages.process(CpgMessages.PROCJOIN, process.group(), process.processId(), Reason.JOIN)));
        service.wake();
        admitIfKnown(nodeId, satellite);
    }

    /** Once all members know the satellite's processes, and agree on who is in which group. */
    private void admitIfKnown(int nodeId, Satellite satellite) {
        ServiceContext ring = service.context();
        if (!satellite.isAdmitted && satellite.awaited.isEmpty() && ring != null && ring.isSynchronised()) {
            satellite.isAdmitted = true;
            satellitesChanged();
            tell(nodeId, List.of());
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
    public void tellAgain(int nodeId) {
        tell(nodeId, service.ringMembers());
    }

    /**
     * Tells a satellite the ring and all members.
     *
     * @param transitional whom it knows already
     */
    private void tell(int nodeId, List<Integer> transitional) {
        RelayListener present = carrier;
        ServiceContext ring = service.context();
        if (present == null || ring == null || !ring.isSynchronised() || !admitted.contains(nodeId)) {
            return; // with the next ring it is told anyway
        }
        List<Integer> alone = List.of(nodeId);
        present.ringChanging(alone, transitional, service.ringMembers(), service.ring());
        tellMembers(present, alone);
    }

    /** Ends a change of the ring. */
    private void tellMembers(RelayListener present, List<Integer> who) {
        groups.forEach(group -> MemberLists.of(group.name(), group.members().list())
                .forEach(list -> present.delivered(who, MemberLists.SENDER, list)));
        present.ringChanged(who);
    }

    /** The members of all groups on some nodes, by their nodes. */
    private Map<Integer, List<CpgMessages.Listed>> processes(Set<Integer> nodes) {
        Map<Integer, List<CpgMessages.Listed>> processes = new TreeMap<>();
        groups.forEach(group -> {
            for (GroupMember member : group.members().list()) {
                if (nodes.contains(member.nodeId())) {
                    processes
                            .computeIfAbsent(member.nodeId(), unused -> new ArrayList<>())
                            .add(new CpgMessages.Listed(member.processId(), group.name()));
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
            throw SatelliteMessages.refusal("a join beyond the limit of " + MAX_PROCESSES + " processes");
        }
        boolean isBehind = satellite.returnMark != 0 || sender.hasFirstWords();
        if (isBehind || !ring.isSynchronised() || !ring.multicastAs(nodeId, message, NOTHING)) {
            refused = true;
            return false;
        }
        if (function == CpgMessages.PROCJOIN) {
            satellite.processes.add(process(function, message));
        } else if (function == CpgMessages.PROCLEAVE) {
            CpgMessages.Listed process = process(function, message);
            satellite.processes.remove(process);
            satellite.leaving.add(process);
        } else {
            satellite.sent.add(message);
        }
        return true;
    }

    private static CpgMessages.Listed process(int function, ByteBuffer message) {
        return new CpgMessages.Listed(CpgMessages.processId(function, message), CpgMessages.group(message));
    }

    @Override
    public void dismiss(int nodeId, Reason reason) {
        Satellite satellite = satellites.remove(nodeId);
        if (satellite != null) {
            satellitesChanged();
            satellite.processes.forEach(process -> sender.sayFirst(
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
    Map<Integer, List<CpgMessages.Listed>> listed() {
        return satellites.isEmpty() ? Map.of() : processes(satellites.keySet());
    }

    /** A message was delivered and has had its effect here. */
    void delivered(int function, int senderNodeId, ByteBuffer message) {
        if (satellites.isEmpty()) {
            return;
        }
        if (function == CpgMessages.MCAST && senderNodeId == service.nodeId() && isMark(message)) {
            return;
        }
        RelayListener present = carrier;
        List<Integer> who = who(function, senderNodeId, message);
        if (present != null && !who.isEmpty()) {
            present.delivered(who, senderNodeId, message);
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
                if (isSentHere && satellite.returnMark != 0 && !isHeard(senderNodeId, function, message)) {
                    satellite.sent.add(message); // it may be said in vain once more
                    sayAgain(senderNodeId, message);
                }
            }
            default -> {}
        }
    }

    private long sayMark() {
        GroupMember self = new GroupMember(service.nodeId(), 0);
        sender.sayFirst(self.nodeId(), CpgMessages.mcast(MARKS, self, ++marks));
        return marks;
    }

    private boolean isMark(ByteBuffer message) {
        // A local client can join the group of the marks, but never with process id 0.
        if (CpgMessages.processId(CpgMessages.MCAST, message) != 0
                || CpgMessages.nameLength(message) != MARKS.length()
                || !CpgMessages.group(message).equals(MARKS)) {
            return false;
        }
        long mark = CpgMessages.number(message);
        for (Satellite satellite : satellites.values()) {
            satellite.isMarkPassed |= satellite.mark == mark;
            satellite.returnMark = satellite.returnMark == mark ? 0 : satellite.returnMark;
        }
        sendQueueAvailable();
        return true;
    }

    private void joined(int node, Satellite satellite, CpgMessages.Listed process) {
        if (satellite.isMarkPassed && satellite.awaited.remove(process)) {
            admitIfKnown(node, satellite);
        }
    }

    /** A parent of before, which was apart for a while, may say late that the satellite is gone; all members believe it. */
    private void left(int node, Satellite satellite, CpgMessages.Listed process) {
        boolean isItsOwnWord = satellite.leaving.remove(process);
        if (!isItsOwnWord && satellite.processes.contains(process) && !satellite.awaited.contains(process)) {
            sayAgain(
                    node, CpgMessages.process(CpgMessages.PROCJOIN, process.group(), process.processId(), Reason.JOIN));
            satellite.returnMark = sayMark();
        }
    }

    private void sayAgain(int node, ByteBuffer message) {
        sender.sayFirst(
                node,
                ByteBuffer.allocate(message.remaining())
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .put(message.duplicate())
                        .flip());
        service.wake();
    }

    /** Whether a message comes to the members of its group: a short one does if anybody of its node is one (services reference 2.3). */
    private boolean isHeard(int node, int function, ByteBuffer message) {
        Group group = groups.find(message);
        return group != null
                && (function == CpgMessages.MCAST
                        ? group.hasMemberOn(node)
                        : group.members().contains(new GroupMember(node, CpgMessages.processId(function, message))));
    }

    /** Everybody knows all members, but hears only what is said in groups of its own. */
    private List<Integer> who(int function, int senderNodeId, ByteBuffer message) {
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
        RelayListener present = carrier;
        if (present != null && !admitted.isEmpty()) {
            present.ringChanging(admitted, transitional, members, ring);
        }
    }

    void ringChanged() {
        RelayListener present = carrier;
        if (present != null && !admitted.isEmpty()) {
            tellMembers(present, admitted);
        }
    }

    void synchronised() {
        new TreeMap<>(satellites).forEach(this::admitIfKnown);
        sendQueueAvailable();
    }

    void sendQueueAvailable() {
        RelayListener present = carrier;
        if (refused && present != null) {
            refused = false;
            present.sendQueueAvailable();
        }
    }
}
